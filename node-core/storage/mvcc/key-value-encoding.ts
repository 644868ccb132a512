import { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { StoredKeyValue } from './types.js';

/** Tags on the wire: field number and wire type. */
export const fieldTag = {
  key: 0x0a,
  createRevision: 0x10,
  modRevision: 0x18,
  version: 0x20,
  value: 0x2a,
  lease: 0x30,
} as const;

/** Returns the bytes that etcd stores, so that HashKV agrees: fields in the order of their numbers, and none that is zero. */
export const encodeKeyValue = (fields: KeyValue): Uint8Array => KeyValue.encode(fields);

/** Encodes the stored form of a deletion, which is the key alone. */
export function encodeTombstone(key: Uint8Array): Uint8Array {
  return KeyValue.encode({ key });
}

/** Returns the deletion that watchers receive: the key and the revision of the deletion. */
export function tombstoneKeyValue(key: Uint8Array, modRevision: number): StoredKeyValue {
  const bytes = KeyValue.encode({ key, modRevision });
  return { bytes, key, modRevision, createRevision: 0, version: 0, lease: 0n };
}
