import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { type FieldSelection, selectFields } from '../codec/field-selection.js';
import { type KubeMap, type KubeTree, listAt, mapAt, textAt, valueAt } from '../codec/tree.js';
import { parseJsonPath } from './json-path.js';
import type { ObjectKind } from './kind.js';
import type { ObjectSource, StoredObject } from './object-source.js';

/** An invalid selector; `message` is a sentence. */
export class SelectorError extends ExpectedError {
  override readonly name = 'SelectorError';
}

/** Chooses objects, in the form in which they are stored. */
export interface Selector {
  /** The fields that `matches` reads; undefined: the whole object. */
  readonly selection: FieldSelection | undefined;
  matches(object: KubeMap): boolean;
  /** Decides by the key alone, for a value that cannot be read. Undefined when the value decides. */
  matchesPlace?(place: Place): boolean | undefined;
  /** Returns the matches that other objects rule out. */
  findExceptions?(
    source: ObjectSource,
    matches: readonly (KubeMap | undefined)[],
    signal: AbortSignal,
  ): Promise<ReadonlySet<KubeMap>>;
}

type Place = Pick<StoredObject, 'namespace' | 'name'>;

/** Whether all selectors match an object whose value cannot be read. Undefined when that is unknown. */
export function matchUnreadable(selectors: readonly Selector[], place: Place): boolean | undefined {
  const verdicts = selectors.map((selector) => selector.matchesPlace?.(place));
  if (verdicts.includes(false)) {
    return false;
  }
  return verdicts.includes(undefined) ? undefined : true;
}

type Test = (object: KubeMap) => boolean;

/** @param placeTests the subset of `tests` that read only the name or the namespace */
const toSelector = (
  paths: readonly string[],
  tests: readonly Test[],
  placeTests: readonly Test[] = [],
): Selector => ({
  selection: selectFields(paths),
  matches: (object) => tests.every((test) => test(object)),
  matchesPlace: ({ namespace, name }) => {
    const object = new Map([['metadata', new Map(Object.entries({ namespace, name }))]]);
    if (!placeTests.every((test) => test(object))) {
      return false;
    }
    return placeTests.length === tests.length ? true : undefined;
  },
});

const name = String.raw`[\w./-]+`;
const value = String.raw`[\w.-]*`;
const requirementPattern = new RegExp(
  `^\\s*(?:(?<not>!)\\s*(?<absent>${name})|(?<key>${name})(?:\\s*(?<operator>==?|!=|<|>)\\s*(?<value>${value})|` +
    `\\s+(?<set>in|notin)\\s*\\((?<values>[^()]*)\\))?)\\s*(?:,|$)`,
  'u',
);

export type LabelTest = (labels: KubeMap) => boolean;

export const labelFields = selectFields(['metadata.labels']);

export const readLabels = (object: KubeMap): KubeMap => mapAt(object, 'metadata', 'labels');

/** @throws SelectorError */
export function parseLabelSelector(text: string): Selector {
  const test = parseLabelTest(text);
  return toSelector(['metadata.labels'], text.trim() === '' ? [] : [(object) => test(readLabels(object))]);
}

/**
 * Parses `app=web,tier!=back,zone in (a,b),!old,size>3`, as `kubectl -l` does.
 * @throws SelectorError
 */
export function parseLabelTest(text: string): LabelTest {
  const tests: LabelTest[] = [];
  for (let rest = text.trim(); rest !== '';) {
    const found = requirementPattern.exec(rest);
    if (found?.groups === undefined) {
      throw new SelectorError(
        `${JSON.stringify(text)} is not a label selector such as app=web,tier!=back,zone in (a,b): ` +
          `${JSON.stringify(rest)} cannot be read`,
      );
    }
    tests.push(toLabelTest(found.groups));
    rest = rest.slice(found[0].length);
  }
  return (labels) => tests.every((test) => test(labels));
}

function toLabelTest(found: Readonly<Record<string, string | undefined>>): LabelTest {
  const { absent, key = '', operator, value: wanted = '', set, values = '' } = found;
  const test = (judge: (label: KubeTree | undefined) => boolean): LabelTest => {
    return (labels) => judge(labels.get(absent ?? key));
  };
  if (absent !== undefined) {
    return test((label) => label === undefined);
  }
  if (set !== undefined) {
    const all = values.split(',').map((each) => each.trim());
    const isIn = set === 'in';
    return test((label) => (label === undefined ? !isIn : all.includes(String(label)) === isIn));
  }
  switch (operator) {
    case '=':
    case '==':
      return test((label) => label === wanted);
    case '!=':
      return test((label) => label !== wanted);
    case '<':
      return test((label) => isInteger(label) && Number(label) < Number(wanted));
    case '>':
      return test((label) => isInteger(label) && Number(label) > Number(wanted));
    default:
      return test((label) => label !== undefined);
  }
}

const isInteger = (label: KubeTree | undefined): boolean =>
  typeof label === 'string' && /^[+-]?\d+$/u.test(label);

