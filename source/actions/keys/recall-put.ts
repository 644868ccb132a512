import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { describeSelection, selectKey } from '../edit/selection.js';
import type { LoggedIdentity } from './earlier-runs.js';
import type { PlannedChange } from './undo-plan.js';

/** Neither the undo command nor the audit log has the value of a put, so it is read from the history. */
export const recallPut = (key: ByteString): PlannedChange<LoggedIdentity> => ({
  identity: { change: 'put', selection: describeSelection(selectKey(key)) },
  parts: [selectKey(key)],
  list: async function* ({ client, signal }, end = 0) {
    const [after] = (await client.kv.range({ key: toBytes(key), revision: end }, { signal })).kvs;
    // A put that does not match an absent key makes the undo report the key, and leave it as it is.
    yield [{ put: { value: new Uint8Array(), lease: 0n, ...after, key } }];
  },
});
