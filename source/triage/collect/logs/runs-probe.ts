import { secondMs } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findLocal, findServingOnHost } from '../../evidence/host/own-member.js';
import { defineLocalProbe } from '../define-probe.js';

const unsettledAgeMaxMs = 10 * secondMs;

/** The record gains a run or a leader only if this text changes, or while the member does not serve. */
function describeServing(evidence: ClusterEvidence): string | undefined {
  const status = findValue(findServingOnHost(evidence)?.status);
  return status && [status.connectedSinceMs, status.term, status.leader].join();
}

export const runsProbe = defineLocalProbe({
  key: 'runs',
  subject: 'reading the runs of etcd',
  // The log, systemd and the kernel's log have shorter timeouts of their own.
  timeoutMs: 60 * secondMs,
  isCurrent(view, previous, ageMs) {
    const serving = describeServing(view);
    const isStarting = findValue(findLocal(previous)?.runs)?.unit?.limits['start-timeout'] !== undefined;
    const isSettled = serving !== undefined && !isStarting;
    return describeServing(previous) === serving && (isSettled || ageMs < unsettledAgeMaxMs);
  },
  read: async (...args) => (await import('./run-record.js')).readRunRecord(...args),
});
