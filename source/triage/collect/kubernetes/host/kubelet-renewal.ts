import { replaceWithRepair } from '../../../../etcd/distributions/steps/certificate-commands.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { observeOrDefault } from '../../../../host/observe.js';
import { type StartCause, hasCorrection } from '../../../evidence/start/cause.js';
import { renewKubelet } from '../../../rules/steps/kubeadm-commands.js';
import { readKubernetesHost } from './read-host.js';

/**
 * Adds the renewal commands to a cause about an expired kubelet certificate. `kube triage` has the same commands, but
 * cannot run while etcd is down.
 */
export async function addKubeletRenewal(host: HostFiles, cause: StartCause): Promise<StartCause> {
  const gap = { probe: 'reading the files of Kubernetes', hides: 'host' } as const;
  const node = (await observeOrDefault(gap, readKubernetesHost(host), undefined))?.evidence.node;
  const { next, commands } = node?.hasAuthorityKey
    ? replaceWithRepair('the certificate')
    : renewKubelet(node);
  return hasCorrection(cause) && commands !== undefined ? { ...cause, next, commands } : cause;
}
