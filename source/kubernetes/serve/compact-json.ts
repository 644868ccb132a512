import { isList, isMap, type KubeTree } from '../codec/tree.js';

/** JSON without blanks, with integers beyond 2^53 exact. */
export function compactJson(tree: KubeTree): string {
  if (typeof tree === 'string') {
    return JSON.stringify(tree);
  }
  if (isMap(tree)) {
    let text = '{';
    for (const [name, value] of tree) {
      text += `${text === '{' ? '' : ','}${JSON.stringify(name)}:${compactJson(value)}`;
    }
    return `${text}}`;
  }
  if (isList(tree)) {
    return `[${tree.map(compactJson).join(',')}]`;
  }
  return typeof tree === 'number' && !Number.isFinite(tree) ? 'null' : String(tree);
}
