/**
 * Reads a timeline from a member's WAL, newest first. Without a WAL, it uses the history that the cluster
 * still has.
 */

import type { Reach, ReadOptions } from '../../../../node-core/offline/history/log-history.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { minuteMs } from '../../../base/text/quantities.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { ignoreDenied } from '../../../etcd/client/read-failure.js';
import { knownRoots, likelyRoots } from '../../../kubernetes/codec/resources.js';
import type { OpenKeyring } from '../../../kubernetes/encryption/keyring.js';
import { searchRegistry } from '../../search/find-registry.js';
import type { ListingPorts } from '../../tree/listing.js';
import type { OpenHistory } from '../log/open-history.js';
import { NoLogError, Past } from '../log/past.js';
import { isSameSecond } from '../moment-clocks.js';
import type { RequestedMoment } from '../parse-moment.js';
import type { ClockReadings, PlacedLogMark } from './build-clock.js';
import { ChangeReader, type ChangeSource } from './change-reader.js';
import { TimelineCollector } from './collector.js';
import { findRegistryPlace, isSystemLease } from './registry-places.js';
import { replayHistory } from './replayed-history.js';
import { addRescueMarks, type EarlierData } from './rescue-marks.js';
import { workloadResources } from './rollouts.js';
import { createStoredReads } from './stored-reads.js';
import type { Timeline, TimelineClock } from './timeline.js';

export type Since = Exclude<RequestedMoment, { kind: 'now' }>;

export interface TimelinePorts {
  /** Delivers values as they are stored. */
  readonly client: EtcdClient;
  readonly openHistory: OpenHistory | undefined;
  readonly reads: ListingPorts;
  readonly openKeyring: OpenKeyring | undefined;
  /** The `--etcd-prefix` of this host's API server, and the common name of its certificate for etcd. */
  readonly registryRoot: string | undefined;
  readonly apiServerName: string | undefined;
  readonly isFile: boolean;
  readonly earlierData?: readonly EarlierData[];
  readonly signal: AbortSignal;
  readonly onProgress?: ReadOptions['onProgress'];
  /** Gets the newest part, as it grows. */
  readonly onPart?: (timeline: Timeline) => void;
  /** A history that is open already, and replaces `openHistory` and the replay. */
  readonly opened?: OpenSource;
  /** Returns the most revisions that the next block may have. */
  readonly limitBlock?: (readRevisions: number) => number;
}

/** The first block is small, so that the last minutes are shown at once. */
const blockRevisions = { first: 2_000, most: 32_000 } as const;
/** About ten minutes of a cluster with 100 nodes. A preview takes no more than the WAL has read already. */
const previewRevisions = 8_000;
const partEveryMs = 400;
/** Every API server shows its name within this time, and an incident may have begun earlier. */
const marginMs = minuteMs;
const incidentMarginRevisions = 500;

/**
 * @param since undefined for all that can be read
 * @throws EtcdError, or ExpectedError if the WAL cannot be read
 */
export async function readTimeline(since: Since | undefined, ports: TimelinePorts): Promise<Timeline> {
  const { signal, onProgress, onPart, reads, limitBlock = () => Number.POSITIVE_INFINITY } = ports;
  const options = { signal, onProgress };
  const { source, createCollector, reach, origin, clusterId } = await prepare(ports);
  if (onPart !== undefined && origin.kind === 'log' && ports.opened === undefined) {
    const changes: ChangeSource['changes'] = (request) =>
      source.changes({ ...request, isPreview: true }, options);
    onPart(await readPreview(source, createCollector({ changes }), reach.oldestRevision, options));
  }
  if (since === undefined) {
    // One pass over the whole WAL costs less than several passes of growing size.
    await source.reach(0, options);
  }
  const collector = createCollector(source);
  const start = toStart(since, reach.newestRevision);
  let [size, shownMs]: [number, number] = [blockRevisions.first, Number.NEGATIVE_INFINITY];
  for (; ; size = Math.min(2 * size, blockRevisions.most)) {
    const allowed = limitBlock(reach.newestRevision + 1 - collector.fromRevision);
    const wanted = Math.max(1, collector.fromRevision - 1 - Math.min(size, allowed));
    const { oldestRevision, unplacedWrites } = await source.reach(wanted, options);
    const first = Math.max(wanted, oldestRevision) + 1;
    const times = await collector.readBack(Math.min(first, collector.fromRevision));
    const marks = await source.marks(collector.fromRevision - 1, options);
    const isAtBeginning = oldestRevision > wanted || wanted === 1;
    if (isAtBeginning || isBefore(start, collector.fromRevision, times, marks)) {
      const clock = collector.buildClock(marks);
      const fromRevision = Math.max(collector.fromRevision, findFirstRevision(start, clock));
      const view = { fromRevision, isAtBeginning: isAtBeginning && fromRevision === collector.fromRevision };
      const timeline = collector.buildTimeline(clock, marks, { ...view, isFinal: true });
      if (view.isAtBeginning) {
        return { ...addRescueMarks(timeline, clusterId, ports.earlierData ?? []), unplacedWrites };
      }
      if (isAtBeginning || !mayCutIncident(timeline, collector.fromRevision)) {
        return timeline;
      }
    }
    if (onPart !== undefined && reads.nowMs() - shownMs >= partEveryMs) {
      const view = { fromRevision: collector.fromRevision, isAtBeginning, isFinal: false };
      onPart(collector.buildTimeline(collector.buildClock(marks), marks, view));
      shownMs = reads.nowMs();
    }
    await reads.pause?.();
  }
}

