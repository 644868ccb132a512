/**
 * Decides whether the load must be measured for longer, and for how long. A healthy cluster needs no such measurement.
 */

import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { findMeasuredMembers } from '../cluster/measured-members.js';
import { findMemberOnHost, findOwnLog, listLocalViews } from '../host/own-member.js';
import { findBusyMembers } from './busy-members.js';
import {
  diskWarningMs,
  diskWrites,
  findDiskDelays,
  hasEverStalled,
  hasUncheckedTotals,
  totalsWindowMs,
} from './disk-delay.js';
import { listUnresponsive } from './failing-members.js';
import { mayGrow } from './growth.js';
import { findHostLoad, findOwnLoad, findShortage } from './shortage.js';

export interface MeasurementPlan {
  /** For the progress line. */
  readonly reason: string;
  readonly durationMs: number;
}

/** The time that shows whether a disk stays slow. */
export const diskWindowMs = 10_000;
/** The time that shows whether a shortage or a growth lasts. */
export const lastingWindowMs = 6_000;
/** The time that shows which processes and clients are busy. */
const culpritWindowMs = 2_000;
/** The share of the time in which processes wait for I/O on a host with a contended disk. */
export const ioPressureMin = 0.2;

/** Returns the longest measurement that the evidence of a first, short measurement calls for. */
export const planMeasurement = (evidence: ClusterEvidence): MeasurementPlan | undefined =>
  listLocalViews(evidence)
    .flatMap((view) => planForMember(view) ?? [])
    .toSorted((one, other) => other.durationMs - one.durationMs)[0];

function planForMember(evidence: ClusterEvidence): MeasurementPlan | undefined {
  const measured = findMeasuredMembers(evidence);
  const shortage = findShortage(evidence);
  const own = findMemberOnHost(evidence);
  const ownDisk = findDiskDelays(evidence).find(({ member, grade }) => member === own && grade !== 'past');
  const hasSlowRequests = (findOwnLog(evidence)?.slowRequests?.groups.length ?? 0) > 0;
  const wasTooShort = findOwnLoad(evidence)?.host?.known === true && findHostLoad(evidence) === undefined;
  const isDiskContended = (findHostLoad(evidence)?.pressure?.io ?? 0) >= ioPressureMin;
  const hasSlowWrite = measured.some(({ metrics }) =>
    diskWrites.some((write) => (metrics[write]?.recent?.p99Ms ?? 0) > diskWarningMs.backendCommit),
  );
  const mayBeStalled =
    listUnresponsive(evidence).length > 0 &&
    evidence.load?.members.some(({ metrics }) => hasEverStalled(metrics));
  const reasons = [
    [ownDisk?.grade !== 'stalled' && (hasSlowWrite || mayBeStalled), 'a disk write was slow', diskWindowMs],
    [shortage?.kind === 'cpu-limit', 'etcd is throttled', lastingWindowMs],
    [
      measured.some(({ metrics }) => mayGrow(metrics.readings)),
      'watchers or leases may be leaking',
      lastingWindowMs,
    ],
    [hasUncheckedTotals(evidence), 'disk writes were slow', totalsWindowMs],
    [
      // This program's own start causes short waits for a CPU, and the log also has requests from minutes ago.
      shortage && (!shortage.isMild || (hasSlowRequests && isSlowNow(shortage.member))),
      'etcd waits for CPU time or memory',
      culpritWindowMs,
    ],
    [wasTooShort && own && (!own.status.known || hasSlowRequests), 'etcd is slow', culpritWindowMs],
    [ownDisk && (ownDisk.grade !== 'some-writes' || isDiskContended), 'the disk is slow', culpritWindowMs],
    [findBusyMembers(evidence).length > 0, 'clients are busy', culpritWindowMs],
  ] as const;
  const found = reasons.find(([applies]) => applies);
  return found && { reason: found[1], durationMs: found[2] };
}

/** Asks the member's own counters, because a latency that is measured here includes this program's work. */
function isSlowNow({ metrics }: MemberEvidence): boolean {
  if (!metrics.known) {
    return true;
  }
  const { slowApplies, slowReadIndexes, lateHeartbeats } = metrics.value;
  return [slowApplies, slowReadIndexes, lateHeartbeats].some((count) => (count?.recent ?? 0) > 0);
}

/** A member that is throttled by its CPU limit waits for the next CFS period, which begins within 100 ms. */
const slowProbeMs = 50;

/** True if the cluster shows a sign of slowness. The inspector measures the load only then. */
export const showsSlowness = (evidence: ClusterEvidence): boolean =>
  listLocalViews(evidence).some(isViewSlow);

function isViewSlow(evidence: ClusterEvidence): boolean {
  const own = findMemberOnHost(evidence);
  const slowProbes = evidence.history.samples
    .slice(-9)
    .filter(({ members }) => members.some(({ id, latencyMs }) => id === own?.id && latencyMs >= slowProbeMs));
  const [earlier, later] = own?.metrics.known === true ? own.metrics.value.readings.slice(-2) : [];
  return (
    listUnresponsive(evidence).length > 0 ||
    slowProbes.length >= 2 ||
    (later?.slowApplies ?? 0) > (earlier?.slowApplies ?? 0) ||
    planForMember(evidence) !== undefined
  );
}
