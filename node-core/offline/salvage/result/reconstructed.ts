/** Builds a state from damaged parts. It has the best version of each key, and no history. */

import { emptyBytes } from '../../../../proto/wire.js';
import type { BucketName } from '../../../formats/schema/buckets.js';
import { fromBytes, toBytes } from '../../../formats/schema/byte-string.js';
import { encodeLease, leaseKey } from '../../../formats/schema/lease-record.js';
import { encodeCompactRevision, metaKeys } from '../../../formats/schema/meta.js';
import { encodeRevisionKey } from '../../../formats/schema/revision-key.js';
import { KeyRecord } from '../../../storage/mvcc/key-record.js';
import { encodeKeyValue } from '../../../storage/mvcc/key-value-encoding.js';
import type { KeyState, SalvageSource } from '../../open/salvage.js';
import { copyBuckets } from '../backend.js';
import { column } from '../database/change-rows.js';
import type { Bucket } from '../database/small-buckets.js';
import { readStoredState, revisionOf, type StoredState } from '../database/stored-state.js';
import { exists, type KeyVersion, readValue } from '../reconstruction/key-version.js';
import { Reconstruction } from '../reconstruction/reconstruct.js';
import { carryOverAccess } from './access.js';
import { packIndex } from './key-index.js';
import { Proof } from './proof.js';
import { Remnants } from './remnants.js';
import type { Building, Result } from './result.js';
import { Tally } from './tally.js';

/** Each round sets aside the leaves that the previous round found outdated. */
const roundsMax = 4;
/** For a lease whose record is lost. That is long enough for its owner to come back. */
const assumedTtlSeconds = 3_600;
const clusterBuckets: readonly BucketName[] = ['cluster', 'members', 'members_removed', 'meta'];

export function buildReconstructed(building: Building): Result {
  const { examination, backend, isEndLost } = building;
  const { names } = examination.evidence;
  const { reconstruction, wrongRows, isContradicted } = reconstruct(building);
  reconstruction.finish(isEndLost || isContradicted);
  const remnants = new Remnants(reconstruction, names);
  const sources = collectRemnants(building, reconstruction.state, remnants, wrongRows);
  const { tally, served, revisions, doubtfulDeletions } = sortKeys(building, reconstruction, remnants);
  const { leases, subs } = appendKeys(building, served, remnants);
  copyBuckets(
    new Map([...reconstruction.state.buckets].filter(([name]) => clusterBuckets.includes(name))),
    backend,
  );
  const revision = findHighestRevision(building, reconstruction, revisions) + 1;
  markCompacted(building, revision);
  const access = carryOverAccess(reconstruction, examination.evidence, backend);
  const doubts = [
    ...describeHoles(reconstruction),
    ...(doubtfulDeletions > 0 && !isEndLost
      ? [
          `The files suggest that ${plural(doubtfulDeletions, 'more key')} no longer existed, but do not prove it.`,
        ]
      : []),
    ...carryOverLeases(building, reconstruction, leases),
    ...access.doubts,
  ];
  const { state } = reconstruction;
  const last = examination.evidence.log?.entries;
  const { index, term } =
    last !== undefined && last.lastIndex > state.index ? last.at(last.length - 1) : state;
  backend.setConsistent({ index, term });
  const packed = packIndex(
    names,
    (key) => {
      const sub = subs[key] ?? -1;
      if (sub < 0) {
        return key === 0 ? { record: new KeyRecord(revision, 0, 0, 1), lease: 0 } : undefined;
      }
      const { modRevision, createRevision, version, lease } = remnants.find(key);
      return {
        record: new KeyRecord(modRevision, sub, Math.min(createRevision, modRevision), version),
        lease,
      };
    },
    examination.evidence.progress.begin(),
  );
  return { state: building.openStores(packed), tally, sources, ...access, doubts };
}

/** Counts the keys by their state, and lists the keys to serve by ascending revision. */
function sortKeys(
  { examination, choice, includesGuesses }: Building,
  { ledger }: Reconstruction,
  remnants: Remnants,
) {
  const { keys } = examination.evidence.names;
  const tally = new Tally();
  const proof = new Proof(choice.base, examination.evidence);
  const onProgress = examination.evidence.progress.begin();
  const served = new Uint32Array(keys.count);
  let count = 0;
  let doubtfulDeletions = 0;
  const revisions = new Float64Array(keys.count);
  for (let key = 1; key < revisions.length; key += 1) {
    onProgress(key / revisions.length);
    const version = remnants.find(key);
    if (!exists(version)) {
      doubtfulDeletions += Number(!version.isCertain && ledger.mayHaveWritten(key));
      continue;
    }
    const isGuess = remnants.isGuess(key);
    tally.add(keys.at(key), isGuess ? 'guessed' : judge(key, version, proof));
    revisions[key] = version.modRevision;
    if (version.value !== undefined && (!isGuess || includesGuesses)) {
      served[count] = key;
      count += 1;
    }
  }
  served.subarray(0, count).sort((one, other) => (revisions[one] ?? 0) - (revisions[other] ?? 0));
  return { tally, served: served.subarray(0, count), revisions, doubtfulDeletions };
}

