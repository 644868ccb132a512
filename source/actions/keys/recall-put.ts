import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { describeSelection, selectKey } from '../edit/selection.js';
import type { LoggedIdentity } from './earlier-runs.js';
import { isNextVersion } from './later-changes.js';
import type { PlannedChange } from './undo-plan.js';

/**
 * Neither the undo command nor the audit log has the value of a put, so it is read from the history.
 * @param written the revision that the put has made, if the command names it
 */
export const recallPut = (
  key: ByteString,
  revision: number,
  written?: number,
): PlannedChange<LoggedIdentity> => ({
  identity: { change: 'put', selection: describeSelection(selectKey(key)) },
  parts: [selectKey(key)],
  isSingle: written === undefined,
  written,
  list: async function* ({ client, signal }, end = { revision, isExact: false }) {
    const read = async (at: number) =>
      (await client.kv.range({ key: toBytes(key), revision: at }, { signal })).kvs[0];
    const after = await read(end.revision);
    const isOwn =
      after !== undefined &&
      (written === undefined
        ? end.isExact || isNextVersion(await read(revision), after)
        : after.modRevision === written);
    // A change that does not match the key's state makes the undo report the key, and leave it as it is.
    const mismatch =
      after === undefined ? { put: { key, value: new Uint8Array(), lease: 0n } } : { remove: key };
    yield [isOwn ? { put: { ...after, key } } : mismatch];
  },
});
