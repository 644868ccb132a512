import { byteSize, duration, percent, perSecond, shortDuration } from '../../../base/text/quantities.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import type { HostLoad } from '../../evidence/load/evidence.js';
import { isFailing } from '../../evidence/load/failing-members.js';
import { lastingWindowMs } from '../../evidence/load/plan-measurement.js';
import { exceedsMemoryLimit, findShortage, type Shortage } from '../../evidence/load/shortage.js';
import { listBrokenPaths, type PathFault } from '../../evidence/peers/broken-paths.js';
import { needsReplacementData, type StartCause } from '../../evidence/start/cause.js';
import type { Advice } from '../../result/finding.js';
import { type Codes, defineRule, type Verdict } from '../rule.js';
import { describeCompetitors, formatCores, suggestLifting } from './culprits.js';

const codes = {
  'cpu-shortage': {
    severities: ['remark', 'warning', 'critical'],
    when: 'etcd gets too little CPU time. It is critical if the shortage is severe and the member fails requests.',
    threshold:
      'Remark: etcd is throttled 20 % of the time, steal time reaches 30 %, or etcd waits for a CPU twice as long as it runs.<br>Warning: etcd stays throttled 50 % of the time.',
  },
  'memory-shortage': {
    severities: ['remark', 'warning', 'critical'],
    when: 'etcd gets too little memory. It is critical if the shortage is severe and the member fails requests.',
    threshold:
      "etcd has 20 major page faults per second while memory is scarce, or it exceeds its cgroup's `memory.high` by 5 %.",
  },
} satisfies Codes;
export const hostResourcesRule = defineRule({
  id: 'host-resources',
  subject: 'processes',
  section: 'host',
  traits: ['about-shortage'],
  codes,
  judge: judgeHostResources,
});

/** Short waits for a CPU are only worth a remark if another program uses this many cores. */
const competitorCoresMin = 0.5;

/** A shortage is only a remark. `explainSymptoms` makes it a warning if another finding proves that etcd is harmed. */
function judgeHostResources(evidence: ClusterEvidence): readonly Verdict<keyof typeof codes>[] {
  const shortage = findShortage(evidence);
  const competitorCores = shortage?.load.competitors?.cpu[0]?.amount ?? 0;
  if (shortage === undefined || (shortage.isMild && competitorCores < competitorCoresMin)) {
    return [];
  }
  const { member, load, kind, isSevere, isMild } = shortage;
  const { state, figures, ...advice } = describeShortage(evidence, shortage);
  const isLastingThrottle = (load.cpuLimit?.throttled ?? 0) >= 0.5 && load.seconds * 1000 >= lastingWindowMs;
  const name = memberLabel(member);
  return [
    {
      ...(isSevere && isFailing(evidence, member) && !hasOwnFault(evidence)
        ? { severity: 'critical', link: 'host' }
        : { severity: isLastingThrottle ? 'warning' : 'ok' }),
      code: kind === 'memory' ? 'memory-shortage' : 'cpu-shortage',
      subject: name,
      ...(!isMild && { explainsSlowness: true }),
      title: `${name} ${state}`,
      why: 'requests and heartbeats wait, so the member may also measure slow fsyncs and round trips',
      evidence: [...figures, describePressure(load)],
      ...advice,
    },
  ];
}

/** A shortage can bring these about. */
const timeoutCauses: readonly StartCause['id'][] = ['peers-unreachable', 'probe-failed'];

/** These faults of a path are concluded from a timeout. */
const timeoutSteps: readonly PathFault['step'][] = [
  'name',
  'tcp',
  'large-packets',
  'dial',
  'no-calls',
  'own-port',
];

/** More CPU time or memory would not bring back a member whose configuration, data, membership or peer path is wrong. */
const hasOwnFault = (evidence: ClusterEvidence): boolean =>
  listBrokenPaths(evidence).some(({ fault }) => !timeoutSteps.includes(fault.step)) ||
  findDownMember(evidence)?.causes.some(
    (cause) =>
      (cause.concerns === 'configuration' && !timeoutCauses.includes(cause.id)) ||
      needsReplacementData(cause),
  ) === true;

const describePressure = ({ pressure, seconds }: HostLoad): string =>
  pressure === undefined
    ? `measured for ${duration(seconds * 1000)}, on a kernel without /proc/pressure`
    : `pressure on the host in ${duration(seconds * 1000)}: CPU ${percent(pressure.cpu)}, I/O ${percent(pressure.io)}, memory ${percent(pressure.memory)}`;

function describeShortage(
  evidence: ClusterEvidence,
  { kind, load, isMild }: Shortage,
): Advice & { readonly state: string; readonly figures: readonly string[] } {
  const { cpuCores, cpuWait, cpuLimit, memoryLimit, majorFaults, swapBytes } = load;
  switch (kind) {
    case 'cpu-limit':
      return {
        state: 'is throttled by its CPU limit',
        figures: [
          `its cgroup has a limit of ${formatCores(cpuLimit?.cores ?? 0)}, and was throttled for ${percent(cpuLimit?.throttled ?? 0)} of the time`,
        ],
        next: 'remove or raise the limit: resources.limits.cpu of its pod, or CPUQuota of its unit',
      };
    case 'cpu-steal':
      return {
        state: 'is short of CPU: the hypervisor takes it away',
        figures: [`${percent(load.steal)} of the host’s CPU time is steal time`],
        next: 'check whether the virtual machine has used up its CPU credits, and give it dedicated CPUs',
      };
    case 'cpu-contention':
      return {
        state: isMild ? 'competes with other processes for the CPUs' : 'is short of CPU',
        figures: [
          `etcd got ${formatCores(cpuCores)}, and its threads waited for a CPU ${shortDuration(1000 * (cpuWait?.seconds ?? 0))} per second`,
          ...describeCompetitors(evidence, 'cpu'),
        ],
        next: 'limit or move the processes that use the CPUs, or raise etcd’s share: resources.requests.cpu of its pod, or CPUWeight of its unit',
      };
    case 'memory': {
      const faults = `major page faults ${perSecond(majorFaults)}${swapBytes > 0 ? `, ${byteSize(swapBytes)} of etcd in swap` : ''}`;
      const [origin, isExceeded] = [load.limitOrigins?.memory, exceedsMemoryLimit(memoryLimit)];
      return memoryLimit !== undefined && (memoryLimit.isReached || isExceeded)
        ? {
            state: 'is at its memory limit',
            figures: [
              `its cgroup has reached its limit of ${byteSize(memoryLimit.bytes)}`,
              isExceeded
                ? `it needs ${byteSize(memoryLimit.excessBytes ?? 0)} more, so the kernel makes it sleep`
                : faults,
              origin?.text ?? [],
            ].flat(),
            ...suggestLifting(
              origin,
              'raise the limit, so that the database fits too: resources.limits.memory of its pod, or MemoryMax and MemoryHigh of its unit',
            ),
          }
        : {
            state: 'is short of memory',
            figures: [faults, ...describeCompetitors(evidence, 'memory')],
            next: 'limit or move the processes that use the memory, or add memory to the host',
          };
    }
  }
}