function judge(key: number, version: KeyVersion, proof: Proof): KeyState {
  if (version.value === undefined) {
    return 'lost';
  }
  if (!version.isCertain) {
    return 'stale';
  }
  const isCovered = version.row === undefined ? proof.coversLogged(key) : proof.coversStored(key, version);
  return isCovered ? 'proven' : 'unverified';
}

const plural = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

function reconstruct({ examination, choice: { base, others } }: Building) {
  const { pages } = base;
  const audit = base === examination.bases[0] ? examination.audit : undefined;
  const isDamaged = base.state.damage.length > 0 || audit?.isContradicted === true;
  const doubtsEnd =
    isDamaged && ((audit?.anchors ?? 0) > 0 || findNewestPut(base.state) > revisionOf(base.state));
  let doubtedRows = audit?.doubtedRows ?? [];
  let wrongRows = audit?.wrongRows ?? [];
  for (let round = 1; ; round += 1) {
    const read =
      pages === undefined || doubtedRows.length === 0
        ? base.state
        : readStoredState(pages.census, pages.rootPage, doubtedRows);
    const state = addBuckets(
      doubtsEnd ? doubtEnd(read) : read,
      others.map((other) => other.state),
    );
    const reconstruction = new Reconstruction(state, examination.evidence);
    const found = reconstruction.audit();
    const isContradicted = found.doubtedRows.length > 0;
    if (!isContradicted || round === roundsMax) {
      return { reconstruction, wrongRows, isContradicted };
    }
    doubtedRows = [...doubtedRows, ...found.doubtedRows];
    wrongRows = [...wrongRows, ...found.wrongRows];
  }
}

/** Only a put states its revision twice, so that damage shows. */
function findNewestPut({ rows }: Pick<StoredState, 'rows'>): number {
  let newest = 0;
  for (let row = 0; row < rows.length; row += 1) {
    newest = Math.max(newest, rows.get(row, column.version) > 0 ? rows.get(row, column.main) : 0);
  }
  return newest;
}

/** The last leaf changes most often. In a damaged file it may be an older version, and only the WAL would show that. */
function doubtEnd(state: StoredState): StoredState {
  const { changes, rows, holes } = state;
  // No parent vouches for the root. An older page in its place hides most of the tree, on both sides.
  const start = 2 * changes.length < rows.length && holes.every((hole) => hole === changes.length) ? [0] : [];
  return { ...state, holes: [...new Set([...start, ...holes, changes.length])] };
}

/** Adds to each damaged bucket the entries that another state has. It still counts as damaged. */
function addBuckets(state: StoredState, others: readonly StoredState[]): StoredState {
  const fill = (name: BucketName, { entries }: Bucket): Bucket => {
    const spare = others
      .find((other) => other.index > 0 && other.buckets.get(name)?.isWhole)
      ?.buckets.get(name);
    const all = [...(spare?.entries ?? []), ...entries].map(
      (entry) => [fromBytes(entry.key), entry] as const,
    );
    return { entries: [...new Map(all).values()], isWhole: false };
  };
  const buckets = [...state.buckets].map(
    ([name, bucket]) => [name, bucket.isWhole ? bucket : fill(name, bucket)] as const,
  );
  return { ...state, buckets: new Map(buckets) };
}

