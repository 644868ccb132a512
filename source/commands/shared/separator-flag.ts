import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { parseSeparator } from '../../keyspace/tree/separator.js';
import { type FlagSpec, type FlagValues, UsageError } from './command.js';
import { parseKeyOperand } from './key-range.js';

/** @param byDefault the default, as the help describes it */
export const createSeparatorFlag = (byDefault: string): FlagSpec => ({
  name: 'separator',
  type: 'string',
  placeholder: 'TEXT',
  description: `the separator between names, such as : or \\x00, or none (default: ${byDefault})`,
});

/**
 * Parses `--separator`, which `--hex` makes hexadecimal. undefined when it is not given. @throws UsageError
 */
export function parseSeparatorFlag(flags: FlagValues): ByteString | undefined {
  const text = flags.get('separator');
  if (typeof text !== 'string') {
    return undefined;
  }
  const separator = flags.has('hex') ? fromBytes(parseKeyOperand(text, true)) : parseSeparator(text);
  if (separator !== undefined) {
    return separator;
  }
  throw new UsageError(
    `${JSON.stringify(text)} is not a separator; use plain text, \\x00 for a byte, \\\\ for a backslash, or none`,
  );
}
