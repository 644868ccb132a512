/**
 * A parsed JSON value. Integers beyond 2^53 are bigint. Objects are maps, so that a name such as
 * `__proto__` has no effect.
 */
export type KubeTree = null | boolean | number | bigint | string | readonly KubeTree[] | KubeMap;

export interface KubeMap extends ReadonlyMap<string, KubeTree> {}

export function isMap(tree: KubeTree | undefined): tree is KubeMap {
  return tree instanceof Map;
}

export function isList(tree: KubeTree | undefined): tree is readonly KubeTree[] {
  return Array.isArray(tree);
}

/** Returns the value at the end of a path of names. Undefined when the path does not exist. */
export function valueAt(tree: KubeTree | undefined, ...path: readonly string[]): KubeTree | undefined {
  return findValue(tree, path);
}

/** Like `valueAt`, for a path in an array. Indexed loop: tables call it a hundred times for each row. */
export function findValue(tree: KubeTree | undefined, path: readonly string[]): KubeTree | undefined {
  let current = tree;
  for (let at = 0; at < path.length; at += 1) {
    if (!isMap(current)) {
      return undefined;
    }
    current = current.get(path[at] ?? '');
  }
  return current;
}

/** A message may hold a credential, so this returns no string. Use `messageAt`. */
export function textAt(tree: KubeTree | undefined, ...path: readonly [...string[], 'message']): unknown;
/** Returns the string at the end of a path. Empty when there is none. */
export function textAt(tree: KubeTree | undefined, ...path: readonly string[]): string;
export function textAt(tree: KubeTree | undefined, ...path: readonly string[]): string {
  const found = findValue(tree, path);
  return typeof found === 'string' ? found : '';
}

/** Returns the list at the end of a path. Empty when there is none. */
export function listAt(tree: KubeTree | undefined, ...path: readonly string[]): readonly KubeTree[] {
  const found = findValue(tree, path);
  return isList(found) ? found : [];
}

/** Returns the map at the end of a path. Empty when there is none. */
export function mapAt(tree: KubeTree | undefined, ...path: readonly string[]): KubeMap {
  const found = findValue(tree, path);
  return isMap(found) ? found : emptyMap;
}

const emptyMap: KubeMap = new Map();

export const textsAt = (tree: KubeTree | undefined, ...path: readonly string[]): readonly string[] =>
  listAt(tree, ...path).filter((each) => typeof each === 'string');
