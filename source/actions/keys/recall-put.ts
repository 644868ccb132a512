import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { describeSelection, selectKey } from '../edit/selection.js';
import type { LoggedIdentity } from './earlier-runs.js';
import { isNextVersion } from './later-changes.js';
import type { PlannedChange } from './undo-plan.js';

/**
 * Neither the undo command nor the audit log has the value of a put, so it is read from the history.
 * @param version the version of the key that the put writes, if the command names it
 */
export const recallPut = (
  key: ByteString,
  revision: number,
  version?: number,
): PlannedChange<LoggedIdentity> => ({
  identity: { change: 'put', selection: describeSelection(selectKey(key)) },
  parts: [selectKey(key)],
  isSingle: version === undefined,
  list: async function* ({ client, signal }, end = { revision, isExact: false }) {
    const read = async (at: number) =>
      (await client.kv.range({ key: toBytes(key), revision: at }, { signal })).kvs[0];
    const isWrittenByPut = (before: KeyValue | undefined, after: KeyValue): boolean => {
      // A value from the WAL has version 0 if its version is unknown.
      if (version === undefined || after.version === 0) {
        return end.isExact || isNextVersion(before, after);
      }
      const isSameLife = version === 1 ? before === undefined : after.createRevision <= revision;
      return isSameLife && after.version === version;
    };
    const after = await read(end.revision);
    const isOwn = after !== undefined && isWrittenByPut(await read(revision), after);
    // A change that does not match the key's state makes the undo report the key, and leave it as it is.
    const mismatch =
      after === undefined ? { put: { key, value: new Uint8Array(), lease: 0n } } : { remove: key };
    yield [isOwn ? { put: { ...after, key } } : mismatch];
  },
});
