/** Finds the revision that was the newest at a past time. etcd stores no times, so it reads other clocks. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { calendarDay, clockTime, formatNumber } from '../../base/text/quantities.js';
import { unixTimeMs } from '../../base/text/unix-time.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { findProbeKey } from '../../etcd/client/probe-key.js';
import { ignoreDenied, isCompacted } from '../../etcd/client/read-failure.js';
import { usualRoots } from '../../kubernetes/codec/resources.js';
import { findRegistry } from '../search/find-registry.js';
import type { ListingPorts } from '../tree/listing.js';
import { formatDayAndTime } from './describe-candidates.js';
import { findInLog } from './log/find-in-log.js';
import { openLogTicks } from './log/log-clock.js';
import { NoLogError, type Past } from './log/past.js';
import { BeyondReachError } from './log/past-errors.js';
import type { Candidates, Moment, MomentTime } from './moment.js';
import {
  explainEncryptedLeases,
  findLeaseClock,
  isSameSecond,
  readEventSamples,
  readLeaseTick,
} from './moment-clocks.js';
import type { RequestedMoment } from './parse-moment.js';
import {
  addSample,
  findBracket,
  narrowBracket,
  type RevisionClock,
  type RevisionSample,
  timeOfRevision,
} from './revision-clock.js';

/** The client and the options that a search for a moment needs. */
export interface MomentPorts {
  readonly client: Pick<EtcdClient, 'kv'>;
  /** The WAL from which `client` continues past the compaction. Without it the search ends there. */
  readonly past?: Past | undefined;
  /** Times of revisions that were seen while this program ran. */
  readonly clock: RevisionClock;
  readonly nowMs: number;
  /** The oldest revision that etcd had at an earlier check. It saves the search for it, if it still holds. */
  readonly knownOldest?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The prefixes under which a Kubernetes registry may be. Defaults to the usual roots. */
  readonly registryRoots?: readonly ByteString[];
  /**
   * Allows a search of all keys for the registry, when a time is wanted and no registry is at these prefixes.
   * Without it there is no such search.
   */
  readonly reads?: ListingPorts;
}

type MomentResult =
  | { readonly kind: 'moment'; readonly moment: Moment }
  | { readonly kind: 'candidates'; readonly candidates: Candidates }
  /** `reason` is a whole sentence. `isCompacted` is true when the history does not reach back that far. */
  | {
      readonly kind: 'refused';
      readonly reason: string;
      readonly isCompacted: boolean;
      /** The WAL's oldest revision, if no known time in the WAL is that early. */
      readonly oldestLogged?: number;
      /** The oldest revision that etcd has, if nothing dates the time. The caller says how to find a revision. */
      readonly oldestUndated?: number;
    };

/** `newest` is the newest revision at the time of the search. */
export type FoundMoment = MomentResult & { readonly newest: number };

/** `MomentPorts` with a key that this user may read. */
type SearchPorts = MomentPorts & { readonly probeKey: Uint8Array };

type PastRequest = Exclude<RequestedMoment, { kind: 'now' }>;

const refuseMoment = (reason: string, isCompacted = false): MomentResult => ({
  kind: 'refused',
  reason,
  isCompacted,
});

const refuseUndated = (reason: string, { oldest }: Search): MomentResult => ({
  kind: 'refused',
  reason,
  isCompacted: false,
  oldestUndated: oldest,
});

/** A sample that is at most this much older than a time stands for that time. */
const closeMs = 10_000;
/** The same for the renewal of a Lease. A Lease that is silent for longer is no clock. */
const leaseSilenceMs = 60_000;

/**
 * Finds the revision of a past moment, and makes sure that it can be read. A time is looked up in the samples
 * first, then in Kubernetes' Leases and Events, then in the WAL. Without the WAL that takes at most about
 * sixty reads of a single key, a few reads of a hundred keys, and a count of all keys if the registry has to
 * be found. Rejects as the client does.
 *
 * With a clock, the result is the last revision that is proven to be earlier than the time. Without a clock, it is
 * only the `candidates`.
 */
export async function findMoment(wanted: PastRequest, ports: MomentPorts): Promise<FoundMoment> {
  const { key, revision: newest } = await findProbeKey(ports.client, ports.signal);
  return { ...(await findRequested(wanted, newest, { ...ports, probeKey: key })), newest };
}

async function findRequested(wanted: PastRequest, newest: number, ports: SearchPorts): Promise<MomentResult> {
  if (wanted.kind === 'time') {
    return findAtTime(wanted.atMs, newest, ports);
  }
  const revision = wanted.kind === 'revision' ? wanted.revision : newest - wanted.revisions;
  if (revision > newest) {
    return refuseMoment(futureReason(revision, newest));
  }
  return findAtRevision(Math.max(1, revision), newest, ports);
}

const rootsOf = ({ registryRoots = usualRoots }: MomentPorts): readonly ByteString[] => registryRoots;

export async function readNewestRevision(ports: Pick<MomentPorts, 'client' | 'signal'>): Promise<number> {
  return (await findProbeKey(ports.client, ports.signal)).revision;
}

