/** Runs `ctl` and `utl`. They parse their own arguments, also `--debug`, so their start needs nothing of `cli.ts`. */

import { InvariantError } from '../base/errors/invariant-error.js';
import { findCommand } from '../commands/registry.js';
import { exitOnUnhandledErrors, processIo } from '../commands/shared/process-io.js';

/** @returns the exit code */
export async function main([name = '', ...rest]: readonly string[]): Promise<number> {
  const io = processIo();
  exitOnUnhandledErrors();
  const command = await findCommand(name)?.load();
  if (command === undefined) {
    throw new InvariantError(`there is no command ${name}`);
  }
  return command.run({ operands: [], flags: new Map(), rest, io });
}
