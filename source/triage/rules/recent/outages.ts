/** Finds what was down. Each outage has two witnesses: a gap, and a new process or a condition at its end. */

import { formatList } from '../../../base/text/format-list.js';
import { formatAge, minuteMs, secondMs } from '../../../base/text/quantities.js';
import type { Activity, NodeState, Tenure } from '../../../keyspace/history/recent/activity/activity.js';
import { silentRevisionsMax } from '../../../keyspace/history/timeline/cluster-marks.js';
import type { TimeBounds } from '../../../keyspace/history/timeline/timeline.js';
import { quorumSize } from '../../evidence/cluster/responding-members.js';
import { describeRecordedEnd, findContainerEnd } from '../../evidence/logs/runs.js';
import type { RecentEvent } from '../../result/recent/recent-past.js';
import type { Span } from './observations.js';

/** An outage can explain those of a later level. A `moment` is a start or a stop without a known duration. */
export const levels = ['quorum', 'member', 'api-server', 'silence', 'node', 'controller', 'moment'] as const;

export interface Outage extends Span {
  readonly level: (typeof levels)[number];
  /** kubeadm names a member after its host. Undefined for the quorum and a silence. */
  readonly host: string | undefined;
  /** True if the whole cluster depends on what was down. */
  readonly isGlobal: boolean;
  /** It may have begun this long before `fromMs`. */
  readonly lateMs?: number | undefined;
  /** The text without a duration, such as `m1 was down`. */
  readonly topic: string;
  readonly event: RecentEvent;
}

export const rebootCause = 'its host rebooted';

export function createOutage(outage: Omit<Outage, 'event'>, event: Partial<RecentEvent> = {}): Outage {
  const { topic, fromMs, toMs, lateMs = 0 } = outage;
  const isAtLeast = lateMs > 0;
  const text = `${topic} for ${isAtLeast ? 'at least ' : ''}${formatAge(Math.max(secondMs, toMs - fromMs))}`;
  const time = { earliestMs: isAtLeast ? undefined : fromMs, latestMs: fromMs };
  return { ...outage, event: { kind: 'outage', text, time, endMs: toMs, ...event } };
}

export function createMoment(event: RecentEvent, host: string): Outage {
  const { earliestMs, latestMs = earliestMs ?? 0 } = event.time;
  const span = { fromMs: earliestMs ?? latestMs, toMs: latestMs };
  return { ...span, level: 'moment', host, isGlobal: false, topic: event.text, event };
}

/** The first write of a node after its host has booted. */
export interface Reboot {
  readonly host: string;
  readonly time: TimeBounds;
}

export const listReboots = ({ nodeStates }: Activity): readonly Reboot[] =>
  nodeStates.flatMap(({ node, bootId, time }, index) => {
    const before = nodeStates[index - 1];
    return before?.node === node && before.bootId !== '' && before.bootId !== bootId
      ? { host: node, time }
      : [];
  });

/** A kubelet reports a reboot once it has an API server, whose start can take this long. */
const reportMs = 3 * minuteMs;

/** Selects for each reboot of a host the last of its gaps, which ascend, before the report. */
export function selectRebooted<Gap extends Span>(
  gaps: readonly Gap[],
  host: string,
  reboots: readonly Reboot[],
): readonly Gap[] {
  return reboots.flatMap(({ host: rebooted, time: { latestMs = 0 } }) => {
    const gap = gaps.findLast(({ fromMs }) => fromMs < latestMs);
    return rebooted === host && gap !== undefined && gap.toMs > latestMs - reportMs ? gap : [];
  });
}

const programs = {
  'kube-apiserver': { name: 'the API server', renewalMs: 10 * secondMs },
  'kube-scheduler': { name: 'the scheduler', renewalMs: 2 * secondMs },
  'kube-controller-manager': { name: 'the controller manager', renewalMs: 2 * secondMs },
} as const;

/** The controllers of a master renew more often, through its API server, and so date that server's end better. */
function findEnd({ program, host, toMs }: Tenure, tenures: readonly Tenure[]): Required<Span> {
  const limitMs = toMs + programs[program].renewalMs;
  const others = tenures.filter(
    (each) => each.host === host && each.program !== program && each.toMs > toMs && each.toMs < limitMs,
  );
  const fromMs = program === 'kube-apiserver' ? Math.max(toMs, ...others.map((each) => each.toMs)) : toMs;
  return { fromMs, toMs: limitMs };
}