/** Explains why a revision does not exist yet. A number far above all revisions is most often a Unix time. */
function futureReason(revision: number, newest: number): string {
  const wallMs = unixTimeMs(revision);
  if (wallMs === undefined) {
    return `Revision ${formatNumber(revision)} does not exist yet; the newest is ${formatNumber(newest)}.`;
  }
  const seconds = Math.floor(wallMs / 1_000);
  return `${revision} is the Unix time of ${calendarDay(wallMs)} ${clockTime(wallMs)}, not a revision (the newest is ${formatNumber(newest)}); for that time write @${seconds}.`;
}

async function findAtRevision(revision: number, newest: number, ports: SearchPorts): Promise<MomentResult> {
  try {
    const request = { key: ports.probeKey, revision, countOnly: true, serializable: true };
    await ports.client.kv.range(request, { signal: ports.signal, isProbe: true });
  } catch (error) {
    if (!isCompacted(error)) {
      throw error;
    }
    const oldest = await findOldestStored(newest, ports);
    const reason = error instanceof BeyondReachError ? ` ${error.reason}` : '';
    const what = ports.past?.reach === undefined ? 'can be read' : 'etcd has';
    return refuseMoment(
      `Revision ${formatNumber(revision)} is compacted; the oldest that ${what} is ${formatNumber(oldest)}.${reason}`,
      true,
    );
  }
  const time = timeOfRevision(ports.clock, revision) ?? (await findTimeByLease(revision, ports));
  return { kind: 'moment', moment: { revision, time } };
}

const findOldestStored = (
  newest: number,
  { client, past, signal, knownOldest }: MomentPorts,
): Promise<number> => findOldestReadableRevision(past?.storedClient ?? client, newest, signal, knownOldest);

/** A Lease is renewed every two to ten seconds. */
const leaseIntervalMs = 10_000;

async function findTimeByLease(revision: number, ports: MomentPorts): Promise<MomentTime | undefined> {
  const options = { signal: ports.signal };
  const lease = await findLeaseClock(ports.client, rootsOf(ports), options);
  const tick = lease === undefined ? undefined : await readLeaseTick(ports.client, lease, revision, options);
  return tick === undefined ? undefined : { atMs: tick.atMs, doubtMs: leaseIntervalMs };
}

async function findLeaseAnywhere(ports: MomentPorts): Promise<ByteString | undefined> {
  const roots = rootsOf(ports);
  const lease = await findLeaseClock(ports.client, roots, { signal: ports.signal });
  if (lease !== undefined || ports.reads === undefined) {
    return lease;
  }
  // A user who may not read all keys still gets times from the other sources.
  const root = await findRegistry(undefined, ports.reads, ports.signal).catch(ignoreDenied);
  if (root === undefined || roots.includes(root)) {
    return undefined;
  }
  return findLeaseClock(ports.client, [root], { signal: ports.signal });
}

async function findAtTime(atMs: number, newest: number, ports: SearchPorts): Promise<MomentResult> {
  const now: RevisionSample = { revision: newest, atMs: ports.nowMs };
  const { before, after = now } = findBracket(addSample(ports.clock, now), atMs);
  const seen = { before, after, atMs };
  if (before !== undefined && (after.atMs - before.atMs <= closeMs || before.revision === after.revision)) {
    return findBetween({ before, after }, seen, closeMs, ports);
  }
  const search = { ...seen, oldest: before?.revision ?? (await findOldestStored(newest, ports)) };
  const lease = await findLeaseAnywhere(ports);
  const found = await (lease === undefined ? findByEvents(search, ports) : findByLease(lease, search, ports));
  const isNarrowest = found.kind === 'moment' || (found.kind === 'candidates' && lease !== undefined);
  if (isNarrowest || ports.past === undefined || before !== undefined) {
    return found;
  }
  try {
    const logged = await findByLog(ports.past, lease, search, ports);
    return logged.kind === 'refused' && found.kind === 'candidates' ? found : logged;
  } catch (error) {
    if (!(error instanceof NoLogError)) {
      throw error;
    }
    return found.kind === 'refused' && search.oldest > 1
      ? { ...found, reason: `${found.reason} ${error.message}` }
      : found;
  }
}

/** The wanted time, between the samples that were observed. Revisions before `oldest` cannot be read from etcd. */
interface Search {
  readonly atMs: number;
  readonly before: RevisionSample | undefined;
  readonly after: RevisionSample;
  readonly oldest: number;
}

async function findByLog(
  past: Past,
  lease: ByteString | undefined,
  search: Search,
  ports: SearchPorts,
): Promise<MomentResult> {
  const { atMs, after } = search;
  const { client, signal } = ports;
  const ticks = await openLogTicks({ client, past, roots: rootsOf(ports), lease, wantedMs: atMs, signal });
  const found = await findInLog(atMs, after, { past, ticks }, signal);
  if (found.kind === 'between') {
    return findBetween(found, search, lease === undefined ? closeMs : leaseSilenceMs, ports);
  }
  const { first, oldestRevision } = found;
  const next = oldestRevision > 1 ? 'add a backup with --backups, or read one with --file' : 'or a revision';
  return {
    kind: 'refused',
    reason: `The history does not reach ${formatDayAndTime(atMs)}: the write-ahead log proves nothing before rev ${formatNumber(oldestRevision)}, and its first known time is ${formatDayAndTime(first.atMs)} (rev ${formatNumber(first.revision)}). Specify a later time, ${next}.`,
    isCompacted: oldestRevision > 1,
    oldestLogged: oldestRevision,
    ...(oldestRevision <= 1 && { oldestUndated: oldestRevision }),
  };
}

