import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { selectMember } from '../../../etcd/distributions/printed-steps.js';
import type { TypedCommand } from '../../../messages/typed-command.js';

/** On a host with several members, a command that replaces a member's data must name that member. */
export function aimAtMember(command: TypedCommand, etcd: HostEtcd): TypedCommand {
  const { words } = command;
  const replacesData =
    command.program === 'etcdscope' &&
    command.target !== 'other-host' &&
    (words[0] === 'rescue' || words[0] === 'rejoin');
  return replacesData && !words.includes('--data-dir')
    ? { ...command, words: [...words, ...selectMember(etcd)] }
    : command;
}
