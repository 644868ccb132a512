import { formatList } from '../../../base/text/format-list.js';
import { formatCount, percent, shortDuration } from '../../../base/text/quantities.js';
import { message, setting, type Text } from '../../../messages/message.js';
import { shellCommand } from '../../../messages/typed-command.js';
import { adviseNearerLeader } from '../../../triage/advise.js';
import { diskGuidanceMs } from '../../../triage/evidence/load/disk-delay.js';
import { listSteps } from '../../../triage/result/finding.js';
import type { LoadFigures } from './load-figures.js';

/**
 * Interprets the results of a load test and the members' metrics. Limits and advice come from
 * etcd's documentation (FAQ, tuning, hardware).
 */

/** How fast a member was during the test. A figure is undefined when the member does not have it. */
export interface MemberSpeed {
  readonly name: string;
  /** The p99 of WAL fsyncs, in milliseconds. The same holds for the other times. */
  readonly logMs: number | undefined;
  /** The p99 of WAL fsyncs between the start of the member and the start of the test. */
  readonly logBeforeMs: number | undefined;
  readonly databaseMs: number | undefined;
  /** The slowest round trip to another member. */
  readonly roundTripMs: number | undefined;
  /** The CPU cores that etcd used, such as 1.8. */
  readonly processors: number | undefined;
  /** Changes of leader that the member saw during the test. */
  readonly elections: number;
  /** The response time before the test: mostly the round trip from here to the member. */
  readonly idleMs: number;
}

/** The time until a majority of the members had a write (the median), in milliseconds. */
export interface WritePath {
  /** The WAL fsync. */
  readonly logMs: number;
  /** The round trip from the leader to another member. */
  readonly roundTripMs: number;
  /** The other member that would have the shortest round trip as the leader. Undefined when that is not known. */
  readonly nearest: { readonly name: string; readonly roundTripMs: number } | undefined;
}

export interface LoadLimit {
  /** `way` is the network between this host and the members, and `none` means that nothing was at its limit. */
  readonly part: 'disk' | 'network' | 'way' | 'processors' | 'this-host' | 'none' | 'unknown';
  readonly text: string;
  /** Advice, most useful first. */
  readonly help: readonly Text[];
}

const { walFsync: logMaxMs, backendCommit: databaseMaxMs } = diskGuidanceMs;
/** Above this CPU utilization, a process has no time left for more writes. */
const busyMax = 0.8;
/** A part that takes less than this share of a write's time is not the bottleneck. */
const shareMin = 0.3;
/** Shorter round trips indicate a local network. */
const roundTripMinMs = 5;

export interface MeasuredLoad {
  readonly figures: LoadFigures;
  readonly members: readonly MemberSpeed[];
  /** Undefined when the leader shows no metrics. */
  readonly path: WritePath | undefined;
  /** True when the cluster was fast enough. */
  readonly isPassed: boolean;
}

/** Finds the bottleneck of the writes. */
export function findLimit(load: MeasuredLoad): LoadLimit {
  const { members } = load;
  const limit = findSlowestPart(load);
  const elections = Math.max(0, ...members.map((member) => member.elections));
  return elections === 0 ? limit : { ...limit, help: [...limit.help, adviseElections(elections)] };
}

const adviseElections = (elections: number): Text =>
  message`the cluster lost its leader ${formatCount(elections, 'time')} under this load. A longer ${setting('election-timeout')} on all members tolerates such pauses, but then it also takes longer to replace a leader that is gone`;

function findSlowestPart({ figures, members, path, isPassed }: MeasuredLoad): LoadLimit {
  if (!isPassed && figures.busy > busyMax) {
    return {
      part: 'this-host',
      text: `this host, not the cluster: etcdscope was busy for ${percent(figures.busy)} of the time`,
      help: ['run the test on a host with an idle CPU, or choose a smaller load'],
    };
  }
  const disk = findSlowDisk(members);
  if (isPassed) {
    return disk ?? { part: 'none', text: describeNoLimit(members), help: [] };
  }
  return findSlowNetwork(figures, path) ?? findSlowWay(figures, members) ?? disk ?? judgeCpu(members);
}

