/** Describes pods that crash for lack of memory. Only the kernel's log of their node says which limit was reached. */

import type { Group } from '../../../base/collections.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { OomKill, PodEvidence } from '../../evidence/kubernetes/evidence.js';
import type { Advice } from '../../result/finding.js';

/** A pod with another status has another problem by now. */
export const findOomKill = ({ status, oomKill }: PodEvidence): OomKill | undefined =>
  /^(?:Init:)?(?:CrashLoopBackOff|OOMKilled)$/u.test(status) ? oomKill : undefined;

export function describeMemoryLimit({ limit, isOfPod }: OomKill): string {
  return limit === ''
    ? 'it has no memory limit'
    : `${isOfPod ? 'its pod’s' : 'its'} memory limit is ${limit}`;
}

/** Returns `OOMKilled, memory limit 256Mi` if that is true of every pod in the group. */
export function nameOomKill(group: Group<PodEvidence>): string | undefined {
  const limit = findOomKill(group[0])?.limit;
  if (limit === undefined || group.some((pod) => findOomKill(pod)?.limit !== limit)) {
    return undefined;
  }
  return `OOMKilled, ${limit === '' ? 'no memory limit' : `memory limit ${limit}`}`;
}

export const adviseOnOomKill = ({ limit }: OomKill, node: string): Advice => ({
  next:
    limit === ''
      ? `on ${node}, read the kernel’s log, and find out what uses the node’s memory`
      : `on ${node}, read the kernel’s log. If oom_memcg names this pod’s cgroup, raise the limit. global_oom means that the node ran out of memory`,
  commands: [hostCommand('journalctl', '-k', '-n', '20', '--grep', 'oom-kill:')],
});
