import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { isBeingDeleted } from '../../../kubernetes/codec/deletion.js';
import { listAt } from '../../../kubernetes/codec/tree.js';
import type { ChangeReader } from './change-reader.js';
import type { Termination } from './mass-deletions.js';
import type { RevisionRange } from './timeline.js';

/** Finds the writes that made a namespace Terminating. */
export async function readTerminations(
  reader: ChangeReader,
  directory: ByteString,
  range: RevisionRange,
): Promise<readonly Termination[]> {
  const found: Termination[] = [];
  for await (const { revision, changes } of reader.readRevisions({ prefix: directory }, range, 'both')) {
    for (const { kv, previous } of changes) {
      const [before, after] = [await reader.decode(previous), await reader.decode(kv)];
      // The namespace controller adds conditions with its first write.
      const isFirst = before ? !isBeingDeleted(before) : listAt(after, 'status', 'conditions').length === 0;
      if (after !== undefined && isBeingDeleted(after) && isFirst) {
        found.push({ namespace: fromBytes(kv.key).slice(directory.length), revision });
      }
    }
  }
  return found;
}
