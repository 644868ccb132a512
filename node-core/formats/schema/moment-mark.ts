/**
 * Marks a snapshot that was rebuilt for a past moment, so that no copy of it is taken for a fresh backup. The mark lies
 * in the unused part of the first meta page. bbolt does not read that part, and writes zeros there, so a cluster that
 * is restored from the file does not pass the mark on to its own snapshots.
 */
export const momentMark = { offset: 128, bytes: Buffer.from('etcdscope: past moment') } as const;

export const momentMarkEnd = momentMark.offset + momentMark.bytes.length;

/** @param beginning the first `momentMarkEnd` bytes of a file, or more */
export const hasMomentMark = (beginning: Uint8Array): boolean =>
  momentMark.bytes.equals(beginning.subarray(momentMark.offset, momentMarkEnd));