interface LeaseGap extends Span {
  readonly ended: Tenure;
  readonly next: Tenure;
}

/** False if the history lacks so many revisions between two tenures that they could have all the missing renewals. */
const isProvenGap = (ended: Tenure, next: Tenure): boolean =>
  (next.unknownRevisions.first - ended.unknownRevisions.last) * programs['kube-apiserver'].renewalMs * 2 <
  next.fromMs - ended.toMs;

const listGaps = (own: readonly Tenure[]): readonly LeaseGap[] =>
  own.flatMap((next, index) => {
    const ended = own[index - 1];
    return ended && isProvenGap(ended, next) ? { ended, next, fromMs: ended.toMs, toMs: next.fromMs } : [];
  });

/** Returns undefined if nothing proves that the holder has ended. It may only have been unable to write. */
function explainGap({ ended, next, fromMs, toMs }: LeaseGap, { mirroredRuns }: Activity) {
  const own = mirroredRuns.filter(({ program, node }) => program === ended.program && node === ended.host);
  const startsMs = own.flatMap(({ startMs = 0, lastRun }) => [startMs, lastRun?.startMs ?? 0]);
  const run = own.find(
    ({ lastRun }) => lastRun && lastRun.startMs < fromMs && lastRun.endMs >= fromMs - secondMs,
  );
  const end = run?.lastRun && run.lastRun.endMs <= toMs ? findContainerEnd(run.lastRun) : undefined;
  const hasEnded = ended.holder !== next.holder || startsMs.some((atMs) => atMs > fromMs && atMs <= toMs);
  return hasEnded ? { cause: end && describeRecordedEnd(end) } : undefined;
}

/** Lists the outages of the API servers, the scheduler and the controller manager, from the gaps of their Leases. */
export function listProgramOutages(activity: Activity): readonly Outage[] {
  const { tenures } = activity;
  const servers = tenures.filter(({ program }) => program === 'kube-apiserver');
  return [...Map.groupBy(tenures, ({ key }) => key).values()].map(listGaps).flatMap((gaps) =>
    gaps.flatMap((gap) => {
      const { program, host } = gap.ended;
      const isServer = program === 'kube-apiserver';
      const hasRebooted = isServer && selectRebooted(gaps, host, listReboots(activity)).includes(gap);
      const proof = hasRebooted ? { cause: rebootCause } : explainGap(gap, activity);
      const end = findEnd(gap.ended, tenures);
      const [fromMs, toMs] = [Math.min(end.fromMs, gap.toMs), gap.toMs];
      const isGlobal = isServer && servers.every((each) => each.host === host || each.fromMs > toMs);
      const topic = `${programs[program].name}${isServer && !isGlobal ? ` of ${host}` : ''} was down`;
      const outage = {
        level: isServer ? 'api-server' : 'controller',
        host,
        isGlobal,
        topic,
        fromMs,
        toMs,
      } as const;
      const time = { earliestMs: fromMs, latestMs: Math.min(end.toMs, toMs) };
      return proof ? createOutage(outage, { ...proof, time, run: { program, host, endMs: fromMs } }) : [];
    }),
  );
}

/** A new node is not ready until its network is set up. */
const joinMs = minuteMs;
/** A kubelet that starts may report for a moment that it has not yet checked its runtime. */
const notReadyMinMs = 5 * secondMs;

/** Lists the times during which a node was not ready. The last one can last until now. */
function listTroubles(states: readonly NodeState[]) {
  return states.flatMap(({ trouble, sinceMs, createdMs = 0 }, index) => {
    const isNew = trouble !== undefined && states[index - 1]?.trouble === undefined;
    const ready = states.slice(index).find((each) => each.trouble === undefined);
    return isNew && sinceMs !== undefined && sinceMs > createdMs + joinMs
      ? { trouble, fromMs: sinceMs, toMs: ready?.sinceMs ?? Infinity }
      : [];
  });
}

