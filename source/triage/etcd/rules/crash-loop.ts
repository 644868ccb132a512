import { duration, hourMs } from '../../../base/text/quantities.js';
import type { Verdict } from '../../finding.js';
import type { ClusterEvidence } from '../evidence.js';
import { commandsOf, findServingOnHost } from '../host.js';
import { type FailedRun, failureWindowMs, type LogEvidence } from '../log-evidence.js';
import { memberLabel } from '../responding-members.js';

const loopLength = 3;

/** Judges the runs before the present one. Failed starts that a good one followed are over, and only a remark. */
export function judgeCrashLoop(evidence: ClusterEvidence): readonly Verdict[] {
  const [member, log] = [findServingOnHost(evidence), evidence.hostLog?.value];
  if (member === undefined || log === undefined) {
    return [];
  }
  const { probedAtMs } = evidence;
  const crashes = log.failedRuns.filter(
    ({ hasServed, isStopped, endMs }) => hasServed && !isStopped && probedAtMs - endMs < hourMs,
  );
  const isLooping = countRestarts(log, crashes, probedAtMs - hourMs) >= loopLength;
  const runs = isLooping ? crashes : log.failedRuns;
  const count = countRestarts(log, runs, probedAtMs - failureWindowMs);
  const last = runs.at(-1);
  if (last === undefined || count < 2) {
    return [];
  }
  const name = memberLabel(member);
  const span = count > runs.length ? '' : ` in the last ${isLooping ? 'hour' : '24 hours'}`;
  return [
    {
      severity: isLooping ? 'warning' : 'ok',
      subject: name,
      title: `${name} ${isLooping ? 'keeps crashing: it was' : 'serves again, and was'} restarted ${count} times${span}`,
      why: isLooping
        ? 'each restart breaks the watches of its clients, and may cause an election'
        : 'the failures return unless their cause was corrected',
      evidence: describeEnd(last, `${duration(Math.max(0, probedAtMs - last.endMs))} ago`),
      next: isLooping ? suggestReading(evidence, last) : '',
    },
  ];
}

function describeEnd({ fatal, cause, isStopped }: FailedRun, when: string): string {
  if (fatal !== undefined) {
    return `it last failed ${when}${cause === undefined ? '' : `, because ${cause}`}: ${fatal}`;
  }
  return isStopped
    ? `it was last stopped ${when}, soon after its start. The kubelet does so when a probe fails, or when its cgroup driver is not that of the container runtime`
    : `it last ended ${when} without a message: it was killed, or the host went down`;
}

function suggestReading(evidence: ClusterEvidence, { fatal }: FailedRun): string {
  return fatal === undefined
    ? 'see whether it ran out of memory: journalctl -k -g "Killed process"'
    : `find the cause in the lines before its failure: ${commandsOf(evidence).log}`;
}

/** The kubelet keeps the log of one earlier run. If that run was short, its count of restarts stands for the others. */
function countRestarts({ restarts = 0 }: LogEvidence, runs: readonly FailedRun[], sinceMs: number): number {
  const isShort = ({ startMs = 0, endMs }: FailedRun): boolean =>
    startMs >= sinceMs && endMs - startMs < hourMs;
  return runs.length > 0 && runs.every(isShort) ? Math.max(restarts, runs.length) : runs.length;
}
