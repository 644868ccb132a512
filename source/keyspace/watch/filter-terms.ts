import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { KeyPattern, PatternError } from '../../base/bytes/key-pattern.js';
import type { KubeMap } from '../../kubernetes/codec/tree.js';
import { builtInKinds } from '../../kubernetes/objects/built-in-kinds.js';
import {
  isNodeWord,
  isOnNode,
  type ListTerm,
  type Parsed,
  parseListTerm,
  splitFilter,
} from '../../kubernetes/objects/list-filter.js';
import { SelectorError } from '../../kubernetes/objects/selectors.js';
import { findChangedObject } from './changed-object.js';
import type { LoggedChange } from './log-entry.js';

/** Applies the filter syntax of lists to changes, and adds `kind:`, `ns:`, `type:`, `by:` and `re:`. */

/** Reads facts of a change that its key does not show. The first read of a change can take long. */
export interface ChangeReader {
  /** Returns who wrote the change; empty if that is not known. */
  readonly writerOf: (change: LoggedChange) => string;
  /** Returns the text in which words are searched, apart from the key. */
  readonly wordsOf: (change: LoggedChange) => string;
  /** True if the word is the time, the size or the revision of the change. */
  readonly hasFigure?: (change: LoggedChange, word: string) => boolean;
  /** Returns the node of the object. Without it, as in the command `watch`, `node:a` is only a word. */
  readonly nodeOf?: (change: LoggedChange) => string;
  /** Returns the labels of the object before and after the change; empty if the values are not objects. */
  readonly labelsOf: (change: LoggedChange) => readonly KubeMap[];
}

/** One condition of a filter; a change is shown when it meets all of them. */
export interface FilterTerm {
  readonly isNegated: boolean;
  /** True for terms that read values. They take far longer than terms that read keys. */
  readonly readsValues: boolean;
  readonly holds: (change: LoggedChange, read: ChangeReader) => boolean;
  /** Set for patterns. It counts the work that the pattern did so far. */
  readonly pattern?: KeyPattern;
}

const pluralByShortName = new Map(
  builtInKinds.flatMap(({ shortNames, plural }) => shortNames.map((name) => [name, plural] as const)),
);

const pluralsOf = (name: string): readonly string[] => [
  name,
  `${name}s`,
  `${name}es`,
  name.replace(/y$/, 'ies'),
];

function matchesResource(resource: string, asked: string): boolean {
  const name = asked.toLowerCase();
  const wanted = pluralByShortName.get(name) ?? name;
  return pluralsOf(wanted).some((each) => resource === each || resource.startsWith(`${each}.`));
}

const utf8 = new TextEncoder();
const bytesOf = (text: string): ByteString => fromBytes(utf8.encode(text));

/** Lower case also matches upper case. A text with an upper-case letter must match exactly. */
const ignoresCase = (text: string): boolean => !/[A-Z]/.test(text);

/** Matches words in the key or in the description of the change, and selectors in the object's labels. */
function toTextTerm({ words, labels }: ListTerm): Pick<FilterTerm, 'holds' | 'readsValues'> {
  const tests = words.map((word): FilterTerm['holds'] => {
    const inKey = bytesOf(word);
    const foldCase = (where: string) => (ignoresCase(word) ? where.toLowerCase() : where);
    const asksNode = isNodeWord(word);
    return (change, read) =>
      foldCase(change.key).includes(inKey) ||
      (asksNode && isOnNode(word, read.nodeOf?.(change) ?? '')) ||
      read.hasFigure?.(change, word) === true ||
      foldCase(read.wordsOf(change)).includes(word);
  });
  return {
    readsValues: true,
    holds: (change, read) =>
      tests.some((test) => test(change, read)) ||
      (labels !== undefined && read.labelsOf(change).some(labels)),
  };
}

type Value = (asked: readonly string[]) => Pick<FilterTerm, 'holds'> & Partial<FilterTerm>;

const typeNames: Readonly<Record<string, readonly LoggedChange['type'][]>> = {
  put: ['created', 'updated'],
  create: ['created'],
  update: ['updated'],
  delete: ['deleted'],
  del: ['deleted'],
};

/** Thrown for an invalid filter. `message` says why, as a clause. */
class TermError extends ExpectedError {}

function parseTypeTerm(asked: readonly string[]): Pick<FilterTerm, 'holds'> {
  const types = asked.flatMap((name) => {
    const found = typeNames[name];
    if (found === undefined) {
      throw new TermError(`type must be one of ${Object.keys(typeNames).join(', ')}`);
    }
    return found;
  });
  return { holds: ({ type }) => types.includes(type) };
}

const named: Readonly<Record<string, Value>> = {
  kind: (asked) => ({
    holds: (change) => {
      const resource = findChangedObject(change)?.resource;
      return resource !== undefined && asked.some((name) => matchesResource(resource, name));
    },
  }),
  ns: (asked) => ({ holds: (change) => asked.includes(findChangedObject(change)?.namespace ?? '') }),
  type: parseTypeTerm,
  by: (asked) => ({
    readsValues: true,
    holds: (change, read) => {
      const writer = read.writerOf(change);
      return asked.some((name) => (name === 'nobody' ? writer === '' : writer.includes(name)));
    },
  }),
};

function parsePatternTerm(text: string): Pick<FilterTerm, 'holds' | 'pattern'> {
  try {
    const pattern = new KeyPattern(text, ignoresCase(text.replaceAll(/\\[pP]\{[^}]*\}|\[:\w+:\]|\\./g, '')));
    return { pattern, holds: ({ key }) => pattern.test(key) };
  } catch (error) {
    if (error instanceof PatternError) {
      throw new TermError(`in re:${text}, ${error.message}`);
    }
    throw error;
  }
}

function parseValueTerm(term: ListTerm, typed: string): Pick<FilterTerm, 'holds'> & Partial<FilterTerm> {
  const [, name, value] = /^[!-]?([a-z]+):(.*)$/s.exec(typed) ?? [];
  if (name === 're' && value !== undefined) {
    return value === '' ? { holds: () => true } : parsePatternTerm(value);
  }
  const make = name !== undefined && Object.hasOwn(named, name) ? named[name] : undefined;
  if (make === undefined || value === undefined) {
    return toTextTerm(term);
  }
  const asked = value
    .replaceAll(`|${name}:`, ',')
    .split(/[,|]/)
    .filter((each) => each !== '');
  return asked.length === 0 ? { holds: () => true } : make(asked);
}

const parseTerm = (typed: string): readonly FilterTerm[] =>
  parseListTerm(typed).map((term) => {
    const { isNegated } = term;
    const { holds, readsValues = false, ...rest } = parseValueTerm(term, typed);
    return { ...rest, isNegated, readsValues, holds: (change, read) => holds(change, read) !== isNegated };
  });

/**
 * Parses a filter for changes. Terms that read only keys come first, so that fewer values are read.
 * @param flagTerms terms from command-line flags, which may contain blanks
 */
export function parseTerms(text: string, flagTerms: readonly string[] = []): Parsed<FilterTerm> {
  try {
    const terms = [...flagTerms, ...splitFilter(text)].flatMap(parseTerm);
    return { terms: terms.toSorted((one, other) => Number(one.readsValues) - Number(other.readsValues)) };
  } catch (error) {
    if (error instanceof TermError || error instanceof SelectorError) {
      return { problem: error.message };
    }
    throw error;
  }
}
