import fuzzy from 'fuzzy';
import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { KeyPattern } from '../../base/bytes/key-pattern.js';
import { keyLine } from '../../base/text/safe-text.js';

/**
 * Ways to match a pattern. `fuzzy`: its words in any order; the characters of each word in order, with gaps;
 * ignores case. `exact`: the text as it is. `regex`: Go's syntax, in linear time.
 */
export type MatchMode = 'fuzzy' | 'exact' | 'regex';

/** Returns the score of a key, greater for a better match. undefined when it does not match. */
export type KeyMatcher = (key: ByteString) => number | undefined;

/** @throws PatternError when the regular expression is not valid */
export function keyMatcher(mode: MatchMode, pattern: string): KeyMatcher {
  switch (mode) {
    case 'fuzzy':
      return fuzzyMatcher(pattern.toLowerCase());
    case 'exact': {
      const wanted = fromBytes(Buffer.from(pattern));
      return (key) => (key.includes(wanted) ? 0 : undefined);
    }
    case 'regex': {
      const wanted = new KeyPattern(pattern);
      return (key) => (wanted.test(key) ? 0 : undefined);
    }
  }
}

function fuzzyMatcher(pattern: string): KeyMatcher {
  const words = pattern.split(/\s+/).filter((word) => word !== '');
  return (key) => {
    const text = visiblePath(key);
    const folded = text.toLowerCase();
    let score = 0;
    for (const word of words) {
      const found = canMatch(word, folded) ? fuzzy.match(word, text) : null;
      if (found === null) {
        return undefined;
      }
      score += found.score;
    }
    return score;
  };
}

const printable = /^[\x20-\x5b\x5d-\x7e]*$/;

/** The key as the screen shows it. Patterns are matched against this text. */
function visiblePath(path: ByteString): string {
  return printable.test(path) ? path : keyLine(toBytes(path));
}

/** A cheap check before the scoring: the text has all characters of the pattern, in order. */
function canMatch(pattern: string, text: string): boolean {
  let from = 0;
  for (const character of pattern) {
    const at = text.indexOf(character, from);
    if (at < 0) {
      return false;
    }
    from = at + character.length;
  }
  return true;
}
