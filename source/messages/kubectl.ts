/** kubectl and helm act on their current context, which may be another cluster than the examined one. */

import { safeText } from '../base/text/safe-text.js';
import { type CommandFlags, noCommandFlags } from './command-flags.js';
import { hostCommand, type TypedCommand } from './typed-command.js';

type Program = 'kubectl' | 'helm';

/** Returns a command that must get a kubeconfig, or a sentence about its cluster. */
export const changeWithKubectl = (...words: readonly string[]): TypedCommand => ({
  ...hostCommand('kubectl', ...words),
  needsKubeconfig: true,
});

export const addKubeconfig = <T extends TypedCommand>(command: T, path: string): T =>
  command.needsKubeconfig ? { ...command, words: [...command.words, `--kubeconfig=${path}`] } : command;

/** @param which such as `with the node cp1` */
export const nameKubectlCluster = (which = 'that this data is from', program: Program = 'kubectl'): string =>
  `${program} must point to the cluster ${safeText(which)}`;

/** The sentence that accompanies a command without a kubeconfig. */
export function describeKubectlTarget(
  { etcdctl: { endpoints } }: CommandFlags = noCommandFlags,
  program?: Program,
): string {
  return `${nameKubectlCluster(endpoints ? `of the etcd at ${endpoints.split(',')[0]}` : undefined, program)}.`;
}
