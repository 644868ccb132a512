import { usualPageBytes } from '../page-size.js';

/** The space that writes take in etcd, in bytes. */
export interface WriteVolume {
  /** The pages that the database needs. */
  readonly storedBytes: number;
  /** The size of all requests, which the WAL keeps. */
  readonly requestBytes: number;
  /** The largest request that cannot be split. */
  readonly largestBytes: number;
  /** The key of that request, if it has only one. */
  readonly largestKey?: Uint8Array | string | undefined;
}

export const noWrites: WriteVolume = { storedBytes: 0, requestBytes: 0, largestBytes: 0 };

const pageHeaderBytes = 16;
/** bbolt's element header, the revision as its key, and the other fields of a KeyValue. */
const recordOverheadBytes = 64;
/** etcd fills the leaves of its `key` bucket to 90 %. */
const filledPart = 0.9;

/**
 * Estimates the database space of one revision of a key. bbolt keeps at least two records in a leaf, and rounds the leaf
 * up to whole pages. A value of 2,050 bytes therefore takes 4,096.
 */
function measureRecord(keyAndValueBytes: number, pageBytes = usualPageBytes): number {
  const bytes = keyAndValueBytes + recordOverheadBytes;
  const perLeaf = Math.max(2, Math.floor((filledPart * pageBytes - pageHeaderBytes) / bytes));
  const branchBytes = 40;
  return (Math.ceil((pageHeaderBytes + perLeaf * bytes) / pageBytes) * pageBytes + branchBytes) / perLeaf;
}

/**
 * Measures a put, or a deletion, which stores a record without a value.
 * @param requestBytes by default, the size of a guarded write, which names its key three times
 */
export const measureWrite = (
  key: Uint8Array | string,
  valueBytes = 0,
  requestBytes = valueBytes + 3 * key.length + 40,
): WriteVolume => ({
  storedBytes: measureRecord(key.length + valueBytes),
  requestBytes,
  largestBytes: requestBytes,
  largestKey: key,
});

/** Measures writes of about the same size. */
export const measureWrites = (count: number, keyAndValueBytes: number): WriteVolume => ({
  storedBytes: count * measureRecord(keyAndValueBytes),
  requestBytes: count * (keyAndValueBytes + recordOverheadBytes),
  largestBytes: count === 0 ? 0 : keyAndValueBytes,
});

/** Converts a volume to another page size, as if all its records were like the largest. */
export const scaleToPages = (volume: WriteVolume, pageBytes: number): WriteVolume => ({
  ...volume,
  storedBytes:
    volume.storedBytes * (measureRecord(volume.largestBytes, pageBytes) / measureRecord(volume.largestBytes)),
});

export function addVolumes(one: WriteVolume, other: WriteVolume): WriteVolume {
  const { largestBytes, largestKey } = one.largestBytes >= other.largestBytes ? one : other;
  return {
    storedBytes: one.storedBytes + other.storedBytes,
    requestBytes: one.requestBytes + other.requestBytes,
    largestBytes,
    largestKey,
  };
}

export const sumVolumes = (volumes: readonly WriteVolume[]): WriteVolume =>
  volumes.reduce(addVolumes, noWrites);
