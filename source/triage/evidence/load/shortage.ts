/**
 * Decides what this host's member is short of. A member that waits for memory or a CPU also measures slow fsyncs and
 * slow round trips, so its metrics alone would blame the disk or the network.
 */

import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { findLocal, findMemberOnHost } from '../host/own-member.js';
import { busyCoresMin, findBusyMembers } from './busy-members.js';
import { diskGuidanceMs, diskWarningMs, estimateFsyncMs } from './disk-delay.js';
import type { HostLoad, HostLoadEvidence } from './evidence.js';

export interface Shortage {
  readonly member: MemberEvidence;
  readonly load: HostLoad;
  readonly kind: 'memory' | 'cpu-limit' | 'cpu-steal' | 'cpu-contention';
  /** True if it is bad enough to make requests time out. */
  readonly isSevere: boolean;
  /** True for waits that are common on a busy host, and too short to rule out other causes. */
  readonly isMild?: boolean;
}

/** The kernel's counters are too coarse for a shorter time. */
const secondsMin = 0.3;
/** An fsync wakes a thread a few times. If it takes as long as this many waits for a CPU, the disk itself is slow. */
const waitsPerFsync = 20;

export function findOwnLoad(evidence: ClusterEvidence): HostLoadEvidence | undefined {
  const { load } = evidence;
  return load?.installations === undefined
    ? load
    : load.installations.find(({ key }) => key === findLocal(evidence)?.key);
}

/** Returns the resources of this host's member, if they were measured for long enough. */
export function findHostLoad(evidence: ClusterEvidence): HostLoad | undefined {
  const load = findOwnLoad(evidence);
  return load?.host?.known === true && load.host.value.seconds >= secondsMin ? load.host.value : undefined;
}

export function findShortage(evidence: ClusterEvidence): Shortage | undefined {
  const [member, load] = [findMemberOnHost(evidence), findHostLoad(evidence)];
  if (member === undefined || load === undefined) {
    return undefined;
  }
  const isBusy = findBusyMembers(evidence).some((each) => each.member === member);
  const found = findMemoryShortage(load) ?? findCpuShortage(load, estimateFsyncMs(evidence, member), isBusy);
  // Only a severe shortage explains a member that does not respond, because most hosts are a little short of something.
  return found !== undefined && (member.status.known || found.isSevere)
    ? { member, load, ...found }
    : undefined;
}

/**
 * Above `memory.high`, the kernel puts a process to sleep whenever it allocates, which needs no page fault. At 5 % above
 * it, each sleep takes over 100 ms.
 */
export const exceedsMemoryLimit = (limit: HostLoad['memoryLimit']): boolean =>
  limit !== undefined && (limit.excessBytes ?? 0) >= 0.05 * limit.bytes;

type Found = Pick<Shortage, 'kind' | 'isSevere' | 'isMild'> | undefined;

/**
 * Each sign is normal on its own: the first read of a database page is a major fault, the page cache fills any limit, and
 * pressure may come from the limit of another cgroup.
 */
function findMemoryShortage({ majorFaults, memoryLimit, swapBytes, pressure }: HostLoad): Found {
  if (exceedsMemoryLimit(memoryLimit)) {
    return { kind: 'memory', isSevere: true };
  }
  const isScarce = memoryLimit?.isReached === true || swapBytes > 0 || (pressure?.memory ?? 0) >= 0.1;
  // The kernel counts a fault as memory pressure only if its page was used often. Other faults count as I/O pressure.
  const isSevere =
    pressure === undefined
      ? majorFaults >= 200
      : pressure.memory >= 0.3 || (majorFaults >= 50 && pressure.io >= 0.2);
  return isScarce && majorFaults >= 20 ? { kind: 'memory', isSevere } : undefined;
}

function findCpuShortage(load: HostLoad, fsyncMs: number, hasBusyClients: boolean): Found {
  const { cpuCores, cpuWait, cpuLimit, steal, pressure } = load;
  const { seconds: waitSeconds = 0, averageMs = 0 } = cpuWait ?? {};
  const isDiskSlower = (thanMs: number): boolean => fsyncMs > Math.max(thanMs, waitsPerFsync * averageMs);
  if (isDiskSlower(diskWarningMs.walFsync)) {
    return undefined;
  }
  if (cpuLimit !== undefined && cpuLimit.throttled >= 0.2) {
    return { kind: 'cpu-limit', isSevere: cpuLimit.throttled >= 0.8 };
  }
  if (steal >= 0.3 && !isDiskSlower(diskGuidanceMs.walFsync / (1 - steal))) {
    return { kind: 'cpu-steal', isSevere: steal >= 0.8 };
  }
  const isWaiting = waitSeconds >= Math.max(0.3, 2 * cpuCores);
  const isSevere = averageMs >= 100 || waitSeconds >= Math.max(2, 50 * cpuCores);
  const isHostShort = isSevere || pressure === undefined || pressure.cpu >= pressure.io;
  // The threads of a member that works hard for its clients wait for each other.
  const isOwnWork = hasBusyClients && cpuCores >= busyCoresMin;
  return isWaiting && isHostShort && !isOwnWork && !isDiskSlower(diskGuidanceMs.walFsync)
    ? { kind: 'cpu-contention', isSevere, isMild: !isSevere && averageMs < 10 }
    : undefined;
}

/** Each client listener accepts this many connections fewer than the limit (etcd: embed/etcd.go, reservedInternalFDNum). */
export const reservedFiles = 150;
