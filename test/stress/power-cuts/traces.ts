/** Compares damaged files with their originals, to know what a perfect rescue could find out. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  type DatabaseLayout,
  pageBytes,
  readDatabaseLayout,
} from '../../support/etcd/damage/database-layout.js';
import { listSegments, readLogRecords } from '../../support/etcd/damage/log-layout.js';
import { logDamages, sectorBytes } from '../../support/etcd/damage.js';
import type { Scenario } from './scenario.js';

export interface Traces {
  /** A sound database or backup lies within the reach of a sound log, or that log has every entry. */
  readonly hasSoundBase: boolean;
  /** No database, log or backup is left. */
  readonly isAllLost: boolean;
  /**
   * Set if the log has lost its end as if that had never been written, and no other file knows a later entry. It is the
   * revision of a put that the log still has.
   */
  readonly rolledBackTo: number | undefined;
  /** The revisions whose records were changed in place, and are in no sound log. bbolt has no checksums. */
  readonly changedRevisions: ReadonlySet<number>;
  /** The same has happened to a user, a role or a lease. */
  readonly hasChangedAccount: boolean;
}

const databaseIn = (directory: string) => join(directory, 'member', 'snap', 'db');
const segmentsIn = (directory: string) => listSegments(join(directory, 'member', 'wal'));
const readIfExists = (path: string): Buffer => (existsSync(path) ? readFileSync(path) : Buffer.alloc(0));

export function findTraces({ fixture, backup, damages }: Scenario, damaged: string): Traces {
  const original = readFileSync(databaseIn(fixture.dataDirectory));
  const database = readIfExists(databaseIn(damaged));
  const layout = readDatabaseLayout(original);
  const isLogSound = !damages.some((kind) => kind in logDamages);
  const hasWholeLog = isLogSound && fixture.logStartRevision === 0;
  const logStart = Number.parseInt(basename(segmentsIn(fixture.dataDirectory)[0] ?? '').slice(17), 16);
  const backupIndex = backup === undefined ? -1 : readDatabaseLayout(readFileSync(backup)).index;
  const index = readIndex(database, original, layout);
  const hasSoundDatabase =
    damages.includes('newest meta page') ||
    database.equals(original) ||
    (damages.includes('stale database') && index + 1 >= logStart);
  const isSame = (from: number, to: number) =>
    database.subarray(from, to).equals(original.subarray(from, to));
  // A record's revision is repeated in its value. Its place within that revision is not.
  const changed = layout.records.filter(
    ({ bucket, key, start, end }) =>
      isSame(start - key.length, bucket === 'key' ? start - key.length + 9 : start) &&
      !isSame(start - key.length, end),
  );
  const revisions = changed
    .filter(({ bucket }) => bucket === 'key')
    .map(({ key }) => Number(key.readBigUInt64BE()));
  const snapshotIndexes = readdirSync(join(damaged, 'member', 'snap'))
    .filter((name) => name.endsWith('.snap'))
    .map((name) => Number.parseInt(name.slice(17), 16));
  return {
    hasSoundBase: hasWholeLog || (isLogSound && (hasSoundDatabase || backupIndex + 1 >= logStart)),
    isAllLost: database.length === 0 && segmentsIn(damaged).length === 0 && backup === undefined,
    rolledBackTo: isLogSound
      ? undefined
      : findRollback(fixture, damaged, Math.max(index, backupIndex, ...snapshotIndexes)),
    changedRevisions: new Set(revisions.filter((main) => !isLogSound || main <= fixture.logStartRevision)),
    hasChangedAccount: !hasWholeLog && changed.some(({ bucket }) => /^(auth|lease)/u.test(bucket)),
  };
}

/** Returns the `consistent_index` that a damaged database still shows, or 0. */
function readIndex(database: Buffer, original: Buffer, { newestMeta, pages, index }: DatabaseLayout): number {
  const isIntact = (id: number) =>
    database
      .subarray(id * pageBytes, (id + 1) * pageBytes)
      .equals(original.subarray(id * pageBytes, (id + 1) * pageBytes));
  // The bucket `meta` is small, and lies within the root page.
  if ([newestMeta, ...pages.slice(0, 1)].every(isIntact)) {
    return index;
  }
  try {
    return readDatabaseLayout(database).index;
  } catch {
    return 0;
  }
}

function findRollback(fixture: Scenario['fixture'], damaged: string, knownIndex: number): number | undefined {
  const originals = segmentsIn(fixture.dataDirectory).map((path) => ({
    bytes: readFileSync(path),
    left: readIfExists(join(damaged, 'member', 'wal', basename(path))),
  }));
  const newest = originals.pop();
  if (
    newest === undefined ||
    segmentsIn(damaged).length === 0 ||
    originals.some(({ bytes, left }) => !left.equals(bytes))
  ) {
    return undefined;
  }
  const { bytes, left } = newest;
  const records = readLogRecords(bytes);
  const cut = bytes.subarray(0, records.at(-1)?.end).findIndex((byte, at) => byte !== (left[at] ?? 0));
  const kept = [
    ...originals.flatMap((segment) => readLogRecords(segment.bytes)),
    ...records.filter(({ end }) => end <= cut),
  ];
  const lastIndex = kept.findLast(({ index }) => index !== undefined)?.index ?? 0;
  // A power cut keeps any sectors of the last write. That write has entries, and a hard state only at its end.
  const isLikeLastWrite =
    left.subarray(cut, cut - (cut % sectorBytes) + sectorBytes).every((byte) => byte === 0) &&
    !records.some(
      ({ start, end, index }) =>
        start > cut && index === undefined && left.subarray(start, end).equals(bytes.subarray(start, end)),
    );
  if (cut < 0 || !isLikeLastWrite || knownIndex > lastIndex) {
    return undefined;
  }
  const whole = bytes.subarray(0, records.findLast(({ end }) => end <= cut)?.end ?? 0);
  // Only the values of Kubernetes objects are long enough to be unique.
  const put = fixture.history.findLast(
    ({ kv: { value = '' } }) => value.length > 100 && whole.includes(Buffer.from(value, 'base64')),
  );
  return Number(put?.kv.mod_revision ?? 1);
}