function collectRemnants(
  { examination: { census }, choice }: Building,
  state: StoredState,
  remnants: Remnants,
  wrongRows: readonly number[],
): SalvageSource[] {
  // The rows of the member's database that must not be offered: the rows in use, and the wrong rows.
  const isTaken = new Uint8Array(census?.rows.length ?? 0);
  for (const row of state.rows === census?.rows ? state.changes : []) {
    isTaken[row] = 1;
  }
  for (const row of wrongRows) {
    isTaken[row] = 1;
  }
  const sources: SalvageSource[] = [];
  for (const { state: source, kind, path } of [{ ...choice.base, state }, ...choice.others]) {
    const isFree = (row: number) => source.rows !== census?.rows || isTaken[row] === 0;
    const inLeaves = source.doubtedLeaves.flatMap(({ first, end }) =>
      Array.from({ length: end - first }, (_, at) => first + at),
    );
    const inTree = source === state ? [] : source.changes.filter(isFree);
    const count = remnants.offer(source, [...inTree, ...inLeaves.filter(isFree)], true);
    if (count > 0 && source !== state) {
      sources.push({ kind, path, detail: `older values of ${plural(count, 'key')}` });
    }
  }
  const unreachable = new Uint32Array(isTaken.length)
    .map((_, row) => row)
    .filter((row) => isTaken[row] === 0);
  const count = census === undefined ? 0 : remnants.offer(census, unreachable, false);
  if (census !== undefined && count > 0) {
    sources.push({
      kind: 'pages',
      path: census.file.path,
      detail: `${plural(count, 'key')} in unreachable pages`,
    });
  }
  return sources;
}

/** @param keys by ascending revision @returns their leases, and by key the sub-revision that it got, or −1 */
function appendKeys({ examination, backend }: Building, keys: Uint32Array, remnants: Remnants) {
  const { names } = examination.evidence;
  const leases = new Set<bigint>();
  const subs = new Int32Array(names.keys.count).fill(-1);
  let revision = { main: 0, sub: 0, tombstone: false };
  for (const key of keys) {
    const found = remnants.find(key);
    const { modRevision, version, row, value } = found;
    const createRevision = Math.min(found.createRevision, modRevision);
    const lease = names.leases.at(found.lease);
    revision = {
      main: modRevision,
      sub: modRevision === revision.main ? revision.sub + 1 : 0,
      tombstone: false,
    };
    if (row !== undefined && value !== undefined) {
      backend.append(revision, value);
    } else {
      const fields = { key: toBytes(names.keys.at(key)), createRevision, modRevision, version, lease };
      backend.put(
        'key',
        encodeRevisionKey(revision.main, revision.sub, false),
        encodeKeyValue({ ...fields, value: readValue(found) }),
      );
    }
    subs[key] = revision.sub;
    leases.add(lease);
  }
  leases.delete(0n);
  return { leases, subs };
}

/** Clients may have seen any revision that a file shows, even in an unreachable page. */
function findHighestRevision(
  { examination: { census }, choice }: Building,
  { interpreter }: Reconstruction,
  revisions: Float64Array,
): number {
  const others = choice.others.map(({ state }) => revisionOf(state));
  const highest = Math.max(interpreter.revision, census === undefined ? 0 : findNewestPut(census), ...others);
  return revisions.reduce((most, revision) => Math.max(most, revision), highest);
}

/**
 * Watchers must list the keys again, because the history is gone. An empty change sets the revision, as in a
 * restore.
 */
function markCompacted({ backend }: Building, revision: number): void {
  backend.put('meta', metaKeys.scheduledCompaction, encodeCompactRevision(revision - 1));
  backend.put('meta', metaKeys.finishedCompaction, encodeCompactRevision(revision - 1));
  backend.put('key', encodeRevisionKey(revision, 0, false), emptyBytes);
}

function describeHoles({ ledger, skippedEntries }: Reconstruction): string[] {
  return [
    ...(ledger.hasUnknownKeys
      ? ['More keys may be lost: no other file names those that only the damaged pages had.']
      : []),
    ...(skippedEntries > 0
      ? [
          `The WAL lacks ${plural(skippedEntries, 'entry', 'entries')}, which may have changed any key, lease or user.`,
        ]
      : []),
  ];
}

/** @returns doubts */
function carryOverLeases(
  { backend }: Building,
  { leases, state }: Reconstruction,
  used: ReadonlySet<bigint>,
): string[] {
  const known = leases.list();
  const ids = new Set(known.map(({ id }) => id));
  const assumed = [...used]
    .filter((id) => !ids.has(id))
    .map((id) => ({ id, ttlSeconds: assumedTtlSeconds, remainingTtlSeconds: 0 }));
  for (const record of [...known, ...assumed]) {
    backend.put('lease', leaseKey(record.id), encodeLease(record));
  }
  return [
    ...(state.buckets.get('lease')?.isWhole === true
      ? []
      : ['Leases were on damaged pages, so some may be missing.']),
    ...(assumed.length > 0
      ? [`The TTL of ${plural(assumed.length, 'lease')} with keys is lost, and is now an hour.`]
      : []),
  ];
}
