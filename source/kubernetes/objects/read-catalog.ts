import { describeValue } from '../codec/describe.js';
import { KindCatalog } from './catalog.js';
import type { ObjectSource } from './object-source.js';

/** All kinds of a cluster. Reads its CustomResourceDefinitions, a few hundred kilobytes in a usual one. */
export async function readCatalog(source: ObjectSource, signal?: AbortSignal): Promise<KindCatalog> {
  const definitions = new KindCatalog().findServed('apiextensions.k8s.io', 'customresourcedefinitions');
  const trees = [];
  if (definitions !== undefined) {
    const options = { signal };
    for await (const { objects } of source.readPages({ kind: definitions }, options)) {
      for (const { value } of objects) {
        const described = describeValue(value);
        if (described.kind === 'object') {
          trees.push(described.tree);
        }
      }
    }
  }
  return new KindCatalog(trees);
}
