/** Guesses where the keys of a range divide, from one of its keys. A wrong guess costs requests, and changes no result. */

import { type ByteString, keyAfter, prefixEnd, sharedLength } from '../../base/bytes/byte-string.js';

export interface Cut {
  /** The first key of the range, or the last key before it. */
  readonly sample: ByteString;
  readonly to: ByteString;
  /** The number of parts to aim for. */
  readonly parts: number;
  /** The number of further bounds that test how many bytes of the sample the other keys share. */
  readonly stemBounds: number;
}

/** Returns ascending bounds between the sample and the end of the range. */
export function guessBounds({ sample, to, parts, stemBounds }: Cut): readonly ByteString[] {
  const level = sharedLength(sample, to);
  const stems = Array.from({ length: sample.length - level }, (_, at) => sample.slice(0, level + at + 1));
  const bounds = [
    ...listSiblings(sample, to, level, parts),
    ...thin(stems.map(prefixEnd), stemBounds),
    // A sample that is a prefix of the other keys says nothing about them, so the next key must become a sample.
    ...(stemBounds > 0 ? [keyAfter(sample)] : []),
  ];
  return [...new Set(bounds)].filter((bound) => bound > sample && bound < to).sort();
}

/** Lists about `parts` prefixes that differ from the sample at `firstLevel`, and at the next levels if more are wanted. */
function listSiblings(
  sample: ByteString,
  to: ByteString,
  firstLevel: number,
  parts: number,
): readonly ByteString[] {
  let prefixes: readonly ByteString[] = [sample.slice(0, firstLevel)];
  for (let level = firstLevel; level < sample.length && prefixes.length * 2 <= parts; level += 1) {
    const alphabet = [...guessAlphabet(sample, level, level === firstLevel)];
    const own = sample.slice(0, level + 1);
    const longer = prefixes
      .flatMap((prefix) => alphabet.map((byte) => prefix + byte))
      .filter((prefix) => prefix >= own && prefix < to);
    if (longer.length > parts) {
      return thin(longer, parts);
    }
    prefixes = longer;
  }
  return prefixes;
}

const digits = '0123456789';
const smallLetters = 'abcdefghijklmnopqrstuvwxyz';
const alphanumeric = digits + smallLetters.toUpperCase() + smallLetters;
const allBytes = String.fromCharCode(...Array.from({ length: 256 }, (_, byte) => byte));

/** The first pattern that matches the rest of a word decides. */
const alphabets: readonly (readonly [RegExp, string])[] = [
  [/^\d+$/u, digits],
  [/^[\da-f]{4,}$/u, `${digits}abcdef`],
  [/^[\da-z]+$/u, digits + smallLetters],
  [/^[\dA-Za-z]+$/u, alphanumeric],
];

/** Returns the bytes that other keys probably have at this level. After the first level, they share the punctuation. */
function guessAlphabet(sample: ByteString, level: number, isFirst: boolean): string {
  const word = /^[\dA-Za-z]*/u.exec(sample.slice(level))?.[0] ?? '';
  const alphabet = alphabets.find(([pattern]) => pattern.test(word))?.[1];
  const byte = sample.charAt(level);
  if (alphabet !== undefined) {
    return alphabet;
  }
  if (byte < ' ' || byte > '~') {
    return allBytes;
  }
  return isFirst ? [...byte, ...alphanumeric].sort().join('') : byte;
}

/** Keeps at most `count` items, evenly spread from the first. */
function thin<Item>(items: readonly Item[], count: number): readonly Item[] {
  return items.filter((_, at) => (at * count) % items.length < count);
}
