/** Reads the namespaces of a table as if they were one range of keys. */

import { keysOf } from '../../../kubernetes/objects/etcd-objects.js';
import type {
  ObjectPage,
  ObjectRange,
  ObjectSource,
  ReadObjectsOptions,
} from '../../../kubernetes/objects/object-source.js';
import { isOfHelm } from '../../../kubernetes/objects/tables/helm.js';
import type { ObjectsQuery } from '../query.js';

/**
 * Returns the ranges in the order of their keys. The keys of Helm's two drivers have no order by namespace, so a table
 * of several namespaces reads all records, and leaves out the others.
 */
export function listRanges({ root, kind, namespaces }: ObjectsQuery): readonly ObjectRange[] {
  if (namespaces.length === 0 || (namespaces.length > 1 && isOfHelm(kind))) {
    return [{ kind }];
  }
  return namespaces
    .map((namespace) => ({ kind, namespace }))
    .sort((one, other) => (keysOf(root, one).from < keysOf(root, other).from ? -1 : 1));
}

/** All pages have one revision, and their `total` counts all ranges. */
export async function* readRanges(
  source: ObjectSource,
  ranges: readonly ObjectRange[],
  options: ReadObjectsOptions,
): AsyncGenerator<ObjectPage, void> {
  const [only] = ranges;
  if (only !== undefined && ranges.length === 1) {
    yield* source.readPages(only, options);
    return;
  }
  const { signal, after = '', limit = Number.POSITIVE_INFINITY } = options;
  const unread = ranges.filter((range) => keysOf(source.root, range).to > after);
  let revision = source.revision ?? 0;
  const read = (range: ObjectRange, most: number): AsyncIterable<ObjectPage> => {
    const hasStarted = after >= keysOf(source.root, range).from;
    return source.readPages(range, { signal, revision, limit: most, ...(hasStarted ? { after } : {}) });
  };
  let total = 0;
  for (const range of unread) {
    // A count would be of another revision, and would include the objects that are read already.
    for await (const page of read(range, 1)) {
      revision ||= page.revision;
      total += page.total ?? 0;
    }
  }
  let left = limit;
  for (const range of unread) {
    for await (const page of left > 0 ? read(range, left) : []) {
      left -= page.objects.length;
      yield { ...page, total };
    }
  }
}
