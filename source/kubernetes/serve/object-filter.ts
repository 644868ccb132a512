import { type KubeMap, textAt } from '../codec/tree.js';
import { UnreadableTally } from '../codec/unreadable-tally.js';
import { explainStoredForm } from '../objects/conversion.js';
import type { ObjectKind } from '../objects/kind.js';
import {
  matchUnreadable,
  parseFieldSelector,
  parseLabelSelector,
  type Selector,
} from '../objects/selectors.js';
import { withStoredNames } from '../objects/served-form.js';
import { findProblem } from './read-object.js';
import { ApiError } from './status.js';

/** The maximum number of versions that warnings name; a stored value can claim any. */
const storedFormsMax = 5;

/** Applies the selectors of one request, and keeps what the client has to be told about the objects. */
export class ObjectFilter {
  readonly #kind: ObjectKind;
  readonly #selectors: readonly Selector[];
  readonly #unchecked = new UnreadableTally();
  readonly #standIns = new UnreadableTally();
  readonly #storedForms = new Set<string>();
  #hasMatch = false;

  /** @throws SelectorError */
  constructor(kind: ObjectKind, parameters: URLSearchParams) {
    const labels = parameters.get('labelSelector') ?? '';
    const fields = parameters.get('fieldSelector') ?? '';
    this.#kind = kind;
    this.#selectors =
      labels === '' && fields === '' ? [] : [parseLabelSelector(labels), parseFieldSelector(fields, kind)];
  }

  get isSet(): boolean {
    return this.#selectors.length > 0;
  }

  get hasMatch(): boolean {
    return this.#hasMatch;
  }

  readonly matches = (object: KubeMap): boolean => {
    const problem = findProblem(object);
    const isMatch = problem === undefined ? this.#matchRead(object) : this.#matchStandIn(object, problem);
    this.#hasMatch ||= isMatch;
    return isMatch;
  };

  /** The error of an API server that cannot read an object. Undefined when the selectors could check all. */
  get failure(): ApiError | undefined {
    return this.#unchecked.count === 0
      ? undefined
      : new ApiError(500, 'InternalError', `More may match, because ${this.#unchecked.describe('object')}`);
  }

  get warnings(): readonly string[] {
    const { failure } = this;
    return [
      ...(failure === undefined ? [] : [failure.message]),
      ...(this.#standIns.count === 0
        ? []
        : [`Only names are served where ${this.#standIns.describe('object')}`]),
      ...this.#storedForms,
    ];
  }

  #matchRead(object: KubeMap): boolean {
    const named = this.isSet ? withStoredNames(this.#kind, object) : object;
    const isMatch = this.#selectors.every((selector) => selector.matches(named));
    const form = isMatch ? explainStoredForm(this.#kind, object) : undefined;
    if (form !== undefined && this.#storedForms.size < storedFormsMax) {
      this.#storedForms.add(form);
    }
    return isMatch;
  }

  #matchStandIn(object: KubeMap, problem: string): boolean {
    const place = {
      namespace: textAt(object, 'metadata', 'namespace'),
      name: textAt(object, 'metadata', 'name'),
    };
    const verdict = matchUnreadable(this.#selectors, place);
    if (verdict !== false) {
      (verdict === true ? this.#standIns : this.#unchecked).add(problem);
    }
    return verdict === true;
  }
}
