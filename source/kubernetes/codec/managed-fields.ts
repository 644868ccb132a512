import { isList, isMap, type KubeMap } from './tree.js';

/**
 * Removes `metadata.managedFields` from an object, or from the objects of a list. It says who wrote which
 * field, and is often longer than the rest. kubectl leaves it out as well.
 */
export function removeManagedFields(tree: KubeMap): KubeMap {
  const [metadata, items] = [tree.get('metadata'), tree.get('items')];
  const hasManagedFields = isMap(metadata) && metadata.has('managedFields');
  if (!hasManagedFields && !isList(items)) {
    return tree;
  }
  const rest = new Map(tree);
  if (hasManagedFields) {
    rest.set('metadata', new Map([...metadata].filter(([name]) => name !== 'managedFields')));
  }
  if (isList(items)) {
    rest.set(
      'items',
      items.map((item) => (isMap(item) ? removeManagedFields(item) : item)),
    );
  }
  return rest;
}
