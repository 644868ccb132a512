/** Puts the observations of one member into words. */

import { minuteMs, secondMs } from '../../../base/text/quantities.js';
import type { TimeBounds } from '../../../keyspace/history/timeline/timeline.js';
import type { RecentEvent } from '../../result/recent/recent-past.js';
import type { ObservedRun, Silence, Span } from './observations.js';
import {
  createMoment,
  createOutage,
  type Outage,
  type Reboot,
  rebootCause,
  selectRebooted,
} from './outages.js';
import { listReigns, type MemberObservations } from './periods.js';

interface MemberContext {
  readonly name: string;
  /** The cluster had no other member before this time. */
  readonly soleUntilMs: number;
  readonly nowMs: number;
  readonly reboots: readonly Reboot[];
  /** The outages of the programs of Kubernetes. */
  readonly programs: readonly Outage[];
}

/** A run that ended longer before a start may not be the run before it. The kubelet's back-off is five minutes. */
const backOffMs = 6 * minuteMs;
/** A new process does not respond at once, and its predecessor may still count as the leader. */
const startupMs = 5 * secondMs;

const findId = ({ member }: MemberObservations) => (typeof member === 'bigint' ? member : undefined);

const holdsStart = ({ fromMs, toMs }: Span, run: ObservedRun): boolean =>
  run.hasStart && run.fromMs > fromMs - startupMs && run.fromMs < toMs + startupMs;

/** The end of the run before a start, as far as a witness has seen it. */
interface Ending extends Pick<Outage, 'fromMs' | 'lateMs'> {
  readonly time?: TimeBounds;
  readonly cause?: string | undefined;
}

const at = (atMs: number) => ({ earliestMs: atMs, latestMs: atMs });

function findEnding({ runs, silences }: MemberObservations, run: ObservedRun): Ending | undefined {
  const before = runs[runs.indexOf(run) - 1];
  if (before?.cause !== undefined && run.fromMs <= (before.downUntilMs ?? before.toMs + backOffMs)) {
    return { fromMs: before.toMs, cause: before.cause };
  }
  const silence = silences.find((each) => holdsStart(each, run) && each.fromMs < run.fromMs);
  return silence && { fromMs: Math.max(silence.fromMs, before?.toMs ?? 0), lateMs: silence.lateMs };
}

/** A host that loses its power logs no end, and its peers notice that late. The Lease of its API server has the time. */
function datePowerCut(
  observed: Ending | undefined,
  startMs: number,
  { name, programs }: MemberContext,
): Ending | undefined {
  const server = programs.find(
    ({ level, host, fromMs, toMs, event }) =>
      level === 'api-server' &&
      host === name &&
      event.cause === rebootCause &&
      fromMs < startMs &&
      startMs < toMs,
  );
  const { fromMs = 0, lateMs = 0 } = observed ?? {};
  const fits =
    observed === undefined || (lateMs > 0 && (server?.event.time.latestMs ?? 0) >= fromMs - lateMs);
  return server !== undefined && fits ? { fromMs: server.fromMs, time: server.event.time } : observed;
}

/** True if an earlier process ran, or the member was the leader before. */
const hasRunBefore = ({ member, runs, terms }: MemberObservations, run: ObservedRun): boolean =>
  run.isRestart === true ||
  run !== runs[0] ||
  listReigns(terms).some((reign) => reign.leaderId === member && reign.fromMs < run.fromMs - startupMs);

/** Lists each start, and the outage before it. */
function listStarts(observed: MemberObservations, context: MemberContext): readonly Outage[] {
  const { name, soleUntilMs, reboots } = context;
  const starts = observed.runs.flatMap((run) =>
    run.hasStart ? { run, fromMs: run.fromMs, toMs: run.fromMs } : [],
  );
  const rebooted = selectRebooted(starts, name, reboots);
  return starts.flatMap((start) => {
    const { run, toMs } = start;
    const hasRebooted = run.hasRebooted === true || rebooted.includes(start);
    const witnessed = findEnding(observed, run);
    const ending = hasRebooted ? datePowerCut(witnessed, toMs, context) : witnessed;
    const { fromMs = toMs, lateMs, time } = ending ?? {};
    const kind = ending !== undefined || hasRebooted || hasRunBefore(observed, run) ? 'restart' : 'start';
    const facts = {
      memberId: findId(observed),
      cause: hasRebooted ? rebootCause : ending?.cause,
      run: kind === 'restart' ? { program: 'etcd', host: name, endMs: fromMs } : undefined,
    };
    const moment = createMoment(
      { ...facts, kind, text: `${name} ${kind}ed`, time: at(toMs), mark: run.mark },
      name,
    );
    if (ending === undefined || fromMs > toMs) {
      return moment;
    }
    const outage = {
      level: 'member',
      host: name,
      isGlobal: toMs < soleUntilMs,
      topic: `${name} was down`,
      fromMs,
      toMs,
    } as const;
    return [createOutage({ ...outage, lateMs }, { ...facts, ...(time && { time }) }), moment];
  });
}

function describeSilence({ witness }: Silence, name: string): string {
  switch (witness) {
    case 'probe':
      return `${name} did not respond`;
    case 'peer':
      return `${name} was out of this host’s reach`;
    case 'self':
      return `${name} stalled`;
  }
}

/** The supervisor knows when and why the last run has ended. */
function findStop(
  { member, runs, terms, respondedMs = 0 }: MemberObservations,
  { fromMs }: Silence,
  name: string,
) {
  const last = runs.at(-1);
  if (last?.downUntilMs === Infinity) {
    const time = at(last.toMs);
    return {
      text: `${name} stopped`,
      cause: last.cause,
      time,
      run: { program: 'etcd', host: name, endMs: last.toMs },
    };
  }
  const reign = listReigns(terms).findLast(({ leaderId }) => leaderId === member);
  // A process can run without ever responding, and a frozen leader logs no end of its term.
  const isStillRunning = last !== undefined && last.toMs >= fromMs;
  const servedMs = Math.max(respondedMs, isStillRunning ? 0 : (reign?.toMs ?? 0) - startupMs);
  const time = { earliestMs: Math.min(servedMs, fromMs), latestMs: fromMs };
  return servedMs <= 0 ? undefined : { text: `${name} stopped responding`, time };
}

/** Lists the silences that no start explains. The member may have run all the time, so it is not called down. */
function listStops(
  observed: MemberObservations,
  { name, soleUntilMs, nowMs }: MemberContext,
): readonly Outage[] {
  const facts: Pick<RecentEvent, 'kind' | 'memberId'> = { kind: 'stop', memberId: findId(observed) };
  return observed.silences.flatMap((silence) => {
    const { fromMs, toMs, lateMs } = silence;
    if (toMs >= nowMs) {
      const stop = findStop(observed, silence, name);
      return stop === undefined ? [] : createMoment({ ...facts, ...stop }, name);
    }
    if (observed.runs.some((run) => holdsStart(silence, run))) {
      return [];
    }
    const topic = describeSilence(silence, name);
    return toMs - fromMs < secondMs
      ? createMoment({ ...facts, text: topic, time: at(fromMs) }, name)
      : createOutage(
          { level: 'member', host: name, isGlobal: toMs < soleUntilMs, topic, fromMs, toMs, lateMs },
          facts,
        );
  });
}

export const listMemberOutages = (
  observed: MemberObservations,
  context: MemberContext,
): readonly Outage[] => [...listStarts(observed, context), ...listStops(observed, context)];
