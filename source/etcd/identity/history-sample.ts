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

export function compareHistories(one: HistorySample, other: HistorySample): HistoryOverlap {
  const othersByKey = Map.groupBy(other.puts, ({ key }) => key);
  const pairs = one.puts.flatMap((put) =>
    (othersByKey.get(put.key) ?? []).map((each) => [put, each] as const),
  );
  const conflict = [
    ...pairs.map(([a, b]) => findConflict(a, b)),
    ...listMissing(one.puts, other),
    ...listMissing(other.puts, one),
  ].reduce((lowest, revision) => Math.min(lowest, revision), Infinity);
  const created = pairs.filter(
    ([a, b]) => a.createRevision === b.createRevision && a.createRevision < conflict,
  );
  const repeated = pairs.filter(([a, b]) => Math.min(a.createRevision, b.createRevision) >= conflict);
  const countKeys = (some: typeof pairs): number => new Set(some.map(([{ key }]) => key)).size;
  const isCoincidence =
    conflict <= bootstrap.revisionsMax &&
    countKeys(repeated) >= Math.max(bootstrap.repeatedKeysMin, 2 * countKeys(created));
  const common = isCoincidence ? [] : created;
  const shared = common.flatMap(([a, b]) =>
    a.modRevision === b.modRevision && a.modRevision < conflict ? a.modRevision : [],
  );
  return {
    conflictRevision: conflict === Infinity ? undefined : conflict,
    sharedRevision: shared.length === 0 ? undefined : Math.max(...shared),
    sharesCreation: common.length > 0,
  };
}

/** Returns the revision at which two puts of one key exclude each other, or Infinity if one history can have both. */
export function findConflict(one: SampledPut, other: SampledPut): number {
  const [older, newer] = one.modRevision <= other.modRevision ? [one, other] : [other, one];
  if (older.createRevision !== newer.createRevision) {
    return newer.createRevision > older.validUntil
      ? Infinity
      : Math.max(older.createRevision, newer.createRevision);
  }
  // etcd refuses a transaction that puts a key twice, so each update takes a revision of its own.
  const updates = newer.version - older.version;
  const isPossible =
    older.modRevision === newer.modRevision
      ? updates === 0 && older.checksum === newer.checksum
      : updates > 0 && updates <= newer.modRevision - older.validUntil;
  return isPossible ? Infinity : newer.modRevision;
}

/** Returns the revisions at which the sample would have to show one of these puts, and does not. */
function listMissing(puts: readonly SampledPut[], sample: HistorySample): readonly number[] {
  const byKey = Map.groupBy(sample.puts, ({ key }) => key);
  const existsAt = (put: SampledPut, revision: number): boolean =>
    put.createRevision <= revision && revision <= put.validUntil;
  return puts.flatMap((put) => {
    const versions = byKey.get(put.key) ?? [];
    const listings = sample.listings.filter(
      ({ revision, first, last = put.key }) =>
        first <= put.key &&
        put.key <= last &&
        existsAt(put, revision) &&
        !versions.some((each) => existsAt(each, revision)),
    );
    const checkSpans = (revision: number, validUntil: number): readonly number[] =>
      versions.some(({ modRevision }) => modRevision === revision)
        ? []
        : sample.spans
            .filter(
              ({ first, last, compacted }) =>
                first <= revision && revision <= last && validUntil >= compacted,
            )
            .map(({ compacted }) => Math.max(revision, compacted));
    return [
      ...listings.map(({ revision }) => revision),
      ...checkSpans(put.modRevision, put.validUntil),
      ...checkSpans(put.createRevision, put.createRevision),
    ];
  });
}
