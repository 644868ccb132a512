import { oncePerRun } from '../../base/current-run.js';
import type { Environment } from '../../etcd/connect/flags.js';
import { readCallerFlags } from '../../messages/caller.js';
import { commandText } from '../../messages/command-text.js';
import { onExamined } from '../../messages/typed-command.js';
import type { Command, Invocation } from './command.js';
import { givenCommandFlags } from './command-flags.js';
import type { FlagName } from './flag-name.js';

/** The new values of some flags. Undefined removes a flag. */
export type FlagChanges = { readonly [Name in FlagName]?: string | true | undefined };

interface TypedLine extends Pick<Invocation, 'operands' | 'flags' | 'repeated'> {
  readonly command: Pick<Command, 'name' | 'flags'>;
}

const findRun = oncePerRun((): { line: TypedLine } => ({
  line: { command: { name: '', flags: [] }, operands: [], flags: new Map() },
}));

/** Keeps the command line, because commands pass on changed copies of their invocation. */
export function setTypedLine(line: TypedLine): void {
  findRun().line = line;
}

/** Returns the command line as it was typed, with some flags changed, and without a password. */
export function repeatCommandLine(changes: FlagChanges, env: Environment): string {
  const { command, operands, flags, repeated } = findRun().line;
  const kept = command.flags
    .filter(({ name }) => !(name in changes))
    .flatMap(({ name }) =>
      (repeated?.get(name) ?? [flags.get(name)]).flatMap((each) => formatFlag(name, each)),
    );
  const own = [...kept, ...Object.entries(changes).flatMap(([name, value]) => formatFlag(name, value))];
  // The caller's flags name only the first of two connections.
  const connection = givenCommandFlags(command.name, flags, env).etcdscope.filter(
    (word) => !own.includes(word),
  );
  const given = { ...readCallerFlags(), keyring: [] };
  return operands.some((operand) => operand.startsWith('-'))
    ? commandText(onExamined(command.name, ...own, ...connection, '--', ...operands), {
        ...given,
        etcdscope: [],
      })
    : commandText(onExamined(command.name, ...operands, ...own), { ...given, etcdscope: connection });
}

function formatFlag(name: string, value: string | boolean | undefined): readonly string[] {
  if (value === undefined || value === false) {
    return [];
  }
  return [value === true ? `--${name}` : `--${name}=${value}`];
}
