import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { describeSelection, selectKey } from '../edit/selection.js';
import type { LoggedIdentity } from './earlier-runs.js';
import type { PlannedChange } from './undo-plan.js';

/** Neither the undo command nor the audit log has the value of a put, so it is read from the history. */
export const recallPut = (key: ByteString, revision: number): PlannedChange<LoggedIdentity> => ({
  identity: { change: 'put', selection: describeSelection(selectKey(key)) },
  firstKey: key,
  isSingle: true,
  list: async function* ({ client, signal }, end = { revision, isExact: false }) {
    const read = async (at: number) =>
      (await client.kv.range({ key: toBytes(key), revision: at }, { signal })).kvs[0];
    const after = await read(end.revision);
    const isOwn = after !== undefined && (end.isExact || isNextVersion(await read(revision), after));
    // A change that does not match the key's state makes the undo report the key, and leave it as it is.
    const mismatch =
      after === undefined ? { put: { key, value: new Uint8Array(), lease: 0n } } : { remove: key };
    yield [isOwn ? { put: { ...after, key } } : mismatch];
  },
});

const isNextVersion = (before: KeyValue | undefined, after: KeyValue): boolean =>
  before === undefined
    ? after.version === 1
    : after.createRevision === before.createRevision && after.version === before.version + 1;
