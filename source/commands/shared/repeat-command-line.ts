import { oncePerRun } from '../../base/current-run.js';
import type { Environment } from '../../etcd/connect/flags.js';
import { readCallerFlags } from '../../messages/caller.js';
import { commandText } from '../../messages/command-text.js';
import { onExamined } from '../../messages/typed-command.js';
import { givenCommandFlags, isConnectionFlag } from './command-flags.js';
import type { FlagName } from './flag-name.js';
import { type Arguments, joinArguments, listFlagWords } from './repeat-arguments.js';

/** The new values of some flags. Undefined removes a flag. */
export type FlagChanges = { readonly [Name in FlagName]?: string | true | undefined };

interface TypedLine extends Arguments {
  readonly command: { readonly name: string };
}

const findRun = oncePerRun((): { line: TypedLine } => ({
  line: { command: { name: '' }, operands: [], flags: new Map() },
}));

/** Keeps the command line, because commands pass on changed copies of their invocation. */
export function setTypedLine(line: TypedLine): void {
  findRun().line = line;
}

/**
 * Returns a command line with some flags changed, and without a password. It names the cluster also if a variable or
 * the current context has chosen that cluster.
 * @param replaced the parts that differ from the command line as it was typed
 */
export function repeatCommandLine(
  changes: FlagChanges,
  env: Environment,
  replaced: Partial<TypedLine> = {},
): string {
  const line = { ...findRun().line, ...replaced };
  const { command, operands, flags } = line;
  const changed = Object.entries(changes)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => (value === true ? `--${name}` : `--${name}=${value}`));
  const kept = [...flags]
    .map(([name]) => name as FlagName)
    .filter((name) => !(name in changes || isConnectionFlag(name)));
  const own = [...changed, ...listFlagWords(kept, line)];
  const caller = readCallerFlags();
  // The caller's flags name only the first of two connections.
  const given = givenCommandFlags(command.name, flags, env).etcdscope.filter((word) => !own.includes(word));
  return commandText(onExamined(...joinArguments(command.name, operands, own)), {
    ...caller,
    keyring: [],
    etcdscope: [...(caller.currentContext ?? []), ...given],
  });
}
