import { namesNothing } from '../../actions/edit/selection.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { type FlagSpec, type Invocation, UsageError } from '../shared/command.js';
import { type FlagChanges, repeatCommandLine } from '../shared/repeat-command-line.js';

export const allKeysFlag: FlagSpec = {
  name: 'all-keys',
  type: 'boolean',
  description: 'accept a prefix or a range that names nothing, such as "" or /, and so can reach all keys',
};

/**
 * Stops a script whose variable is not set. The rule reads only the arguments, so it does not depend on which keys exist.
 * @param starts the prefixes, and the first keys of the ranges, in which the command removes or replaces keys
 * @param hidden the flags that the printed command must not repeat as they were typed
 * @throws UsageError
 */
export function requireNamedKeys(
  starts: readonly ByteString[],
  { flags, io }: Invocation,
  hidden: FlagChanges = {},
): void {
  if (starts.some(namesNothing) && !flags.has(allKeysFlag.name)) {
    const command = repeatCommandLine({ ...hidden, 'all-keys': true }, io.env);
    throw new UsageError(
      `nothing was done: a prefix or a range names nothing, so it can reach all keys. In a script, check for a variable that is not set. If you mean all keys, run:\n  ${command}`,
    );
  }
}
