import { shellWord } from '../../../../node-core/shared/shell-word.js';
import { safeText } from '../../../base/text/safe-text.js';
import { type CommandFlags, endpointPlaceholder, pinCluster } from '../../../messages/command-flags.js';
import type { PlanCheck, PlanDraft } from '../plan.js';
import { failCheck } from '../plan-checks.js';

/**
 * While the original of a member is down, its clone looks like a host with a new address. Such a host may still read,
 * and bring its member back: by a plan for the host, or by a new peer URL.
 */
export function checkClone(
  { host, steps, evidence }: PlanDraft,
  flags: CommandFlags | undefined,
): readonly PlanCheck[] {
  const isAllowed = steps.every(({ kind }) => kind === 'save-snapshot' || kind === 'update-member');
  if (flags?.mayBeClone !== true || host !== undefined || isAllowed) {
    return [];
  }
  // The endpoint of this host's files, and its server name, belong to the member that is down.
  const others = pinCluster(flags).etcdscope.filter(
    (word) => !/^--(?:endpoints|tls-server-name)=/u.test(word),
  );
  const endpoint = evidence?.members.find(({ status }) => status.known)?.endpoint ?? endpointPlaceholder;
  const naming = safeText([`--endpoints=${endpoint}`, ...others].map(shellWord).join(' '));
  return [
    failCheck(
      `this host lacks the address of its etcd member, so it may be a clone, and the change would reach the cluster of the original. If you mean that cluster, run etcdscope with ${naming}`,
    ),
  ];
}
