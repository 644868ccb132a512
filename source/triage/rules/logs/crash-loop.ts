import { formatAge, hourMs, minuteMs } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import { message, type Text } from '../../../messages/message.js';
import { hostCommand, shellCommand } from '../../../messages/typed-command.js';
import { knownCauses } from '../../causes/catalogue.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { chainFacts, type Facts } from '../../evidence/facts.js';
import { findLocal, findServingOnHost } from '../../evidence/host/own-member.js';
import { type FailedRun, failureWindowMs, type LogEvidence } from '../../evidence/logs/evidence.js';
import { findEndingLimit } from '../../evidence/logs/unit-limit.js';
import { buildTitle } from '../../evidence/title.js';
import { type Codes, defineRule, type Verdict } from '../rule.js';
import { commandsOf } from '../steps/member-commands.js';

const loopLength = 3;
/** Reboots and operators also stop etcd. So without a known cause, only this many stops count as a loop. */
const stopLoopLength = 10;
/** The kubelet waits at most five minutes before a restart. */
const stopLoopMs = 10 * minuteMs;
/**
 * The kubelet's count covers the whole life of the pod, but its back-off shows whether the restarts came in a row: it
 * doubles from 10 s before the second restart. These pauses confirm a loop of crashes, and the longer loop of stops.
 */
const backOffMs = { crashes: 20_000, stops: 150_000 } as const;

