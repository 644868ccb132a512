import { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { StoredKeyValue } from '../../storage/mvcc/types.js';

/** Returns the value inside the stored bytes. */
export function readStoredValue(kv: StoredKeyValue): Uint8Array {
  return KeyValue.decode(kv.bytes).value;
}
