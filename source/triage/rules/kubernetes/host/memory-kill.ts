import { clockTime } from '../../../../base/text/quantities.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import type { KubernetesEvidence, MemoryKill } from '../../../evidence/kubernetes/evidence.js';
import type { Advice } from '../../../result/finding.js';
import type { Verdict } from '../../rule.js';

export const killedForMemory = 'was killed for lack of memory';

export const adviseOnHostMemory: Advice = {
  next: 'find out what uses the memory of this host. Stop it, or add memory',
  commands: [hostCommand('ps', '-eo', 'rss,comm', '--sort=-rss')],
};

/** Replaces the evidence and the steps of a finding about a static pod, because its log does not show the kill. */
export function explainMemoryKill(
  { atMs, limitBytes }: MemoryKill,
  program: string,
  { host }: KubernetesEvidence,
): Pick<Verdict, 'evidence' | 'next' | 'commands' | 'traits'> {
  const end = `containerd reports OOMKilled at ${clockTime(atMs)}`;
  const path = host?.staticPods.find((pod) => pod.program === program)?.path;
  return limitBytes === undefined || path === undefined
    ? { evidence: `${end}, and names no memory limit`, ...adviseOnHostMemory }
    : {
        evidence: [end, `its memory limit is ${Math.round(limitBytes / 2 ** 20)}Mi`],
        next: 'raise or remove the memory limit in its manifest, and check that this host has that much memory free',
        commands: [hostCommand('grep', '-n', '-A3', 'limits:', path), hostCommand('free', '-m')],
        traits: ['outlasts-start'],
      };
}
