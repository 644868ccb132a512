/** Finds what changes something in the registry's data. A path counts as written unless it is listed here as read. */

import type { Command } from '../../../source/commands/shared/command.js';
import type { Operation } from './operations/operation.js';

const pathPattern = /\b(?:FILE|DIR|PATH)\b/u;
const inputFlags =
  /^(?:file|backups|identity|encryption-provider-config|token-file|sort-by|(?:to|dest)-(?:cacert|cert|key|password-file))$/u;

const outOfScope = new Set([
  // These only read.
  ...['open', 'decode', 'hashkv', 'check upgrade', 'member list'],
  ...['snapshot list', 'snapshot status', 'snapshot verify', 'snapshot drill'],
  // This starts a server of its own.
  'local',
]);

/** Returns the arguments that make a command change something, such as `user add` or `triage --report`. */
function listChanges({ name, operands, flags }: Command): string[][] {
  return operands.split(' | ').flatMap((form) => {
    const action = /^\[?([a-z][a-z-]*)/u.exec(form)?.[1];
    const command = action === undefined ? name : `${name} ${action}`;
    const own = flags.filter(({ actions }) => actions?.includes(action ?? '') ?? true);
    const hasPlan = own.some((flag) => flag.name === 'dry-run');
    const outputs = own
      .filter((flag) => pathPattern.test(flag.placeholder ?? '') && !inputFlags.test(flag.name))
      // A plan finds the member's directories by itself.
      .filter((flag) => !(hasPlan && /^(?:data|wal)-dir$/u.test(flag.name)))
      .map((flag) => [command, `--${flag.name}`]);
    return outOfScope.has(command)
      ? []
      : [...(hasPlan || pathPattern.test(form) ? [[command]] : []), ...outputs];
  });
}

/** Returns the changes that no operation runs. The drop-ins `ctl` and `utl` declare no flags, and so no changes. */
export const findUncovered = (commands: readonly Command[], operations: readonly Operation[]): string[] =>
  commands
    .flatMap(listChanges)
    .filter(
      ([command, flag]) =>
        !operations.some(
          ({ line }) =>
            `${line} `.startsWith(`${command} `) && (flag === undefined || line.split(' ').includes(flag)),
        ),
    )
    .map((change) => change.join(' '));
