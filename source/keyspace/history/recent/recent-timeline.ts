import { sumOf } from '../../../base/collections.js';
import { hourMs } from '../../../base/text/quantities.js';
import { readNewestRevision } from '../find-moment.js';
import { NoLogError } from '../log/past.js';
import { ChangeReader, type ChangeSource } from '../timeline/change-reader.js';
import { readTimeline, type TimelinePorts } from '../timeline/read-timeline.js';
import type { Timeline } from '../timeline/timeline.js';
import type { Activity } from './activity/activity.js';
import { readActivity } from './activity/read-activity.js';
import { type RecentPorts, RecentSource } from './recent-source.js';

export interface RecentTimeline extends Timeline {
  /** Undefined in a part, because it is read last. */
  readonly activity?: Activity;
}

interface Ports extends Pick<TimelinePorts, 'reads' | 'isFile' | 'onPart'> {
  /** Awaited after each page, with the number of its changes. */
  readonly pace?: (changes: number) => Promise<void>;
}

/** About 50 minutes of a cluster with 100 nodes. */
const changesMax = 40_000;
/** The first block shows how many changes a revision has. */
const leastRevisions = 100;

/**
 * Reads the hour before `endMs`, or its newest part on a busy cluster.
 * @throws EtcdError, NoLogError
 */
export async function readRecentTimeline(
  recent: RecentSource,
  endMs: number,
  ports: Ports,
): Promise<RecentTimeline> {
  let floor = recent.newest - changesMax;
  let changeCount = 0;
  const source: ChangeSource = {
    async reach(revision) {
      const reach = await recent.reach(Math.max(revision, floor));
      floor = reach.isAtLimit ? Math.max(floor, reach.oldestRevision) : floor;
      return { ...reach, oldestRevision: Math.max(reach.oldestRevision, floor) };
    },
    async changes(request) {
      const page = await recent.changes(request);
      const added = request.values === 'none' ? sumOf(page.revisions, ({ changes }) => changes.length) : 0;
      changeCount += added;
      await ports.pace?.(added);
      // A transaction changes many keys. The block that is being read is the last one then.
      floor = changeCount > changesMax ? Math.max(floor, request.toRevision) : floor;
      return page;
    },
    marks: (revision) => recent.marks(revision),
  };
  const limitBlock = (readRevisions: number): number =>
    leastRevisions +
    Math.max(0, Math.floor((readRevisions * (changesMax - changeCount)) / Math.max(1, changeCount)));
  const reach = await recent.reach(recent.newest);
  const timeline = await readTimeline(
    { kind: 'time', atMs: endMs - hourMs },
    {
      ...recent.ports,
      ...ports,
      apiServerName: undefined,
      opened: { source, origin: recent.origin, reach },
      // A caller that takes parts stops the read in time, and needs a first part of some minutes.
      ...(ports.onPart === undefined && { limitBlock }),
    },
  );
  const isAtLimit = timeline.isAtBeginning && timeline.fromRevision <= floor + 1;
  // The names of the API servers may be in revisions that were not read.
  const read = {
    ...timeline,
    isAtBeginning: timeline.isAtBeginning && !isAtLimit,
    isAtLimit,
    marks: timeline.marks.filter(({ kind }) => kind !== 'bypass'),
    writers: undefined,
  };
  ports.onPart?.(read);
  const { client, openKeyring, signal } = recent.ports;
  const reader = new ChangeReader(recent, { signal }, openKeyring && (() => openKeyring(client)));
  const pace = (revisions: number) => Promise.all([ports.pace?.(revisions), ports.reads.pause?.()]);
  return { ...read, activity: await readActivity(read, { reader, pace }) };
}

/**
 * Reads the last hour from this host's WAL, and replays no watch. If the signal ends first, it returns the newest part.
 * Undefined without a WAL, and if no part was read in time.
 * @throws EtcdError, NoLogError
 */
export async function readWalTimeline(
  ports: Omit<RecentPorts, 'isWalOnly' | 'spans'> & Omit<Ports, 'onPart'>,
): Promise<RecentTimeline | undefined> {
  const { reads, isFile, signal } = ports;
  let part: Timeline | undefined;
  const onPart = (timeline: Timeline): void => {
    part = timeline;
  };
  try {
    const newest = await readNewestRevision(ports);
    return await RecentSource.use(newest, { ...ports, isWalOnly: true }, async (source) => {
      const { origin } = source;
      if (origin.kind === 'log') {
        return readRecentTimeline(source, reads.nowMs(), { reads, isFile, onPart });
      }
      if (source.isWalSkipped) {
        throw new NoLogError(origin.reason);
      }
      return undefined;
    });
  } catch (error) {
    if (signal.aborted) {
      return part;
    }
    throw error;
  }
}
