import { isMap, type KubeMap, type KubeTree } from '../codec/tree.js';

export function replaceMember(map: Map<string, KubeTree>, name: string, value: KubeTree | undefined): void {
  if (value === undefined) {
    map.delete(name);
  } else {
    map.set(name, value);
  }
}

export const withoutMembers = (map: KubeMap, names: ReadonlySet<string>): KubeMap =>
  new Map([...map].filter(([name]) => !names.has(name)));

/** Returns the tree with the value at a path changed; undefined removes it. A missing path stays missing. */
export function changeAt(
  tree: KubeMap,
  path: readonly string[],
  change: (value: KubeTree) => KubeTree | undefined,
): KubeMap {
  const [name = '', ...rest] = path;
  const value = tree.get(name);
  if (value === undefined || (rest.length > 0 && !isMap(value))) {
    return tree;
  }
  const changed = new Map(tree);
  replaceMember(
    changed,
    name,
    rest.length > 0 && isMap(value) ? changeAt(value, rest, change) : change(value),
  );
  return changed;
}

export const removeAt = (tree: KubeMap, ...path: readonly string[]): KubeMap =>
  changeAt(tree, path, () => undefined);

export const changeItems = (change: (item: KubeMap) => KubeMap) => (list: KubeTree) =>
  Array.isArray(list) ? list.map((item: KubeTree) => (isMap(item) ? change(item) : item)) : list;

export const changeMap = (
  tree: KubeMap,
  path: readonly string[],
  change: (map: KubeMap) => KubeMap,
): KubeMap => changeAt(tree, path, (value) => (isMap(value) ? change(value) : value));
