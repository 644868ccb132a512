/** Commands are written for a root shell. This rewrites them for the shell of a user who called through sudo. */

import { shellWord } from '../../../node-core/shared/shell-word.js';

export interface Sudo {
  /** The shell words that start this program after `sudo`. */
  readonly etcdscope: string;
  /** A PATH with /usr/local/bin, if the PATH of sudo lacks it. */
  readonly path?: string;
  /** The ids of the user. */
  readonly uid: number;
  readonly gid: number;
}

/** These programs use the user's own credentials, which root does not have. */
const userClients = /^(?:sudo|kubectl|oc|helm|kops|rke|aws|gcloud|etcd-manager-ctl)\s/u;
const unprivileged = /^(?:printf|echo|curl|getent|ping|vmstat)\s|^true$/u;
/** These programs are usually installed in /usr/local/bin. */
const localPrograms =
  /(?:^|[\s(])(?:k3s|rke2|k0s|crictl|etcd|etcdctl|etcdutl|kubeadm|kubectl) |rke2-killall/u;
/** sudo runs no builtins, and the user's shell would expand patterns and open files without root's rights. */
const shellSyntax = /[$*?[<>({&|;]|^(?:!|type|command)\s/u;

/** @param line one command or chain. It may continue over several lines */
export function addSudo(line: string, sudo: Sudo | undefined): string {
  if (sudo === undefined || line.startsWith('# ')) {
    return line;
  }
  const parts = splitCommands(line);
  // Talos has no shell, so its procedures are typed on a workstation.
  if (parts.some((part) => part.startsWith('talosctl '))) {
    return line;
  }
  // A variable reaches only the commands of the same shell.
  return parts.length > 1 && parts.some(isAssignment)
    ? runAsRoot(line, sudo)
    : parts.map((part, at) => (at % 2 === 0 && needsRoot(part) ? runAsRoot(part, sudo) : part)).join('');
}

const isAssignment = (command: string): boolean => /^\w+=\S*$/u.test(maskShell(command));

/** Returns the commands at the even indexes, and the operators with their spaces between them. */
function splitCommands(line: string): readonly string[] {
  const operators = [...maskShell(line).matchAll(/\s*(?:&&|\|\|?|;)\s*/gu)];
  const cuts = [0, ...operators.flatMap(({ index, 0: text }) => [index, index + text.length])];
  return cuts.map((start, at) => line.slice(start, cuts[at + 1]));
}

function needsRoot(command: string): boolean {
  if (userClients.test(command)) {
    return /^kubectl .*--kubeconfig/u.test(command);
  }
  if (unprivileged.test(command)) {
    return maskShell(command).includes('>');
  }
  return command !== '' && !isAssignment(command);
}

function runAsRoot(command: string, { etcdscope, path }: Sudo): string {
  const named = command.replace(/^etcdscope(?= |$)/u, () => etcdscope);
  const mask = maskShell(command);
  const start = path !== undefined && localPrograms.test(command) ? `env PATH=${shellWord(path)} ` : '';
  return `sudo ${start}${shellSyntax.test(mask) ? `sh -c ${shellWord(named)}` : named}`;
}

const closers: Readonly<Record<string, string>> = { "'": "'", '"': '"', '(': ')', '{': '}' };

/**
 * Returns a text of the same length that shows only the top level of a shell command, so that a pattern can find its
 * operators. Quoted and grouped characters become `_`, except for a `$` that the shell expands. A line continuation
 * becomes spaces.
 */
function maskShell(command: string): string {
  const open: string[] = [];
  return command.replaceAll(/\\\n|\\[^']|\$\(|\\'|[\s\S]/gu, (token) => {
    const closer = open.at(-1);
    const last = token.slice(-1);
    if (closer === "'") {
      open.length -= Number(last === "'");
      return '_'.repeat(token.length);
    }
    if (token.startsWith('\\')) {
      return (last === '\n' && closer === undefined ? ' ' : '_').repeat(token.length);
    }
    const opened = closer === '"' && token !== '$(' ? undefined : closers[last];
    if (token === closer) {
      open.pop();
    } else if (opened !== undefined) {
      open.push(opened);
    }
    const isShown = token.startsWith('$') || (closer === undefined && !`'"`.includes(token));
    return isShown ? token : '_'.repeat(token.length);
  });
}