export function listNodeOutages(activity: Activity): readonly Outage[] {
  const reboots = listReboots(activity);
  return [...Map.groupBy(activity.nodeStates, ({ node }) => node)].flatMap(([host, states]) => {
    const troubles = listTroubles(states).filter(({ fromMs, toMs }) => toMs - fromMs >= notReadyMinMs);
    return troubles.map((each) => {
      const hasRebooted = reboots.some(
        ({ host: rebooted, time: { earliestMs = 0, latestMs = 0 } }) =>
          rebooted === host && each.fromMs <= latestMs + secondMs && each.toMs >= earliestMs - secondMs,
      );
      const cause = hasRebooted ? rebootCause : each.trouble;
      const outage = {
        ...each,
        level: 'node',
        host,
        isGlobal: false,
        topic: `node ${host} was not ready`,
      } as const;
      const lasting = { text: `node ${host} became not ready`, endMs: undefined };
      return createOutage(outage, { cause, ...(each.toMs === Infinity && lasting) });
    });
  });
}

/** Lists the reboots that are the cause of no outage. */
export const listOtherReboots = (activity: Activity, outages: readonly Outage[]): readonly Outage[] =>
  listReboots(activity).flatMap((reboot) => {
    const { host, time } = reboot;
    const own = outages.filter((each) => each.host === host && each.event.cause === rebootCause);
    const isTold = own.some((each) => selectRebooted([each], host, [reboot]).length > 0);
    return isTold ? [] : createMoment({ kind: 'outage', text: `host ${host} rebooted`, time }, host);
  });

/** An API server renews its Lease every 10 s. */
const silenceMinMs = 30 * secondMs;

/** A busy cluster writes much between the last renewal and its outage. */
function describeSilence(writes: number): string {
  if (writes > silentRevisionsMax) {
    return 'the control plane renewed no Lease';
  }
  return writes > 0 ? 'almost no writes' : 'no writes';
}

/** Lists the times without any of the regular renewals. A silence alone names nothing as down. */
export function listSilences({ tenures }: Activity): readonly Outage[] {
  let last: Tenure | undefined;
  return tenures
    .toSorted((one, other) => one.fromRevision - other.fromRevision)
    .flatMap((next) => {
      const ended = last;
      last = next.toRevision > (last?.toRevision ?? 0) ? next : last;
      const writes = next.fromRevision - (ended?.toRevision ?? Infinity) - 1;
      if (
        ended === undefined ||
        writes < 0 ||
        next.fromMs - ended.toMs < silenceMinMs ||
        !isProvenGap(ended, next)
      ) {
        return [];
      }
      const span = { fromMs: ended.toMs, toMs: next.fromMs };
      return createOutage({
        ...span,
        level: 'silence',
        host: undefined,
        isGlobal: true,
        topic: describeSilence(writes),
      });
    });
}

/** A leader steps down within its election timeout, and the last renewal of a Lease comes a little before an outage. */
const stopSlackMs = 10 * secondMs;

interface Voting {
  readonly voters: number;
  /** The last change of the member list. */
  readonly sinceMs: number;
  /** The times at which writes have stopped, or this host's member has lost its leader. */
  readonly stopsMs: readonly number[];
}

/**
 * Lists the times during which the other voters were no majority.
 * @param downs the outages of the voters
 */
export function listQuorumOutages(
  downs: readonly Outage[],
  { voters, sinceMs, stopsMs }: Voting,
): readonly Outage[] {
  const findDown = (atMs: number) => downs.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);
  const isLost = (atMs: number): boolean => voters - findDown(atMs).length < quorumSize(voters);
  const edges = [...new Set(downs.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].sort(
    (one, other) => one - other,
  );
  return edges.flatMap((lostMs, index) => {
    const toMs = edges.slice(index).find((atMs) => !isLost(atMs)) ?? lostMs;
    if (voters < 2 || lostMs < sinceMs || toMs - lostMs < secondMs || isLost(edges[index - 1] ?? 0)) {
      return [];
    }
    const during = downs.filter((each) => each.fromMs < toMs && each.toMs > lostMs);
    const names = [...new Set(during.flatMap(({ host }) => host ?? []))].sort();
    const cause = `${formatList(names)} ${names.length === 1 ? 'was' : 'were'} down`;
    const lateMs = Math.max(...during.map((each) => each.lateMs ?? 0));
    const stopMs = Math.max(
      ...stopsMs.filter(
        (atMs) =>
          atMs > lostMs - lateMs - stopSlackMs && atMs < Math.min(toMs - secondMs, lostMs + stopSlackMs),
      ),
    );
    const span = stopMs > 0 ? { fromMs: stopMs, toMs } : { fromMs: lostMs, toMs, lateMs };
    return createOutage(
      { ...span, level: 'quorum', host: undefined, isGlobal: true, topic: 'no quorum' },
      { cause },
    );
  });
}
