/** While a healthy cluster takes writes and nobody uses the inspector, one linearizable read replaces most probes. */

import { captureResult } from '../../../etcd/client/capture-result.js';
import type { ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence, QuorumRead } from '../../../triage/evidence/cluster/evidence.js';
import { readWithQuorum } from '../../../triage/probe.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import type { ProbeEffect } from '../reduce.js';

/** A slower response is a reason to probe. The rules about latency need the samples of frequent probes. */
const slowMs = 50;

export interface SteadyCheck {
  /** A probe continues with this read, so that its timeout ends no later than without the check. */
  readonly reading: Promise<ProbeResult<QuorumRead>>;
  /** The result, if it proves a quorum, the same term and new writes. Resolves within `slowMs`. */
  readonly steadyRead: Promise<QuorumRead | undefined>;
}

const areAllFast = ({ members }: ClusterEvidence): boolean =>
  members.every(({ status }) => status.known && status.value.latencyMs < slowMs);

function hasAdvanced(before: QuorumRead, { revision, term }: QuorumRead): boolean {
  return (
    before.revision !== undefined &&
    revision !== undefined &&
    revision > before.revision &&
    term === before.term
  );
}

/**
 * Returns undefined if nothing can replace the probe. The events of the watch would prove less than a read, because a
 * watch can lag, and because leases are renewed only every two seconds.
 */
export function checkSteadiness(
  { previous, steadyRead: before }: ProbeEffect,
  services: Services,
): SteadyCheck | undefined {
  if (
    before === undefined ||
    previous === undefined ||
    !areAllFast(previous) ||
    !sharedTicks(services).isAtRest
  ) {
    return undefined;
  }
  const reading = captureResult(readWithQuorum(services));
  const { promise: steadyRead, resolve } = Promise.withResolvers<QuorumRead | undefined>();
  const cancel = services.after(slowMs, () => resolve(undefined));
  void reading.then((read) => {
    cancel();
    resolve(read.known && hasAdvanced(before, read.value) ? read.value : undefined);
  });
  return { reading, steadyRead };
}
