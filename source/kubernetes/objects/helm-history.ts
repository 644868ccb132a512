import { textAt } from '../codec/tree.js';
import type { DescribedPart } from './describe-object.js';
import type { ObjectSource, StoredObject } from './object-source.js';
import { readStoredObject } from './read-stored-object.js';
import { helmRevisions, helmTable } from './tables/helm.js';

/** The revisions of a release, the latest last. They take the place of its events. */
export async function describeHelmHistory(
  source: ObjectSource,
  { namespace, name }: Pick<StoredObject, 'namespace' | 'name'>,
  signal: AbortSignal,
): Promise<DescribedPart> {
  const rows: (readonly [string, string])[] = [];
  for await (const { objects } of source.readPages({ kind: helmRevisions, namespace, name }, { signal })) {
    for (const stored of objects) {
      const reading = readStoredObject(helmRevisions, stored, helmTable.selection);
      const [updated, status, chart, description] = ['updated', 'status', 'chart', 'description'].map(
        (each) => textAt(reading.object?.tree, each),
      );
      const text =
        reading.object === undefined ? reading.problem : `${status}, ${chart}, ${updated}: ${description}`;
      rows.push([stored.key.slice(stored.key.lastIndexOf('v') + 1), text]);
    }
  }
  return { title: 'Revisions', rows };
}