async function findByLease(lease: string, search: Search, ports: SearchPorts): Promise<MomentResult> {
  const { atMs, before, after, oldest } = search;
  const tickAt = (revision: number) => readLeaseTick(ports.client, lease, revision, { signal: ports.signal });
  const last = await tickAt(after.revision);
  if (last !== undefined && last.atMs <= atMs && last.revision >= oldest) {
    return findBetween({ before: last, after }, search, leaseSilenceMs, ports);
  }
  const start = before ?? (await tickAt(oldest));
  if (start !== undefined && start.atMs > atMs) {
    return refuseMoment(tooOldReason(atMs, { ...start, revision: oldest }), true);
  }
  // The Lease may be younger than the oldest revision. The search then starts there and finds the first
  // renewal.
  const from = { revision: oldest, atMs: start?.atMs ?? Number.NEGATIVE_INFINITY };
  const found = await narrowBracket({ before: from, after }, atMs, tickAt);
  if (found.before === from && start === undefined) {
    return refuseUndated(unknownTimeReason(atMs, found.after), search);
  }
  // A renewal from before the compaction does not prove that the oldest revision is earlier than the time.
  return found.before === from && start !== undefined && start.revision < oldest
    ? refuseMoment(tooOldReason(atMs, found.after), true)
    : findBetween(found, search, leaseSilenceMs, ports);
}

async function findByEvents(search: Search, ports: SearchPorts): Promise<MomentResult> {
  const { atMs, before, after, oldest } = search;
  const samples = (await readEventSamples(ports.client, rootsOf(ports), { signal: ports.signal })).filter(
    (sample) => sample.revision >= oldest && sample.revision < after.revision && !isSameSecond(sample, atMs),
  );
  const upper = samples.find((sample) => sample.atMs > atMs) ?? after;
  const lower =
    samples.findLast((sample) => sample.atMs <= atMs && sample.revision < upper.revision) ?? before;
  if (lower !== undefined) {
    return findBetween({ before: lower, after: upper }, search, closeMs, ports);
  }
  const encryption = await explainEncryptedLeases(ports.client, rootsOf(ports), { signal: ports.signal });
  return refuseUndated(
    encryption === undefined
      ? unknownTimeReason(atMs, upper)
      : `The revision at ${formatDayAndTime(atMs)} is not known: the Leases that show the time are ${encryption}.`,
    search,
  );
}

const tooOldReason = (atMs: number, oldest: RevisionSample): string =>
  `${formatDayAndTime(atMs)} is compacted: the oldest readable revision with a known time is rev ${formatNumber(oldest.revision)}, from about ${clockTime(oldest.atMs)}.`;

const unknownTimeReason = (atMs: number, first: RevisionSample): string =>
  `The revision at ${formatDayAndTime(atMs)} is not known: the first revision with a known time is rev ${formatNumber(first.revision)}, at ${clockTime(first.atMs)}.`;

/**
 * Checks that the revision can be read, because the samples may be older than a compaction.
 * @param silenceMs the most time that may pass from `before` to the wanted time, if `before` is to stand for it
 */
async function findBetween(
  { before, after }: { readonly before: RevisionSample; readonly after: RevisionSample },
  { atMs, after: seen }: Pick<Search, 'atMs' | 'after'>,
  silenceMs: number,
  ports: SearchPorts,
): Promise<MomentResult> {
  // A value is stored after the time that it names. Any other sample may have been the newest for long.
  const isWrittenLater = after !== seen && after.isMark !== true;
  const latestRevision = after.revision - (isWrittenLater ? 1 : 0);
  const isExact = latestRevision <= before.revision;
  const clock = [{ revision: before.revision, atMs: isExact ? atMs : before.atMs }];
  const found = await findAtRevision(before.revision, seen.revision, { ...ports, clock });
  const isClock = before.isMark !== true && atMs - before.atMs <= silenceMs;
  if (found.kind !== 'moment' || isExact || isClock) {
    return found;
  }
  const times = { atMs, beforeMs: before.atMs, afterMs: after.atMs };
  return { kind: 'candidates', candidates: { earliest: found.moment, latestRevision, ...times } };
}

/**
 * Reads the newest revision and its time, which is known if a Kubernetes keeps its Leases here. It takes a few small
 * reads. Rejects as the client does.
 */
export async function readNewestMoment(client: Pick<EtcdClient, 'kv'>, nowMs: number): Promise<Moment> {
  const found = await findMoment({ kind: 'back', revisions: 0 }, { client, clock: [], nowMs });
  return found.kind === 'moment' ? found.moment : { revision: found.newest, time: undefined };
}
