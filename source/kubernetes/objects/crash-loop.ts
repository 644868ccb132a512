/**
 * A container in a crash loop is ready between its crashes. As for the kubelet's back-off, a loop is a second crash
 * after a run of less than ten minutes.
 */

import { minuteMs } from '../../base/text/quantities.js';
import { type KubeTree, textAt, valueAt } from '../codec/tree.js';
import { isLostByRuntime } from './lost-container.js';
import { isSet, numberAt } from './tables/read-fields.js';

/** The kubelet resets its back-off after a run of this length. */
const stableRunMs = 10 * minuteMs;

/** A shorter run does not end a loop, however short the run before it was. */
const shortestProofMs = 2 * minuteMs;

/** The fields of a container's status that `mayLoop` reads. */
export const previousRunFields = [
  'restartCount',
  ...['reason', 'exitCode', 'startedAt', 'finishedAt'].map((field) => `lastState.terminated.${field}`),
];

/** `findLoopEndMs` also reads this field. Every running container has it, so it is decoded only if `mayLoop` holds. */
export const presentRunField = 'state.running.startedAt';

/** A container that failed to start has no start time, and has run for 0 ms. */
function measureRun(ended: KubeTree | undefined): number {
  const [startedMs, finishedMs] = [textAt(ended, 'startedAt'), textAt(ended, 'finishedAt')].map(Date.parse);
  return startedMs && finishedMs ? finishedMs - startedMs : 0;
}

/** True if the container has restarted more than once, and its previous run was short. */
export function mayLoop(status: KubeTree): boolean {
  if (numberAt(status, 'restartCount') < 2) {
    return false;
  }
  const ended = valueAt(status, 'lastState', 'terminated');
  return isSet(ended) && !isLostByRuntime(ended) && measureRun(ended) < stableRunMs;
}

/**
 * Returns the wall time after which the present run has clearly outlasted the previous one, so that the loop is over.
 * Undefined unless the container runs after a loop.
 */
export function findLoopEndMs(status: KubeTree): number | undefined {
  if (!mayLoop(status)) {
    return undefined;
  }
  const runningMs = Date.parse(textAt(status, 'state', 'running', 'startedAt'));
  const ranMs = measureRun(valueAt(status, 'lastState', 'terminated'));
  const proofMs = Math.min(stableRunMs, Math.max(shortestProofMs, 2 * ranMs));
  return Number.isNaN(runningMs) ? undefined : runningMs + proofMs;
}
