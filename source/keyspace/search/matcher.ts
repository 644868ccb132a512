import fuzzy from 'fuzzy';
import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { KeyPattern } from '../../base/bytes/key-pattern.js';
import { keyLine, safeText } from '../../base/text/safe-text.js';
import { type ListTerm, parseListFilter } from '../../kubernetes/objects/list-filter.js';

/**
 * Ways to match a pattern. `fuzzy`: its words in any order; the characters of each word in order, with gaps;
 * ignores case. `exact`: the text as it is. `regex`: Go's syntax, in linear time. `filter`: the filter
 * of the inspector's lists, whose words are plain text. `similar`: like `filter`, with fuzzy words.
 */
export type MatchMode = 'fuzzy' | 'exact' | 'regex' | 'filter' | 'similar';

/**
 * Returns the score of a key, greater for a better match. undefined when it does not match.
 * @param getDetail the other text of the key's row. Only its whole words match, and they score nothing.
 */
export type KeyMatcher = (key: ByteString, getDetail?: () => string) => number | undefined;

/** @throws PatternError when the regular expression is not valid */
export function keyMatcher(mode: MatchMode, pattern: string): KeyMatcher {
  switch (mode) {
    case 'fuzzy':
      return createTermsMatcher(
        (pattern.toLowerCase().match(/\S+/g) ?? []).map((word) => ({ isNegated: false, words: [word] })),
        scoreFuzzily,
      );
    case 'filter':
    case 'similar': {
      const { terms } = parseListFilter(safeText(pattern), false);
      const scoreWord = mode === 'filter' ? scoreSubstring : scoreFuzzily;
      return terms === undefined ? () => undefined : createTermsMatcher(terms, scoreWord);
    }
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

/** `folded` is the text in lower case. */
type WordScorer = (word: string, text: string, folded: string) => number | undefined;

const scoreFuzzily: WordScorer = (word, text, folded) =>
  canMatch(word, folded) ? fuzzy.match(word, text)?.score : undefined;

/** The whole key is the best match, and its end the second best. */
const scoreSubstring: WordScorer = (word, _, folded) => {
  if (!folded.includes(word)) {
    return undefined;
  }
  if (folded === word) {
    return 3;
  }
  return folded.endsWith(word) || folded.endsWith(`${word}/`) ? 2 : 1;
};

/** An excluded word must occur without gaps, because a fuzzy match would exclude most long keys. */
function createTermsMatcher(terms: readonly ListTerm[], scoreWord: WordScorer): KeyMatcher {
  return (key, getDetail) => {
    const text = visiblePath(key);
    const folded = text.toLowerCase();
    let score = 0;
    for (const { isNegated, words } of terms) {
      const scores = isNegated ? [] : words.flatMap((word) => scoreWord(word, text, folded) ?? []);
      const isMet = isNegated
        ? !words.some((word) => folded.includes(word))
        : scores.length > 0 || (getDetail !== undefined && hasWholeWord(getDetail(), words));
      if (!isMet) {
        return undefined;
      }
      score += Math.max(0, ...scores);
    }
    return score;
  };
}

/** Ignores commas, so that `1234` finds `rev 1,234`. */
function hasWholeWord(text: string, words: readonly string[]): boolean {
  const padded = ` ${text.replaceAll(',', '').toLowerCase()} `;
  return words.some((word) => padded.includes(` ${word.replaceAll(',', '')} `));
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
