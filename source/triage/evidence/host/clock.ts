import { type ClockProblem, judgeClock } from '../../../host/clock/judge-clock.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { findApiServerTime } from '../kubernetes/cluster-time.js';
import type { KubernetesEvidence } from '../kubernetes/evidence.js';

export type ObservedClockProblem = ClockProblem & { readonly nowMs: number };

/** Compares this host's clock with the dates of all known certificates, and with the time of the API servers. */
export function findClockProblem(
  etcd: ClusterEvidence | undefined,
  kubernetes?: KubernetesEvidence,
): ObservedClockProblem | undefined {
  const nowMs = etcd?.probedAtMs ?? kubernetes?.probedAtMs ?? 0;
  const clock = findValue(etcd?.host?.clock) ?? { nowMs, writes: [] };
  const certificates = [
    ...(etcd?.certificateFiles?.certificates ?? []).filter(({ isUnused }) => !isUnused),
    ...(etcd?.members ?? []).flatMap(({ certificate }) => (certificate.known && certificate.value) || []),
    ...(kubernetes?.host?.certificates ?? []).filter(({ isUnused }) => !isUnused),
  ];
  // The time of the API servers comes from their Leases, so it counts only for a live cluster and not for a backup.
  const clusterMs = etcd && kubernetes && findApiServerTime(kubernetes);
  // This host's clock may have been read minutes before the probe.
  const sinceMs = nowMs - clock.nowMs;
  const uptimeMs = clock.uptimeMs === undefined ? undefined : clock.uptimeMs + sinceMs;
  const problem = judgeClock({ ...clock, nowMs, uptimeMs }, certificates, clusterMs);
  return problem && { ...problem, nowMs };
}

export const isClockWrong = (
  problem: ObservedClockProblem | undefined,
): problem is ObservedClockProblem & { state: 'behind' | 'ahead' } =>
  problem !== undefined && problem.state !== 'doubtful';
