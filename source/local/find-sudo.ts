import { basename, dirname } from 'node:path';
import { shellWord } from '../../node-core/shared/shell-word.js';
import type { Sudo } from '../base/sudo/add-sudo.js';
import { needsSudo } from '../base/sudo/needs-sudo.js';
import { extendPath, localDirectory } from '../base/sudo/program-path.js';
import { safeText } from '../base/text/safe-text.js';
import type { Environment } from '../etcd/connect/flags.js';
import { findOwnProgram } from './own-program.js';

/** The part of sudo's PATH that all Linux distributions have. */
const commonDirectories = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** `SUDO_COMMAND` of `sudo env PATH=… etcdscope` and `sudo -i etcdscope`. The next plain sudo does not have their PATH. */
const ownPath = /\sPATH=|^\S*\/bash (?:--login )?-c /u;

/** Undefined unless the operator's next command also needs sudo. When in doubt it does, which is harmless for root. */
export function findSudo(env: Environment): Sudo | undefined {
  const { PATH: path = '', SUDO_COMMAND: command = '' } = env;
  if (!needsSudo(env)) {
    return undefined;
  }
  const directories = ownPath.test(command) ? commonDirectories : path.split(':');
  return {
    etcdscope: formatOwnProgram(env, directories),
    uid: Number(env['SUDO_UID']),
    gid: Number(env['SUDO_GID']),
    ...(path === '' || directories.includes(localDirectory) ? {} : { path: safeText(extendPath(path)) }),
  };
}

/** The sudo that a caller without root would use. The commands for a mounted host are typed on that host, and get none. */
export function findMissingSudo(env: Environment): Sudo | undefined {
  const [uid = 0, gid = 0] = [process.geteuid?.(), process.getegid?.()];
  return uid === 0 || env['ETCDSCOPE_ROOT'] ? undefined : { etcdscope: formatOwnProgram(env), uid, gid };
}

/**
 * sudo has its own PATH and drops variables, so this names the program's files and repeats ETCDSCOPE_ROOT.
 * @param directories the PATH of sudo
 */
export function formatOwnProgram(
  { ETCDSCOPE_ROOT: root }: Environment,
  directories: readonly string[] = commonDirectories,
): string {
  const files = [process.execPath, ...findOwnProgram()];
  const file = files.at(-1) ?? '';
  const isInPath = basename(file) === 'etcdscope' && directories.includes(dirname(file));
  return [
    ...(root ? [`ETCDSCOPE_ROOT=${shellWord(safeText(root))}`] : []),
    ...(isInPath ? ['etcdscope'] : files.map((word) => shellWord(safeText(word)))),
  ].join(' ');
}
