/** Keeps a resumed repair from ending programs that have recovered since its interruption. */

import { controlPlane, endProgramCommand } from '../../etcd/distributions/steps/pods.js';
import { findProcessStart, startSlackMs } from '../../host/process-start.js';
import { findDownMember } from '../../triage/evidence/host/down-member.js';
import type { Journal } from './journal.js';
import type { RemedyContext, RemedyStep } from './remedy.js';
import { changesState } from './resume.js';

const findEndedProgram = ({ command }: RemedyStep): string | undefined =>
  controlPlane.find((program) => endProgramCommand(program).words.join() === command.words.join());

const endsEtcd = (step: RemedyStep): boolean =>
  step.etcd === 'stops' || (step.command.words[0] === 'pkill' && findEndedProgram(step) === undefined);

/**
 * Readiness alone does not make a restart needless: a process that is older than the repair's changes still has the old
 * certificates, or a cache of the old data.
 */
export async function omitNeedlessRestarts(
  { remedy, step: first, updatedAtMs }: Journal,
  remaining: readonly RemedyStep[],
  { kubernetes, etcd, host }: RemedyContext,
  nowMs: number,
): Promise<readonly RemedyStep[]> {
  if (kubernetes?.hostApiServer?.readiness.kind !== 'ready' || remaining.some(changesState)) {
    return remaining;
  }
  // The API server may be ready with the members of other hosts.
  const isMemberUp = findDownMember(etcd) === undefined;
  // A step that is done but not recorded may be later than the journal.
  const hasLaterChange = remedy.steps.slice(first).some((step) => changesState(step) || endsEtcd(step));
  const isNeedless = async (step: RemedyStep): Promise<boolean> => {
    const program = findEndedProgram(step);
    if (step.isOnlyForSpeed) {
      return isMemberUp || program !== undefined;
    }
    const startedAtMs =
      program === undefined || hasLaterChange ? undefined : await findProcessStart(host, program, nowMs);
    return startedAtMs !== undefined && startedAtMs > updatedAtMs + startSlackMs;
  };
  const needless = await Promise.all(remaining.map(isNeedless));
  return remaining.filter((_, at) => !needless[at]);
}
