import { type FieldFacts, messageFacts, type ScalarType } from './schema.js';
import { isStringList, specialRule } from './special-rules.js';
import { isList, isMap, type KubeMap, type KubeTree } from './tree.js';

/** Checks whether the members of a JSON object have the types that its kind needs. */

/** True for text that Go's decoder accepts as base64: it skips line ends and needs the padding. */
function isBase64(text: string): boolean {
  const plain = text.replaceAll(/[\r\n]/g, '');
  return plain.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(plain);
}

const isNumber = (value: KubeTree): boolean => typeof value === 'number' || typeof value === 'bigint';
const isInteger = (value: KubeTree): boolean => typeof value === 'bigint' || Number.isInteger(value);

/** The check for each type of scalar, and the text for a value that fails it. */
const scalars: Readonly<
  Record<ScalarType, readonly [fits: (value: KubeTree) => boolean, otherwise: string]>
> = {
  s: [(value) => typeof value === 'string', 'is not a string'],
  y: [(value) => typeof value === 'string' && isBase64(value), 'is illegal base64 data'],
  i: [isInteger, 'is not an integer'],
  l: [isInteger, 'is not an integer'],
  b: [(value) => typeof value === 'boolean', 'is neither true nor false'],
  d: [isNumber, 'is not a number'],
};

/** Bounds the recursion. No real object is nested this deep. */
const depthMax = 100;

/**
 * Says why an API server cannot read JSON as an object of a known kind, such as `core.v1/Secret`: it names
 * the first member with a wrong type. Undefined when the API server can read it. Unknown members are ignored,
 * as the API server does.
 */
export function findTypeProblem(message: string, tree: KubeMap, place = '', depth = 0): string | undefined {
  if (depth > depthMax) {
    return undefined;
  }
  for (const fact of messageFacts(message)?.fields ?? []) {
    const value = fact.isInline ? tree : tree.get(fact.name);
    if (value === undefined || value === null) {
      continue;
    }
    const name = fact.isInline ? place : place === '' ? fact.name : `${place}.${fact.name}`;
    const problem = findFieldProblem(fact, value, name, depth + 1);
    if (problem !== undefined) {
      return problem;
    }
  }
  return undefined;
}

function findFieldProblem(
  fact: FieldFacts,
  value: KubeTree,
  place: string,
  depth: number,
): string | undefined {
  switch (fact.shape) {
    case 'one':
      return findValueProblem(fact, value, place, depth);
    case 'list':
      if (!isList(value)) {
        return `${place} is not a list`;
      }
      return findFirstProblem(value, (item, index) =>
        findValueProblem(fact, item, `${place}[${index}]`, depth),
      );
    case 'map':
      if (!isMap(value)) {
        return `${place} is not a map`;
      }
      return findFirstProblem([...value], ([name, member]) =>
        findValueProblem(fact, member, `${place}.${name}`, depth),
      );
  }
}

function findFirstProblem<Item>(
  items: readonly Item[],
  problemOf: (item: Item, index: number) => string | undefined,
): string | undefined {
  for (const [index, item] of items.entries()) {
    const problem = problemOf(item, index);
    if (problem !== undefined) {
      return problem;
    }
  }
  return undefined;
}

function findValueProblem(
  { scalar, message }: FieldFacts,
  value: KubeTree,
  place: string,
  depth: number,
): string | undefined {
  if (value === null) {
    return undefined;
  }
  if (scalar !== undefined) {
    const [fits, otherwise] = scalars[scalar];
    return fits(value) ? undefined : `${place} ${otherwise}`;
  }
  // Go reads times, quantities and the like with hand-written code.
  if (isStringList(message) || specialRule(message) !== undefined) {
    return undefined;
  }
  return isMap(value) ? findTypeProblem(message, value, place, depth) : `${place} is not an object`;
}