const describeNoLimit = (members: readonly MemberSpeed[]): string =>
  members.some(({ logMs, databaseMs }) => logMs !== undefined || databaseMs !== undefined)
    ? 'nothing was at its limit'
    : 'no write waited long. The disks are not known: the metrics of the members cannot be read from here';

const isAbove = (value: number | undefined, limit: number): boolean => value !== undefined && value > limit;

function findSlowDisk(members: readonly MemberSpeed[]): LoadLimit | undefined {
  const slow = members.filter(
    ({ logMs, databaseMs }) => isAbove(logMs, logMaxMs) || isAbove(databaseMs, databaseMaxMs),
  );
  if (slow.length === 0) {
    return undefined;
  }
  const isLogSlow = slow.some(({ logMs }) => isAbove(logMs, logMaxMs));
  return {
    part: 'disk',
    text: `the disk of ${formatList(slow.map(({ name }) => name))}. etcd needs a p99 below ${logMaxMs} ms for WAL fsyncs, and below ${databaseMaxMs} ms for backend commits`,
    help: [
      'give etcd a faster disk (SSD), or a disk that no other program uses. No setting makes up for a slow disk',
      ...(isLogSlow
        ? [message`put the WAL on a dedicated disk: ${setting('wal-dir')}`]
        : [
            'commit less often: a longer --backend-batch-interval than the default 100ms (YAML needs it in nanoseconds)',
          ]),
      message`if it must share the disk, raise its I/O priority: ${shellCommand('ionice -c2 -n0 -p $(pgrep -x etcd)')}`,
    ],
  };
}

function findSlowNetwork({ medianMs }: LoadFigures, path: WritePath | undefined): LoadLimit | undefined {
  if (path === undefined || path.roundTripMs < Math.max(roundTripMinMs, path.logMs, medianMs * shareMin)) {
    return undefined;
  }
  const { roundTripMs, nearest } = path;
  return {
    part: 'network',
    text: `the network between the members: each write waits for a majority, and that takes ${shortDuration(roundTripMs)} from the leader and back`,
    help: [
      ...listSteps(adviseNearerLeader(roundTripMs, nearest)),
      'put the members closer together, in one data center',
      'prioritize peer traffic (port 2380) over client traffic: tc, as in etcd’s tuning guide',
      ...(roundTripMs > usualHeartbeatMs ? [adviseTimes(roundTripMs)] : []),
    ],
  };
}

const usualHeartbeatMs = 100;

/** The heartbeat should be about a round trip, and the election timeout ten times as long. */
function adviseTimes(roundTripMs: number): Text {
  const heartbeatMs = Math.min(5_000, Math.ceil(roundTripMs / 10) * 10);
  return message`to avoid needless elections (it does not lower latency), start all members with ${setting('heartbeat-interval', String(heartbeatMs))} and ${setting('election-timeout', String(heartbeatMs * 10))}`;
}

function findSlowWay({ medianMs }: LoadFigures, members: readonly MemberSpeed[]): LoadLimit | undefined {
  const idleMs = Math.min(...members.map((member) => member.idleMs));
  return members.length === 0 || idleMs < roundTripMinMs || idleMs < medianMs * shareMin
    ? undefined
    : {
        part: 'way',
        text: `the network from this host to the members: they respond after ${shortDuration(idleMs)} even without load`,
        help: ['run the test on the host of a member'],
      };
}

/** Disks and networks are measured, so what is left is known only if they were. */
function judgeCpu(members: readonly MemberSpeed[]): LoadLimit {
  if (members.every(({ logMs }) => logMs === undefined)) {
    return {
      part: 'unknown',
      text: 'not known, because the metrics of the members cannot be read from here',
      help: ['run the test on the host of a member, as root'],
    };
  }
  return {
    part: 'processors',
    text: 'probably the CPU, because disks and network are fast',
    help: [
      'give etcd a dedicated host, or more CPU cores: under heavy load it needs 8 to 16',
      'set the CPU frequency governor to "performance"',
    ],
  };
}
