/**
 * A fingerprint is a sample of a backup's history that is stored outside its data, so that retention can recognize the
 * cluster without a download or the private key. It has revisions, 40 bits of a hash of each sampled key, and 8 bits of a
 * hash of its value. The hashes of an encrypted backup are keyed with a recipient, which age's header does not name.
 */

import { createHmac } from 'node:crypto';
import type { ClusterIdentity } from '../identity/compare-clusters.js';
import type { HistorySample } from '../identity/history-sample.js';

/** The number of puts that fit. S3 allows 2 kB of metadata. */
export const putsMax = { metadata: 24, ageHeader: 160 };
/** The key of the hashes of a backup that is not encrypted. */
export const noSecret = '';

export interface Fingerprint {
  /** Its keys and checksums are hashes. */
  readonly history: HistorySample;
  /** The key of the hashes. */
  readonly secret: string;
}

const format = 'v1';

const hash = (secret: string, text: string, bytes: number): number =>
  createHmac('sha256', secret).update(text, 'latin1').digest().readUIntBE(0, bytes);

/** Hashes a sample, so that it can be compared with a fingerprint. */
export function maskHistory({ puts, listings, spans }: HistorySample, secret: string): HistorySample {
  const masked = puts.map((put) => ({
    ...put,
    key: `${hash(secret, put.key, 5)}`,
    checksum: hash(secret, `${put.checksum} ${put.key}`, 1),
  }));
  // Hashes have another order than the keys, so only a listing of all keys stays true.
  return {
    puts: masked,
    spans,
    listings: listings.filter(({ first, last }) => first === '' && last === undefined),
  };
}

/** Keeps mostly the oldest puts, because they have outlived compactions and will be in later backups too. @returns ASCII */
export function formatFingerprint({ history }: ClusterIdentity, secret: string, count: number): string {
  const { puts, spans, listings } = maskHistory(history ?? { puts: [], spans: [], listings: [] }, secret);
  const kept = puts.toSorted((one, other) => one.modRevision - other.modRevision);
  const surplus = Math.max(0, kept.length - count);
  const [firstDropped] = kept.splice(count * 0.75, surplus);
  // Spans and listings claim to be complete. So a span ends before the first dropped put, and no listing stays.
  const shortenSpan = (last: number) =>
    firstDropped === undefined ? last : Math.min(last, firstDropped.modRevision - 1);
  const tables = [
    [[hash(secret, format, 3)]],
    kept.map((put) => [
      Number(put.key),
      put.checksum,
      put.createRevision,
      put.modRevision,
      put.version,
      put.validUntil,
    ]),
    spans.map(({ first, last, compacted }) => [first, shortenSpan(last), compacted]),
    firstDropped === undefined ? listings.map(({ revision }) => [revision]) : [],
  ];
  const formatRow = (row: readonly number[]) => row.map((each) => each.toString(36)).join('.');
  return [format, ...tables.map((rows) => rows.map(formatRow).join('-'))].join('_');
}

/** @returns undefined if the text is no fingerprint, or was made with none of the secrets */
export function parseFingerprint(
  text: string | undefined,
  secrets: readonly string[],
): Fingerprint | undefined {
  if (text === undefined || !/^v1(?:_[\da-z.-]*){4}$/u.test(text)) {
    return undefined;
  }
  const parseRow = (row: string) => row.split('.').map((each) => Number.parseInt(each, 36));
  const [, check, puts = [], spans = [], listings = []] = text
    .split('_')
    .map((table) => (table === '' ? [] : table.split('-').map(parseRow)));
  const secret = secrets.find((each) => hash(each, format, 3) === check?.[0]?.[0]);
  const history = {
    puts: puts.map(
      ([key, checksum = 0, createRevision = 0, modRevision = 0, version = 0, validUntil = 0]) => ({
        key: `${key}`,
        checksum,
        createRevision,
        modRevision,
        version,
        validUntil,
      }),
    ),
    spans: spans.map(([first = 0, last = 0, compacted = 0]) => ({ first, last, compacted })),
    listings: listings.map(([revision = 0]) => ({ revision, first: '', last: undefined })),
  };
  return secret === undefined ? undefined : { history, secret };
}