/** The fields that an API server selects by, besides the name and the namespace; by group and plural. */
const selectableFields: Readonly<Record<string, readonly string[]>> = {
  '/events': [
    ...['kind', 'namespace', 'name', 'uid', 'apiVersion', 'resourceVersion', 'fieldPath'].map(
      (field) => `involvedObject.${field}`,
    ),
    'reason',
    'reportingComponent',
    'source',
    'type',
  ],
  '/namespaces': ['status.phase'],
  '/nodes': ['spec.unschedulable'],
  '/pods': [
    'spec.nodeName',
    'spec.restartPolicy',
    'spec.schedulerName',
    'spec.serviceAccountName',
    'spec.hostNetwork',
    'status.phase',
    'status.podIP',
    'status.podIPs',
    'status.nominatedNodeName',
  ],
  '/replicationcontrollers': ['status.replicas'],
  '/secrets': ['type'],
  '/services': ['spec.clusterIP', 'spec.type'],
  'apps/replicasets': ['status.replicas'],
  'batch/jobs': ['status.successful'],
  'certificates.k8s.io/certificatesigningrequests': ['spec.signerName'],
  'certificates.k8s.io/clustertrustbundles': ['spec.signerName'],
  'certificates.k8s.io/podcertificaterequests': ['spec.signerName', 'spec.podName', 'spec.nodeName'],
  'resource.k8s.io/resourceslices': ['spec.nodeName', 'spec.driver'],
};

/** Paths of fields that are not stored under their own name. */
const storedPaths: Readonly<Record<string, string>> = {
  'status.successful': 'status.succeeded',
  source: 'source.component',
};

/** Numbers and booleans that are left out where they are stored, and their text in a selector. */
const defaultValues: Readonly<Record<string, string>> = {
  'spec.hostNetwork': 'false',
  'spec.unschedulable': 'false',
  'status.replicas': '0',
  'status.successful': '0',
};

/**
 * `status.phase!=Running,spec.nodeName=node-a`, as `kubectl --field-selector` takes it.
 * @throws SelectorError also for a field that an API server does not know of this kind.
 */
export function parseFieldSelector(text: string, kind: ObjectKind): Selector {
  const paths: string[] = [];
  const placeTests: Test[] = [];
  const tests = text
    .split(/(?<!\\),/u)
    .filter((part) => part.trim() !== '')
    .map((part): Test => {
      const [, field, operator, wanted] = /^\s*([^=!]+?)\s*(==?|!=)(.*)$/su.exec(part) ?? [];
      if (field === undefined || wanted === undefined) {
        throw new SelectorError(
          `${JSON.stringify(part)} is not a field selector such as status.phase!=Running`,
        );
      }
      const read = findField(field, kind);
      paths.push(...read.paths);
      const value = wanted.replace(/\\([\\,=])/gu, '$1');
      const test: Test = (object) => read.values(object).includes(value) === (operator !== '!=');
      if (field === 'metadata.name' || field === 'metadata.namespace') {
        placeTests.push(test);
      }
      return test;
    });
  return toSelector(paths, tests, placeTests);
}

interface Field {
  readonly paths: readonly string[];
  /** The values that equal it: more than one for a list. */
  readonly values: (object: KubeMap) => readonly string[];
}

function findField(typed: string, kind: ObjectKind): Field {
  const name = kind.group === 'events.k8s.io' ? toStoredEventField(typed) : typed;
  const plural = kind.group === 'events.k8s.io' ? '/events' : `${kind.group}/${kind.plural}`;
  const known = [
    'metadata.name',
    ...(kind.isNamespaced ? ['metadata.namespace'] : []),
    ...(selectableFields[plural] ?? []),
  ];
  if (known.includes(name)) {
    return readStoredField(name);
  }
  const declared = declaredFields(kind).find((path) => path === `.${name}`);
  if (declared !== undefined) {
    const find = parseJsonPath(declared);
    return { paths: [name], values: (object) => [String(find(object)[0] ?? '')] };
  }
  const others = [...known, ...declaredFields(kind).map((path) => path.slice(1))];
  throw new SelectorError(
    `field label not supported: ${typed}; the fields of ${kind.plural} are ${others.join(', ')}`,
  );
}

function readStoredField(name: string): Field {
  if (name === 'status.podIPs') {
    return {
      paths: [name],
      values: (pod) => listAt(pod, 'status', 'podIPs').map((each) => textAt(each, 'ip')),
    };
  }
  const path = storedPaths[name] ?? name;
  const steps = path.split('.');
  const missing = defaultValues[name] ?? '';
  return { paths: [path], values: (object) => [String(valueAt(object, ...steps) ?? missing)] };
}

/** `regarding.name` is stored as `involvedObject.name`. */
function toStoredEventField(name: string): string {
  return name === 'reportingController'
    ? 'reportingComponent'
    : name.replace(/^regarding\./u, 'involvedObject.');
}

/** Paths that the definition of a custom kind lets people select by: `.spec.color`. */
function declaredFields({ definition, version }: ObjectKind): readonly string[] {
  const versions = listAt(definition, 'spec', 'versions');
  const served = versions.find((each) => textAt(each, 'name') === version);
  const fields = listAt(served, 'selectableFields');
  return (fields.length > 0 ? fields : listAt(definition, 'spec', 'selectableFields')).map((field) =>
    textAt(field, 'jsonPath'),
  );
}
