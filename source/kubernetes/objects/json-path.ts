import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { isList, isMap, type KubeTree } from '../codec/tree.js';

/** The path is not valid for `kubectl`; `message` says where. */
export class JsonPathError extends ExpectedError {
  override readonly name = 'JsonPathError';
}

/** Maps the values that were found so far to the values one step further down. */
type Step = (values: readonly KubeTree[]) => readonly KubeTree[];

/** Finds values in a tree by a path; nothing where the path leads nowhere. */
export type JsonPath = (tree: KubeTree) => readonly KubeTree[];

const quoted = `"(?:[^"\\\\]|\\\\.)*"|'(?:[^'\\\\]|\\\\.)*'`;
const stepPattern = new RegExp(
  `^(?:${[
    String.raw`(?<descend>\.\.)(?=[\w*[])`,
    String.raw`\[\?\((?<filter>(?:${quoted}|[^"'])*?)\)\]`,
    String.raw`\[(?<items>(?:${quoted}|[^\]"'])*)\]`,
    String.raw`\.?(?<name>(?:\\.|[^.,[\]{}$@\s\\])+)`,
  ].join('|')})`,
  'u',
);

/**
 * Kubernetes' dialect of JSONPath: `.spec.ports[0].port`, `.metadata.labels.app\.io/name`, `..image`,
 * `.status.conditions[?(@.type=="Ready")].status`. Braces around it, and the first dot, may be left out.
 * @throws JsonPathError
 */
export function parseJsonPath(text: string): JsonPath {
  return parsePath(text.trim().replace(/^\{(.*)\}$/su, '$1'), text);
}

/** @param text what was typed, for the error. */
function parsePath(path: string, text: string): JsonPath {
  const steps: Step[] = [];
  let rest = path.trim().replace(/^[$@]/u, '');
  while (rest !== '' && rest !== '.') {
    const found = stepPattern.exec(rest);
    if (found?.groups === undefined) {
      throw new JsonPathError(
        `${JSON.stringify(text)} is not a path such as .spec.ports[0].port: ${JSON.stringify(rest)} cannot be read`,
      );
    }
    steps.push(parseStep(found.groups, text));
    rest = rest.slice(found[0].length);
  }
  return (tree) => steps.reduce<readonly KubeTree[]>((values, step) => step(values), [tree]);
}

function parseStep(found: Readonly<Record<string, string | undefined>>, text: string): Step {
  const { descend, filter, items, name } = found;
  if (descend !== undefined) {
    return (values) => values.flatMap(listDescendants);
  }
  if (filter !== undefined) {
    const isWanted = parseFilter(filter, text);
    return (values) => values.flatMap((value) => (isList(value) ? value.filter(isWanted) : []));
  }
  if (items !== undefined) {
    const parts = items.split(',').map((part) => parseItems(part.trim(), text));
    return (values) => parts.flatMap((part) => part(values));
  }
  return name === '*' ? findMembers : findField((name ?? '').replace(/\\(.)/gu, '$1'));
}

const membersOf = (value: KubeTree): readonly KubeTree[] =>
  isMap(value) ? [...value.values()] : isList(value) ? value : [];

const findMembers: Step = (values) => values.flatMap(membersOf);

/** A value and all below it that have members themselves. */
function listDescendants(value: KubeTree): readonly KubeTree[] {
  const members = membersOf(value);
  return members.length === 0 ? [] : [value, ...members.flatMap(listDescendants)];
}

function findField(name: string): Step {
  return (values) =>
    values.flatMap((value) => {
      const member = isMap(value) ? value.get(name) : undefined;
      return member === undefined ? [] : [member];
    });
}

/** `'name'`, `*`, `0`, `-1`, `1:3`, `::2` */
function parseItems(part: string, text: string): Step {
  const name = unquote(part);
  if (name !== undefined) {
    return findField(name);
  }
  if (part === '*') {
    return (values) => values.flatMap((value) => (isList(value) ? value : []));
  }
  const slice = /^(?<from>-?\d*)(?<colon>:(?<to>-?\d*)(?::(?<by>\d*))?)?$/u.exec(part)?.groups;
  if (slice === undefined || part === '') {
    throw new JsonPathError(
      `${JSON.stringify(text)} has [${part}], which is neither an index, a range nor a name in quotes`,
    );
  }
  const { from = '', colon, to = '', by = '' } = slice;
  const step = Math.max(1, Number(by));
  return (values) =>
    values.flatMap((value) => {
      if (!isList(value)) {
        return [];
      }
      if (colon === undefined) {
        return value.at(Number(from)) ?? [];
      }
      const chosen = value.slice(Number(from), to === '' ? undefined : Number(to));
      return chosen.filter((_, index) => index % step === 0);
    });
}

/** By the order of two values of one type; null where they have none. */
const comparisons: Readonly<Record<string, (order: number | null) => boolean>> = {
  '==': (order) => order === 0,
  '!=': (order) => order !== 0,
  '<': (order) => order !== null && order < 0,
  '>': (order) => order !== null && order > 0,
  '<=': (order) => order !== null && order <= 0,
  '>=': (order) => order !== null && order >= 0,
};

export function compareValues(one: KubeTree, other: KubeTree): number | null {
  if (one === other) {
    return 0;
  }
  const isComparable =
    (typeof one === 'string' && typeof other === 'string') || (isNumber(one) && isNumber(other));
  return isComparable ? (one < other ? -1 : 1) : null;
}

const isNumber = (value: KubeTree): value is number | bigint =>
  typeof value === 'number' || typeof value === 'bigint';

/** `@.type=="Ready"`; a path alone asks whether there is such a member. */
function parseFilter(filter: string, text: string): (item: KubeTree) => boolean {
  const [, left = filter, operator = '', right = ''] =
    /^([^!<>=]+)(==|!=|<=|>=|<|>)(.+)$/su.exec(filter) ?? [];
  const findLeft = parseOperand(left.trim(), text);
  const compare = comparisons[operator];
  if (compare === undefined) {
    return (item) => findLeft(item).length > 0;
  }
  const findRight = parseOperand(right.trim(), text);
  return (item) => {
    const [[one], [other]] = [findLeft(item), findRight(item)];
    return one !== undefined && other !== undefined && compare(compareValues(one, other));
  };
}

function parseOperand(operand: string, text: string): JsonPath {
  const literal = unquote(operand);
  if (literal !== undefined) {
    return () => [literal];
  }
  if (operand === 'true' || operand === 'false') {
    return () => [operand === 'true'];
  }
  if (/^[+-]?\d+(?:\.\d+)?$/u.test(operand)) {
    return () => [Number(operand)];
  }
  return parsePath(operand, text);
}

/** Returns the text between quotes. undefined for text without quotes. */
function unquote(text: string): string | undefined {
  const [, , inner] = /^(["'])(.*)\1$/su.exec(text) ?? [];
  return inner?.replace(/\\(.)/gu, '$1');
}
