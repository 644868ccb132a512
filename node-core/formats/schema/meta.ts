import { decodeRevisionKey, encodeRevisionKey } from './revision-key.js';

/** Keys of the `meta` bucket. */
export const metaKeys = {
  consistentIndex: Buffer.from('consistent_index'),
  term: Buffer.from('term'),
  confState: Buffer.from('confState'),
  scheduledCompaction: Buffer.from('scheduledCompactRev'),
  finishedCompaction: Buffer.from('finishedCompactRev'),
  storageVersion: Buffer.from('storageVersion'),
} as const;

/** Encodes a counter as etcd does: 8 bytes, big-endian. */
export function encodeCounter(value: number): Uint8Array {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(value));
  return bytes;
}

/** @returns 0 if the counter was never written */
export function decodeCounter(bytes: Uint8Array | undefined): number {
  if (bytes === undefined || bytes.length < 8) {
    return 0;
  }
  return Number(new DataView(bytes.buffer, bytes.byteOffset, bytes.length).getBigUint64(0));
}

/** Encodes the revision of a compaction. etcd stores it as the key of that revision's first change. */
export function encodeCompactRevision(revision: number): Uint8Array {
  return encodeRevisionKey(revision, 0, false);
}

/** @returns undefined if there was no compaction @throws MalformedRevisionKeyError */
export function decodeCompactRevision(bytes: Uint8Array | undefined): number | undefined {
  return bytes === undefined ? undefined : decodeRevisionKey(bytes).main;
}
