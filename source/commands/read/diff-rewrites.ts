/** Tells the keys whose value has changed between two revisions from the keys that were only written again. */

import { readStoredMap, type StoredKey } from '../../actions/undelete/past-keys.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { hasSameValue, type KeyChange } from '../../keyspace/history/keys-diff.js';
import { UnknownPastError } from '../../keyspace/history/log/past-errors.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';

export interface JudgedChange extends KeyChange {
  /** True if the key was written, but the WAL lacks a value to compare. */
  readonly mayBeEqual?: true;
}

interface Ports {
  readonly reads: ListingPorts;
  readonly signal: AbortSignal;
}

/** Leaves out the keys that have the same value and lease at both revisions. Rejects with an EtcdError. */
export async function dropRewrites(
  changes: readonly KeyChange[],
  { from, to }: { readonly from: number; readonly to: number },
  ports: Ports,
): Promise<readonly JudgedChange[]> {
  const written = changes.flatMap(({ key, before, after }) => (before && after ? [key] : []));
  const [older, newer] = [await readKnown(written, from, ports), await readKnown(written, to, ports)];
  return changes.flatMap((change): readonly JudgedChange[] => {
    if (change.before === undefined || change.after === undefined) {
      return [change];
    }
    const [before, after] = [older.get(change.key), newer.get(change.key)];
    if (before === undefined || after === undefined) {
      return [{ ...change, mayBeEqual: true }];
    }
    const isSame = hasSameValue(
      { ...change.before, value: before.content },
      { ...change.after, value: after.content },
    );
    return isSame && before.lease === after.lease ? [] : [change];
  });
}

/** One value that the WAL lacks fails a whole request, so the keys are then read one by one. */
async function readKnown(
  keys: readonly ByteString[],
  revision: number,
  ports: Ports,
): Promise<ReadonlyMap<ByteString, StoredKey>> {
  try {
    const wanted = keys.map((key) => ({ key, revision }));
    return await readStoredMap(wanted, ports.reads, ports.signal);
  } catch (error) {
    if (!(error instanceof UnknownPastError)) {
      throw error;
    }
    const known: [ByteString, StoredKey][] = [];
    for (const key of keys.length > 1 ? keys : []) {
      known.push(...(await readKnown([key], revision, ports)));
    }
    return new Map(known);
  }
}
