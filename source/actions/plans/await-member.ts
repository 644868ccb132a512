/** The step of a plan between adding a learner and promoting it. */

import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { judgeJoining } from './joining.js';
import type { PlanStep } from './plan.js';

interface WaitingPorts {
  /** Probes the cluster again. */
  collect(): Promise<ClusterEvidence>;
  pause(ms: number): Promise<void>;
}

const pollMs = 1_000;
/** The peer connection of a member that has just started takes some seconds to show. */
const unreachedPollsMax = 15;

/**
 * Waits until a new member runs and has caught up. It waits without a limit, because somebody may have to set
 * up the host first. `stop` ends the wait at any time, and nothing is half done then.
 */
export async function awaitMember(
  { member, isAdded }: Extract<PlanStep, { readonly kind: 'await-member' }>,
  { collect, pause }: WaitingPorts,
  stop: AbortSignal,
  onProgress: (progress: { readonly waitsFor: string; readonly ratio: number | undefined }) => void,
): Promise<{ readonly outcome: 'done' | 'failed'; readonly message: string }> {
  let hasLackedData = false;
  let unreachedPolls = 0;
  for (;;) {
    const state = judgeJoining(await collect(), member, isAdded);
    switch (state.kind) {
      case 'ready':
        return { outcome: 'done', message: state.text };
      case 'removed':
        return { outcome: 'failed', message: state.text };
      case 'lacks-data':
        // etcd reads the revision and the index of a status one after the other, so a second probe must agree.
        if (hasLackedData) {
          return { outcome: 'failed', message: state.text };
        }
        break;
      case 'out-of-reach':
        unreachedPolls += 1;
        if (unreachedPolls > unreachedPollsMax || stop.aborted) {
          return { outcome: 'failed', message: state.text };
        }
        break;
      case 'waiting':
        if (stop.aborted) {
          return { outcome: 'failed', message: `stopped waiting: ${state.text}` };
        }
        onProgress({ waitsFor: state.text, ratio: state.ratio });
    }
    hasLackedData = state.kind === 'lacks-data';
    await pause(pollMs);
  }
}