/** An incident is named by its first revision, so its beginning must be read. */
const mayCutIncident = ({ marks }: Timeline, readFrom: number): boolean =>
  marks.some(
    ({ incident }) => incident !== undefined && incident.fromRevision < readFrom + incidentMarginRevisions,
  );

/** The gaps of the newest block may need all of the WAL. Until then the block is shown with them. */
async function readPreview(
  source: ChangeSource,
  collector: TimelineCollector,
  oldestRevision: number,
  options: ReadOptions,
): Promise<Timeline> {
  await collector.readBack(Math.max(collector.fromRevision - previewRevisions, oldestRevision + 1));
  const { fromRevision } = collector;
  const marks = await source.marks(fromRevision, options);
  return collector.buildTimeline(collector.buildClock(marks), marks, {
    fromRevision,
    isAtBeginning: false,
    isFinal: false,
  });
}

type Start = { readonly revision: number } | { readonly atMs: number };

function toStart(since: Since | undefined, newestRevision: number): Start {
  if (since?.kind === 'time') {
    return { atMs: since.atMs };
  }
  const revision = since?.kind === 'back' ? newestRevision - since.revisions + 1 : (since?.revision ?? 0);
  return { revision: Math.min(revision, newestRevision + 1) };
}

/** True if the block that begins at `revision` reaches well before the start. One wrong time does not decide it. */
function isBefore(
  start: Start,
  revision: number,
  times: ClockReadings,
  marks: readonly PlacedLogMark[],
): boolean {
  if ('revision' in start) {
    return revision + blockRevisions.first / 2 <= start.revision;
  }
  const isEarly = (atMs: number): boolean => atMs <= start.atMs - marginMs;
  const samples = times.renewals.length > 0 ? times.renewals : times.stamps;
  return samples.length > 2
    ? samples.slice(0, 3).every(({ atMs }) => isEarly(atMs))
    : marks.some((mark) => mark.kind === 'file-end' && isEarly(mark.modifiedMs));
}

/** Returns the first revision that may have been written after the start. */
function findFirstRevision(start: Start, { samples, ceilings }: TimelineClock): number {
  if ('revision' in start) {
    return start.revision;
  }
  const bounds = samples.length > 0 ? samples : ceilings;
  const before = bounds.findLast((bound) => bound.atMs < start.atMs && !isSameSecond(bound, start.atMs));
  return (before?.revision ?? 0) + 1;
}

async function prepare(ports: TimelinePorts) {
  const { client, reads, registryRoot, signal, onProgress, openKeyring } = ports;
  const [log, root, list] = await Promise.all([
    ports.opened ?? openLog(ports),
    searchRegistry(client, reads, { likelyRoot: registryRoot, signal }).catch(ignoreDenied),
    // The server of a file is named after the file.
    ports.isFile ? undefined : client.cluster.memberList({}, { signal }).catch(() => undefined),
  ]);
  const roots = [
    ...new Set([...(root === undefined ? [] : [root]), ...likelyRoots(registryRoot), ...knownRoots]),
  ];

  const { source, origin, reach } =
    log instanceof NoLogError ? await replaySource(client, roots, log.message, signal) : log;
  const { readLive, readStored } = createStoredReads(client, signal);
  const endMs = ports.isFile ? undefined : reads.nowMs();
  const createCollector = (changes: Pick<ChangeSource, 'changes'>) =>
    new TimelineCollector({
      reader: new ChangeReader(changes, { signal, onProgress }, openKeyring && (() => openKeyring(client))),
      roots,
      newestRevision: reach.newestRevision,
      readLive,
      readStored,
      origin,
      endMs,
      root,
      apiServerName: ports.apiServerName,
      // Without names, members are called by their ids.
      memberNames: new Map(list?.members.map(({ id, name }) => [id, name])),
    });
  return { source, createCollector, reach, origin, clusterId: list?.header?.clusterId };
}

export interface OpenSource {
  readonly source: ChangeSource;
  readonly origin: Timeline['origin'];
  readonly reach: Reach;
}

/** The history of the WAL is used directly. Its first call shows whether it can be read. */
function openLog(ports: TimelinePorts): Promise<OpenSource | NoLogError> {
  const { openHistory, client, signal, onProgress } = ports;
  return new Past(client, openHistory, {})
    .read(async (source): Promise<OpenSource> => {
      const reach = await source.reach(Number.MAX_SAFE_INTEGER, { signal, onProgress });
      return { source, origin: { kind: 'log' }, reach };
    }, signal)
    .catch((error: unknown) => (error instanceof NoLogError ? error : Promise.reject(error)));
}

async function replaySource(
  client: EtcdClient,
  roots: readonly ByteString[],
  reason: string,
  signal: AbortSignal,
): Promise<OpenSource> {
  const needsValue = (key: ByteString): boolean => {
    const place = findRegistryPlace(roots, key);
    return isSystemLease(place) || workloadResources.includes(place?.resource ?? '');
  };
  const { source, isCut } = await replayHistory(client, needsValue, signal);
  const reach = await source.reach(Number.MAX_SAFE_INTEGER, { signal });
  return { source, origin: { kind: 'cluster', reason, isCut }, reach };
}
