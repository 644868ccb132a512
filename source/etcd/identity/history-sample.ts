/**
 * Compares samples of two MVCC histories. Every part of a sample is a fact about a revision, so two samples of one
 * history never contradict each other, whenever they were taken and whatever was compacted in between.
 */

import { crc32c } from '../../../node-core/formats/checksum/crc32c.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';

export interface SampledPut {
  readonly key: ByteString;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** CRC-32C of the stored value. */
  readonly checksum: number;
  /** The key is known to be unchanged up to and including this revision. */
  readonly validUntil: number;
}

/** The sample has every key from `first` to `last` that existed at `revision`. */
export interface KeyListing {
  readonly revision: number;
  readonly first: ByteString;
  /** Inclusive. Undefined for the end of the key space. */
  readonly last: ByteString | undefined;
}

/** The sample has every put of the revisions `first` to `last` that a compaction at `compacted` keeps. */
export interface RevisionSpan {
  readonly first: number;
  readonly last: number;
  readonly compacted: number;
}

/** It has key names and checksums of values, so it must not be stored next to an encrypted backup. */
export interface HistorySample {
  readonly puts: readonly SampledPut[];
  readonly listings: readonly KeyListing[];
  readonly spans: readonly RevisionSpan[];
}

export const samplePut = (
  { key, createRevision, modRevision, version, value }: KeyValue,
  validUntil: number,
): SampledPut => ({
  key: fromBytes(key),
  createRevision,
  modRevision,
  version,
  checksum: crc32c(value),
  validUntil,
});

export interface HistoryOverlap {
  /** The lowest revision at which the two are known to differ. The fork may be earlier. */
  readonly conflictRevision: number | undefined;
  /** The revision of the newest put that both have, before any conflict. */
  readonly sharedRevision: number | undefined;
  /** True if both created a key at the same revision, before any conflict. Its first value may be compacted. */
  readonly sharesCreation: boolean;
}

/** Two installations of one application, such as Kubernetes, can begin with a few identical writes. */
export const bootstrap = { revisionsMax: 16, repeatedKeysMin: 8 };

/** Two puts of one key, one from each sample. */
type Pair = readonly [SampledPut, SampledPut];

export function compareHistories(one: HistorySample, other: HistorySample): HistoryOverlap {
  const othersByKey = Map.groupBy(other.puts, ({ key }) => key);
  const pairs = one.puts.flatMap((put) => (othersByKey.get(put.key) ?? []).map((each): Pair => [put, each]));
  const [conflictRevision] = [
    ...pairs.flatMap(([a, b]) => findConflict(a, b) ?? []),
    ...listMissing(one.puts, other),
    ...listMissing(other.puts, one),
  ].toSorted((a, b) => a - b);
  const isBeforeConflict = (revision: number) =>
    conflictRevision === undefined || revision < conflictRevision;
  const equalCreations = pairs.filter(
    ([a, b]) => a.createRevision === b.createRevision && isBeforeConflict(a.createRevision),
  );
  if (conflictRevision !== undefined && areTwoInstallations(pairs, equalCreations, conflictRevision)) {
    return { conflictRevision, sharedRevision: undefined, sharesCreation: false };
  }
  const equalPuts = equalCreations
    .filter(([a, b]) => a.modRevision === b.modRevision && isBeforeConflict(a.modRevision))
    .map(([put]) => put.modRevision);
  return {
    conflictRevision,
    sharedRevision: equalPuts.length === 0 ? undefined : Math.max(...equalPuts),
    sharesCreation: equalCreations.length > 0,
  };
}

/**
 * True if an equal beginning is a coincidence, and no common past: the histories conflict very early, and afterwards
 * each creates many of the same keys by itself.
 */
function areTwoInstallations(
  pairs: readonly Pair[],
  equalCreations: readonly Pair[],
  conflictRevision: number,
): boolean {
  const countKeys = (some: readonly Pair[]): number => new Set(some.map(([{ key }]) => key)).size;
  const repeatedKeys = countKeys(
    pairs.filter(([a, b]) => a.createRevision >= conflictRevision && b.createRevision >= conflictRevision),
  );
  return (
    conflictRevision <= bootstrap.revisionsMax &&
    repeatedKeys >= bootstrap.repeatedKeysMin &&
    repeatedKeys >= 2 * countKeys(equalCreations)
  );
}

/** Returns the revision at which two puts of one key exclude each other, or undefined if one history can have both. */
export function findConflict(one: SampledPut, other: SampledPut): number | undefined {
  const [older, newer] = one.modRevision <= other.modRevision ? [one, other] : [other, one];
  if (older.createRevision !== newer.createRevision) {
    // The key can have been deleted and created again, but not while the older put was current.
    const mayBeRecreated = newer.createRevision > older.validUntil;
    return mayBeRecreated ? undefined : Math.max(older.createRevision, newer.createRevision);
  }
  if (older.modRevision === newer.modRevision) {
    const isSamePut = older.version === newer.version && older.checksum === newer.checksum;
    return isSamePut ? undefined : newer.modRevision;
  }
  // etcd refuses a transaction that puts a key twice, so each update takes a revision of its own.
  const updates = newer.version - older.version;
  const freeRevisions = newer.modRevision - older.validUntil;
  return updates > 0 && updates <= freeRevisions ? undefined : newer.modRevision;
}

/** Returns the revisions at which the sample would have to show one of these puts, and does not. */
function listMissing(puts: readonly SampledPut[], sample: HistorySample): readonly number[] {
  const byKey = Map.groupBy(sample.puts, ({ key }) => key);
  return puts.flatMap((put) => {
    const versions = byKey.get(put.key) ?? [];
    const listingsWithoutKey = sample.listings.filter(
      (listing) =>
        coversKey(listing, put.key) &&
        existsAt(put, listing.revision) &&
        !versions.some((each) => existsAt(each, listing.revision)),
    );
    const listSpansWithoutPut = (revision: number, validUntil: number): readonly number[] => {
      if (versions.some(({ modRevision }) => modRevision === revision)) {
        return [];
      }
      // A compaction drops a put that was replaced before it, so only a put that was still current can be missing.
      return sample.spans
        .filter(
          ({ first, last, compacted }) => first <= revision && revision <= last && validUntil >= compacted,
        )
        .map(({ compacted }) => Math.max(revision, compacted));
    };
    return [
      ...listingsWithoutKey.map(({ revision }) => revision),
      ...listSpansWithoutPut(put.modRevision, put.validUntil),
      // The put that created the key is known to be current only at its own revision.
      ...listSpansWithoutPut(put.createRevision, put.createRevision),
    ];
  });
}

const coversKey = ({ first, last }: KeyListing, key: ByteString): boolean =>
  first <= key && (last === undefined || key <= last);

const existsAt = (put: SampledPut, revision: number): boolean =>
  put.createRevision <= revision && revision <= put.validUntil;
