/** As in etcdctl, a switch takes a value only after `=`. In `--dry-run false`, the `false` would be an operand. */

import type { FlagToken, Token } from '../base/command-line/tokenize.js';
import { type Command, countOperands, type FlagSpec, UsageError } from './shared/command.js';

export type Usage = Pick<Command, 'operands' | 'minOperands' | 'flags'>;

/**
 * Refuses an operand that may be meant as the value of the switch before it. Otherwise `del /a --yes false` would
 * delete every key from `/a` to `false` without a question, and `get /a --keys-only true` would list that range.
 * @throws UsageError
 */
export function refuseSwitchValues(tokens: readonly Token<FlagSpec>[], usage: Usage): void {
  const operands = tokens.filter((token) => token.kind === 'operand');
  const isChange = usage.flags.some(({ name }) => name === 'dry-run' || name === 'yes');
  // `get --prefix true` has only one meaning, because the command needs a key.
  if (!isChange && operands.length <= countOperands(usage).min) {
    return;
  }
  const rangeEnd = usage.operands === 'KEY [RANGE_END]' ? operands[1] : undefined;
  for (const [index, token] of tokens.entries()) {
    const before = tokens[index - 1];
    if (token.kind !== 'operand' || before?.kind !== 'flag' || !isBareSwitch(before)) {
      continue;
    }
    const [text, { value }] = [before.text, token];
    if (/^(?:true|false)$/iu.test(value)) {
      const setting = text === '--json' ? `leave out ${value}` : `write ${text}=${value} to set the flag`;
      throw new UsageError(
        `${text} ${value} is ambiguous; ${setting}, or put ${value} before the flags if it is an operand`,
      );
    }
    if (token === rangeEnd && before.flag?.name === 'yes' && /^(?:[01yn]|yes|no|on|off)$/iu.test(value)) {
      throw new UsageError(
        `--yes ${value} is ambiguous, because --yes takes no value; put ${value} before the flags if it is the end of the range`,
      );
    }
  }
}

/** `--json` is a switch too, although it sets the flag for the output format. */
const isBareSwitch = ({ flag, text, value }: FlagToken<FlagSpec>): boolean =>
  (flag?.type === 'boolean' && value === undefined) || text === '--json';
