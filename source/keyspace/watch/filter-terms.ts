import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { KeyPattern, PatternError } from '../../base/bytes/key-pattern.js';
import { findChangedObject } from './changed-object.js';
import type { LoggedChange } from './log-entry.js';

/** Parses the filters of the log and of `watch`: words, `kind:pods`, `by:kubelet`. */

/** Reads facts of a change that its key does not show. The first read of a change can take long. */
export interface ChangeReader {
  /** Returns who wrote the change; empty if that is not known. */
  readonly writerOf: (change: LoggedChange) => string;
  /** Returns the words that the log shows next to the key; empty if there are none. */
  readonly wordsOf: (change: LoggedChange) => string;
}

/** One condition of a filter; a change is shown when it meets all of them. */
export interface FilterTerm {
  /** The typed text. */
  readonly source: string;
  /** True for terms that read values. They take far longer than terms that read keys. */
  readonly readsValues: boolean;
  readonly holds: (change: LoggedChange, read: ChangeReader) => boolean;
  /** Set for patterns. It counts the work that the pattern did so far. */
  readonly pattern?: KeyPattern;
}

/** Short names of kinds in `kubectl`. */
const shortNames: Readonly<Record<string, string>> = {
  cj: 'cronjobs',
  cm: 'configmaps',
  crd: 'customresourcedefinitions.apiextensions.k8s.io',
  deploy: 'deployments',
  ds: 'daemonsets',
  ep: 'endpoints',
  ev: 'events',
  hpa: 'horizontalpodautoscalers',
  ing: 'ingresses',
  netpol: 'networkpolicies',
  no: 'nodes',
  ns: 'namespaces',
  po: 'pods',
  pv: 'persistentvolumes',
  pvc: 'persistentvolumeclaims',
  rs: 'replicasets',
  sa: 'serviceaccounts',
  sts: 'statefulsets',
  svc: 'services',
};

const pluralsOf = (name: string): readonly string[] => [
  name,
  `${name}s`,
  `${name}es`,
  name.replace(/y$/, 'ies'),
];

function matchesResource(resource: string, asked: string): boolean {
  const name = asked.toLowerCase();
  const wanted = shortNames[name] ?? name;
  return pluralsOf(wanted).some((each) => resource === each || resource.startsWith(`${each}.`));
}

const utf8 = new TextEncoder();
const bytesOf = (text: string): ByteString => fromBytes(utf8.encode(text));

/** Lower case also matches upper case. A text with an upper-case letter must match exactly. */
const ignoresCase = (text: string): boolean => !/[A-Z]/.test(text);

/** Matches a word in the key, or in the log's description of the change. */
function parseWordTerm(text: string): Pick<FilterTerm, 'holds' | 'readsValues'> {
  const inKey = bytesOf(text);
  const foldCase = (where: string) => (ignoresCase(text) ? where.toLowerCase() : where);
  return {
    readsValues: true,
    holds: (change, read) =>
      foldCase(change.key).includes(inKey) || foldCase(read.wordsOf(change)).includes(text),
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

/** Thrown for an invalid filter. `message` says why, as half a sentence. */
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

function parseValueTerm(word: string): Pick<FilterTerm, 'holds'> & Partial<FilterTerm> {
  const [, name, value] = /^([a-z]+):(.*)$/s.exec(word) ?? [];
  if (name === 're' && value !== undefined) {
    return value === '' ? { holds: () => true } : parsePatternTerm(value);
  }
  const make = name !== undefined && Object.hasOwn(named, name) ? named[name] : undefined;
  if (make === undefined || value === undefined) {
    return parseWordTerm(word);
  }
  const asked = value.split(',').filter((each) => each !== '');
  return asked.length === 0 ? { holds: () => true } : make(asked);
}

function parseTerm(word: string): FilterTerm {
  const isNegated = word.length > 1 && word.startsWith('-');
  const { holds, readsValues = false, ...rest } = parseValueTerm(isNegated ? word.slice(1) : word);
  const judged: FilterTerm['holds'] = isNegated ? (change, read) => !holds(change, read) : holds;
  return { ...rest, source: word, readsValues, holds: judged };
}

/** The terms of a filter, or half a sentence about what is wrong with it. */
export type ParsedTerms =
  { readonly terms: readonly FilterTerm[] } | { readonly terms?: undefined; readonly problem: string };

/**
 * Parses the words of a filter. Words from a command line may contain blanks. Terms that read only keys come
 * first, so that fewer values are read.
 */
export function parseWords(words: readonly string[]): ParsedTerms {
  try {
    const terms = words.map(parseTerm);
    return { terms: terms.toSorted((one, other) => Number(one.readsValues) - Number(other.readsValues)) };
  } catch (error) {
    if (error instanceof TermError) {
      return { problem: error.message };
    }
    throw error;
  }
}

/**
 * Parses a typed filter: words with blanks between them, all of which must match. A plain word matches a part
 * of the key, or of the log's description of the change. Other terms are `kind:pods,events`, `ns:default`,
 * `type:put`, `by:kubelet` (the writer) and `re:REGEX` (on the key). A `-` before a word excludes what it
 * matches.
 */
export function parseTerms(text: string): ParsedTerms {
  return parseWords(text.split(/\s+/).filter((word) => word !== ''));
}
