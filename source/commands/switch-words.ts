/** In `--dry-run false`, etcdctl reads `false` as an operand, and released versions read it as the switch's value. */

import type { Token } from '../base/command-line/tokenize.js';
import { type Command, countOperands, type FlagSpec, UsageError } from './shared/command.js';
import type { FlagName } from './shared/flag-name.js';

export type Usage = Pick<Command, 'operands' | 'minOperands' | 'flags'>;

/** The required operands of actions that can be any text. */
const requiredTexts = ['KEY', 'NAME', 'USER', 'ROLE'];

/** The optional operands that can be any text, each with the flags that exclude it. */
const optionalTexts = new Map<string, readonly FlagName[]>([
  ['[KEY]', ['namespace']],
  ['[VALUE]', ['file', 'from-revision', 'ignore-value']],
  ['[RANGE_END]', ['prefix', 'from-key']],
  ['[PROPOSAL]', ['listen']],
  ['[COMMAND...]', []],
]);

/**
 * Treats `true` or `false` after a switch as an operand if the command lacks an operand. Otherwise it stays
 * the switch's value.
 * @throws UsageError if a command that changes something can be read both ways
 */
export function resolveSwitchWords(
  tokens: readonly Token<FlagSpec>[],
  usage: Usage,
): readonly Token<FlagSpec>[] {
  const flags = tokens.filter((token) => token.kind === 'flag');
  refuseAnswerAsRangeEnd(tokens, usage);
  const [word, second] = flags.filter(
    ({ flag, valueAt }) => flag?.type === 'boolean' && valueAt !== undefined,
  );
  if (word?.value === undefined || word.valueAt === undefined) {
    return tokens;
  }
  const operands = tokens.filter((token) => token.kind === 'operand');
  const forms = usage.operands.split(' | ').map((form) => form.split(' '));
  const next = (forms.find(([action]) => action === operands[0]?.value) ?? forms[0])?.[operands.length] ?? '';
  const isNeeded = operands.length < countOperands(usage).min || requiredTexts.includes(next);
  const isChange = usage.flags.some(({ name }) => name === 'dry-run');
  // `--yes false` must never turn into a yes.
  const isDenial = word.value === 'false' && (isChange || word.flag?.name === 'yes');
  if (isNeeded && second === undefined && !isDenial) {
    const operand = { kind: 'operand', value: word.value, at: word.valueAt } as const;
    return tokens.toSpliced(tokens.indexOf(word), 1, { ...word, value: undefined }, operand);
  }
  const isGiven = (name: FlagName) =>
    flags.some(({ flag, value }) => flag?.name === name && value !== 'false');
  if (isNeeded || (isChange && optionalTexts.get(next)?.some(isGiven) === false)) {
    const { text, value } = word;
    throw new UsageError(
      `${text} ${value} is ambiguous; write ${text}=${value} to set the flag, or put ${value} before the flags if it is an operand`,
    );
  }
  return tokens;
}

/** `del /a --yes no` would delete every key from `/a` to `no`, without a question. */
function refuseAnswerAsRangeEnd(tokens: readonly Token<FlagSpec>[], usage: Usage): void {
  const end = tokens.filter((token) => token.kind === 'operand')[1];
  const before = end && usage.operands === 'KEY [RANGE_END]' ? tokens[tokens.indexOf(end) - 1] : undefined;
  const isAfterYes = before?.kind === 'flag' && before.flag?.name === 'yes' && before.value === undefined;
  if (isAfterYes && /^(?:[01yn]|yes|no|on|off|true|false)$/iu.test(end?.value ?? '')) {
    throw new UsageError(
      `--yes ${end?.value} is ambiguous, because --yes takes no value; put ${end?.value} before the flags if it is the end of the range`,
    );
  }
}
