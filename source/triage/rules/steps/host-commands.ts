import { safeText } from '../../../base/text/safe-text.js';
import { controlPlaneOf } from '../../../etcd/distributions/registry.js';
import { matchProgram } from '../../../etcd/distributions/steps/pods.js';
import { showService } from '../../../etcd/distributions/supervisors/unit.js';
import { hostCommand, shellCommand, type TypedCommand } from '../../../messages/typed-command.js';
import { type Fact, quoteOwnLog } from '../../evidence/facts.js';
import type { HostEvidence } from '../../evidence/kubernetes/evidence.js';
import { findHostname, findUnit } from '../../evidence/kubernetes/host-state.js';

/** @param node undefined if any node of the cluster will do */
export const isThisNode = (host: HostEvidence | undefined, node: string | undefined): boolean =>
  host !== undefined &&
  (node === undefined || [host.node?.name, findHostname(host)].includes(node.toLowerCase()));

/**
 * Commands that show why a control plane component does not run. They need no API server. Without a known
 * host they assume static pods, which kubeadm and most other installers use.
 */
export function showProgram(
  host: HostEvidence | undefined,
  program: string,
  node?: string,
): readonly TypedCommand[] {
  const isHere = isThisNode(host, node);
  const { unit = findUnit(host, program)?.unit, crictl } = controlPlaneOf(host);
  if (unit !== undefined) {
    return showService(unit, isHere);
  }
  return [
    crictl !== undefined
      ? hostCommand(...crictl, 'ps', '-a', '--name', program)
      : hostCommand('pgrep', '-l', ...matchProgram(program)),
    // The file is readable even if the container runtime does not respond.
    {
      ...shellCommand('tail', '-n', '50', `/var/log/pods/*_${program}-*/${program}/*.log`),
      log: isHere ? { name: program, source: { kind: 'component', program } } : 'elsewhere',
    },
  ];
}

/** The program’s last log line on this host, as a part of the evidence. Empty if it did not end by itself. */
export function describeLastLogLine(host: HostEvidence | undefined, program: string): readonly Fact[] {
  const lastLogLine = (findUnit(host, program) ?? host?.staticPods.find((pod) => pod.program === program))
    ?.lastLogLine;
  return lastLogLine === undefined ? [] : [quoteOwnLog(safeText(lastLogLine), ' on this host ends with')];
}

/** Commands that show why a kubelet does not report. */
export const showKubelet = (host: HostEvidence | undefined, node?: string): readonly TypedCommand[] =>
  showService(controlPlaneOf(host).agentUnit ?? 'kubelet', isThisNode(host, node));
