import { quote } from './format.js';

const spellings = {
  0: /^(?:0[xX](?:_?[\da-fA-F])+|0[bB](?:_?[01])+|0[oO](?:_?[0-7])+|0(?:_?[0-7])*|[1-9](?:_?\d)*)$/u,
  10: /^\d+$/u,
  16: /^[\da-fA-F]+$/u,
};

/**
 * Parses 64 bits as Go's `strconv.ParseInt` and `ParseUint` do. With base 0, the text's prefix gives the base.
 * @param refuse makes the error that is thrown from Go's text
 */
export function parseInteger(
  text: string,
  type: 'Int' | 'Uint',
  base: keyof typeof spellings,
  refuse: (reason: string) => Error,
): bigint {
  const fail = (problem: string) => refuse(`strconv.Parse${type}: parsing ${quote(text)}: ${problem}`);
  const digits = type === 'Int' ? text.replace(/^[+-]/u, '') : text;
  if (!spellings[base].test(digits)) {
    throw fail('invalid syntax');
  }
  const literals = {
    0: digits.replaceAll('_', '').replace(/^0(?=\d)/u, '0o'),
    10: digits,
    16: `0x${digits}`,
  };
  const value = BigInt(literals[base]) * (text.startsWith('-') ? -1n : 1n);
  if (value !== (type === 'Int' ? BigInt.asIntN(64, value) : BigInt.asUintN(64, value))) {
    throw fail('value out of range');
  }
  return value;
}