const codes = {
  'member-keeps-crashing': {
    severities: ['warning'],
    when: 'etcd serves requests now, but it has crashed repeatedly after successful starts.',
    threshold:
      "It has crashed 3 times in the last hour. The planned stops of kops' etcd-manager do not count, and its own restarts count only after a fatal error or an OOM kill.",
  },
  'member-keeps-stopping': {
    severities: ['warning'],
    when: 'etcd serves requests now, but the kubelet keeps stopping it.',
    threshold:
      "The last stop was less than 10 minutes ago, and etcd was restarted 10 times in a row, as its logs or the kubelet's back-off show. If the kubelet and containerd use different cgroup drivers, 3 restarts are enough.",
  },
  'member-restarted': {
    severities: ['remark'],
    when: 'etcd serves requests now, but earlier runs have failed.',
    threshold: 'It has failed twice in the last 24 hours.',
    traits: ['follows-restart'],
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const crashLoopRule = defineRule({
  id: 'crash-loop',
  link: 'host',
  scope: 'local-member',
  subject: 'processes',
  section: 'host',
  codes,
  judge: judgeCrashLoop,
});

/** Judges the earlier runs of etcd. Failed starts before a successful start are only a remark. */
function judgeCrashLoop(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const [member, log] = [findServingOnHost(evidence), findValue(findLocal(evidence)?.log)];
  if (member === undefined || log === undefined || findEndingLimit(evidence) !== undefined) {
    return [];
  }
  const { probedAtMs } = evidence;
  const unit = findValue(findLocal(evidence)?.runs)?.unit;
  const canRecur = ({ limit }: FailedRun): boolean =>
    limit === undefined || unit === undefined || unit.limits[limit] !== undefined;
  const crashes = log.failedRuns
    .filter(canRecur)
    .filter(({ hasServed, isStopped, endMs }) => hasServed && !isStopped && probedAtMs - endMs < hourMs);
  const isConfirmed = log.oomKill !== undefined || mayHaveBackedOff(evidence, member, crashes.at(-1));
  const isLooping =
    (isConfirmed ? countRestarts(log, crashes, probedAtMs - hourMs) : crashes.length) >= loopLength;
  const runs = isLooping ? crashes : log.failedRuns;
  const count = countRestarts(log, runs, probedAtMs - failureWindowMs);
  const last = runs.at(-1);
  if (last === undefined || count < 2) {
    return [];
  }
  const name = memberLabel(member);
  const ago = `${formatAge(probedAtMs - last.endMs)} ago`;
  const areStopsInRow =
    log.cgroupConflict === undefined
      ? (mayHaveBackedOff(evidence, member, last) ? count : runs.length) >= stopLoopLength
      : count >= loopLength;
  if (last.isStopped && probedAtMs - last.endMs < stopLoopMs && areStopsInRow) {
    return [reportStops(name, count, describeEnd(last, ago, log), log)];
  }
  const span =
    count > runs.length ? ' since its pod was created' : ` in the last ${isLooping ? 'hour' : '24 hours'}`;
  return [
    {
      severity: isLooping ? 'warning' : 'ok',
      code: isLooping ? 'member-keeps-crashing' : 'member-restarted',
      subject: name,
      ...(isLooping
        ? buildTitle(`${name} keeps crashing`, `it was restarted ${count} times${span}`)
        : buildTitle(`${name} serves again, and was restarted ${count} times${span}`)),
      why: isLooping
        ? 'each restart breaks the watches of its clients, and may cause an election'
        : 'unless they were intended, the restarts return until their cause is corrected',
      evidence: describeEnd(last, ago, log),
      next: isLooping ? suggestReading(evidence, last, log) : '',
    },
  ];
}

/** Judges the pause between a run and the present process. True if the member does not say when it has started. */
function mayHaveBackedOff(
  { host }: ClusterEvidence,
  member: MemberEvidence,
  run: FailedRun | undefined,
): boolean {
  const [metrics, clock] = [findValue(member.metrics), findValue(host?.clock)];
  const bootMs = clock?.uptimeMs === undefined ? 0 : clock.nowMs - clock.uptimeMs;
  const startMs = metrics?.uptimeMs === undefined ? Infinity : metrics.readAtMs - metrics.uptimeMs;
  return (
    run !== undefined &&
    run.endMs > bootMs &&
    startMs - run.endMs >= backOffMs[run.isStopped ? 'stops' : 'crashes']
  );
}

function reportStops(
  name: string,
  count: number,
  lastEnd: Facts,
  { cgroupConflict }: LogEvidence,
): Verdict<Code> {
  return {
    severity: 'warning',
    code: 'member-keeps-stopping',
    subject: name,
    ...(cgroupConflict === undefined
      ? buildTitle(`${name} keeps being stopped by the kubelet`)
      : buildTitle(`${name} keeps being stopped`, 'the cgroup drivers differ')),
    why: `it serves now, but was restarted ${count} times, and its last run was stopped soon after its start`,
    evidence: cgroupConflict ?? lastEnd,
    next:
      cgroupConflict === undefined
        ? [
            message`find out why the kubelet stops it: ${hostCommand('journalctl', '-u', 'kubelet', '-g', 'etcd')}`,
            'check the probes in its manifest',
          ]
        : [
            'give the kubelet and containerd the same cgroup driver, usually systemd',
            'restart containerd and the kubelet',
          ],
  };
}

function describeEnd(
  { fatal, cause, isStopped, ending }: FailedRun,
  when: string,
  { oomKill }: LogEvidence,
): Facts {
  if (fatal !== undefined) {
    return chainFacts(`it last failed ${when}${cause === undefined ? '' : `, because ${cause}`}: `, fatal);
  }
  if (!isStopped && oomKill !== undefined) {
    return chainFacts(`the kernel last killed it ${when} for lack of memory: `, oomKill);
  }
  if (!isStopped && ending !== undefined) {
    return `its last failed run ended ${when}: ${ending}`;
  }
  return isStopped
    ? `it was last stopped ${when}, soon after its start. The kubelet stops etcd when a probe fails, or when the kubelet and the container runtime use different cgroup drivers`
    : `it last ended ${when} without a message: it was killed, or the host went down`;
}

function suggestReading(
  evidence: ClusterEvidence,
  { fatal, ending }: FailedRun,
  { oomKill }: LogEvidence,
): Text {
  if (fatal === undefined && oomKill !== undefined) {
    return knownCauses['oom-killed'].correction;
  }
  return fatal === undefined && ending === undefined
    ? message`see whether it ran out of memory: ${shellCommand('journalctl -k -g "Killed process"')}`
    : message`find the cause in the lines before its failure: ${commandsOf(evidence).log}`;
}

/**
 * The kubelet keeps the log of only one earlier run. If that run was short, the others are assumed to have failed too,
 * and the kubelet's restart count is used.
 */
function countRestarts({ restarts = 0 }: LogEvidence, runs: readonly FailedRun[], sinceMs: number): number {
  const isShort = ({ startMs = 0, endMs }: FailedRun): boolean =>
    startMs >= sinceMs && endMs - startMs < hourMs;
  return runs.length > 0 && runs.every(isShort) ? Math.max(restarts, runs.length) : runs.length;
}
