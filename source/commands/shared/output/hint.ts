/** Writes errors and hints to stderr. The commands in them get the caller's login and sudo. */

import { adaptText, type CommandFlags } from '../../../etcd/distributions/typed-command.js';
import type { CommandIo, Invocation } from '../command.js';
import { commandFlagsOf, unconnectedFlags } from '../command-flags.js';
import { write } from './write.js';

/** The key is stderr, because commands copy their `io`, and an error is printed after its connection is gone. */
const callers = new WeakMap<CommandIo['stderr'], { flags: CommandFlags; isResolved: boolean }>();

/** Takes the login from the command line and the variables, for the errors that precede a connection. */
export function setGivenLogin({ flags, io }: Pick<Invocation, 'flags' | 'io'>): void {
  const env = flags.has('context') ? {} : io.env;
  const given = commandFlagsOf({ flags, shell: io.env, env, defaults: undefined });
  callers.set(io.stderr, { flags: given, isResolved: false });
}

/** Only the first connection counts: a later connection may lead to another cluster, as in a copy. */
export function setResolvedLogin({ stderr }: CommandIo, flags: CommandFlags): void {
  if (callers.get(stderr)?.isResolved !== true) {
    callers.set(stderr, { flags, isResolved: true });
  }
}

export function writeHint({ stderr, env }: Pick<CommandIo, 'stderr' | 'env'>, text: string): Promise<void> {
  const login = callers.get(stderr)?.flags.login ?? [];
  return write(stderr, adaptText(text, { ...unconnectedFlags(env), login }));
}
