import { UnreadableTally } from '../codec/unreadable-tally.js';
import { KindCatalog } from './catalog.js';
import type { ObjectSource } from './object-source.js';
import { readStoredObject } from './read-stored-object.js';

/** All kinds of a cluster. Reads its CustomResourceDefinitions, a few hundred kilobytes in a typical cluster. */
export async function readCatalog(source: ObjectSource, signal?: AbortSignal): Promise<KindCatalog> {
  const definitions = new KindCatalog().findServed('apiextensions.k8s.io', 'customresourcedefinitions');
  const trees = [];
  const unreadable = new UnreadableTally();
  if (definitions !== undefined) {
    for await (const { objects } of source.readPages({ kind: definitions }, { signal })) {
      for (const stored of objects) {
        const reading = readStoredObject(definitions, stored);
        if (reading.object === undefined) {
          unreadable.add(reading.problem);
        } else {
          trees.push(reading.object.tree);
        }
      }
    }
    // Past the compaction, a key whose value is older than the WAL is only counted.
    const count = source.revision === undefined ? 0 : await source.count({ kind: definitions }, signal);
    while (trees.length + unreadable.count < count) {
      unreadable.add('its value is from before the WAL begins');
    }
  }
  return new KindCatalog(trees, unreadable);
}
