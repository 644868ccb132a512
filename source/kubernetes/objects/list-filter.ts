/** The filter syntax of every list: `web`, `!web` or `-web`, `cart|checkout`, `-l app=web` and `app=web`. */

import { formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { KubeMap } from '../codec/tree.js';
import { type LabelTest, parseLabelTest, SelectorError } from './selectors.js';

/** One condition of a filter. A row is shown if it meets all conditions. */
export interface ListTerm {
  readonly isNegated: boolean;
  /** The row must contain any of these words, or pass `labels`. Empty for `-l`. */
  readonly words: readonly string[];
  readonly labels?: LabelTest;
}

/** The terms of a filter, or a clause that says what is wrong with the filter. */
export type Parsed<Term> =
  | { readonly terms: readonly Term[]; readonly problem?: undefined }
  | { readonly terms?: undefined; readonly problem: string };

/** A selector can have blanks around its operators and commas, and in `zone in (a, b)`. So can `! web` and `a | b`. */
const token =
  /-l\s+(?:\s*(?:!=|[,=<>])\s*|\s+(?:in|notin)\s*\([^)]*\)?|!\s*|\S)+|(?:!\s+)?(?:\s*\|\s*|\S)+/gu;

/** Splits a filter at blanks. `-l` and its selector stay together. k9s' `-f` before a fuzzy word is dropped. */
export const splitFilter = (text: string): readonly string[] =>
  (text.replace(/^\s*-f\s+(?=\S)/u, '').match(token) ?? []).map((typed) =>
    /^-l\s/u.test(typed) ? typed : typed.replaceAll(/\s/gu, ''),
  );

function parseBareSelector(text: string): Pick<ListTerm, 'labels'> {
  try {
    return text.includes('=') ? { labels: parseLabelTest(text) } : {};
  } catch {
    // Without -l, a text that is not a selector is an ordinary word.
    return {};
  }
}

/**
 * Parses one result of `splitFilter`. Returns no term for a half-typed `!`, `|` or `-l`.
 * @throws SelectorError
 */
export function parseListTerm(typed: string): readonly ListTerm[] {
  if (/^-l(?:\s|$)/u.test(typed)) {
    return typed === '-l' ? [] : [{ isNegated: false, words: [], labels: parseLabelTest(typed.slice(3)) }];
  }
  const isNegated = /^(?:!|-.)/u.test(typed);
  const text = isNegated ? typed.slice(1) : typed;
  const words = text
    .replace(/^\((.*\|[^)]*)\)?$/u, '$1')
    .split('|')
    .filter((word) => word !== '');
  return words.length === 0 ? [] : [{ isNegated, words, ...parseBareSelector(text) }];
}

const noLabels = 'label selectors work only in object tables, Watch and the pod tail';

/** Parses a filter that ignores case. `hasLabels` is false for a list whose rows are not Kubernetes objects. */
export function parseListFilter(text: string, hasLabels: boolean): Parsed<ListTerm> {
  try {
    const terms = splitFilter(text)
      .flatMap(parseListTerm)
      .map((term) => ({ ...term, words: term.words.map((word) => word.toLowerCase()) }));
    if (terms.some(({ words }) => words.some((word) => /^\^|\.[*+]|.\$$/u.test(word)))) {
      return { problem: 'a word is plain text here, not a regular expression' };
    }
    return hasLabels || terms.every(({ words }) => words.length > 0) ? { terms } : { problem: noLabels };
  } catch (error) {
    if (error instanceof SelectorError) {
      return { problem: hasLabels ? error.message : noLabels };
    }
    throw error;
  }
}

const nodePrefix = 'node:';

export const isNodeWord = (word: string): boolean => word.startsWith(nodePrefix);

/** True if a word such as `node:n1,n2` names the node, with or without its domain. `n1` does not name `n10`. */
export function isOnNode(word: string, node: string): boolean {
  if (node === '' || !isNodeWord(word)) {
    return false;
  }
  const names = word.slice(nodePrefix.length).split(',');
  return word === nodePrefix || names.some((name) => node === name || node.startsWith(`${name}.`));
}

/** Returns the conditions of a filter that are only about nodes. */
export const listNodeTerms = (filter: string): readonly string[] =>
  splitFilter(filter).filter((typed) => typed.replace(/^[!-]/u, '').split('|').every(isNodeWord));

/** Returns a sentence for a filter with `node=n1`, which selects a label. Empty for other filters. */
export function suggestNodeTerm(filter: string): string {
  const name = /(?:^|[\s,])(?:node|(?:spec\.)?nodeName)==?([\w.-]+)/iu.exec(filter)?.[1];
  return name === undefined ? '' : `To filter by node, type ${nodePrefix}${name}.`;
}

const ages = /(?<=[ (])\d+[smhdy](?:\d+[smhd])?(?![^ ),])/gu;

/** An age matches only as a whole, because `m2` would find `3m27s` and the list would change with the clock. */
export function includesOutsideAges(text: string, word: string): boolean {
  if (!text.includes(word)) {
    return false;
  }
  return /[^\dsmhdy]/u.test(word) || text.replace(ages, (age) => (age === word ? age : '')).includes(word);
}

/** Tests a row by its text in lower case, and by its labels and its node if they are known. */
export type RowTest = (text: string, labels?: KubeMap, node?: string) => boolean;

/** An invalid filter matches no row; `explainNoMatch` says why. */
export function createRowTest(
  filter: string,
  hasLabels: boolean,
  includes = (text: string, word: string): boolean => text.includes(word),
): RowTest {
  const { terms } = parseListFilter(filter, hasLabels);
  return (text, labels, node = '') =>
    terms?.every((term) => {
      const isLabelled = labels !== undefined && term.labels?.(labels) === true;
      return (
        (isLabelled || term.words.some((word) => includes(text, word) || isOnNode(word, node))) !==
        term.isNegated
      );
    }) === true;
}

/** Returns the text for a list whose rows are all hidden, so that it does not look like an empty cluster. */
export function explainNoMatch(filter: string, hidden: number, noun: string, hasLabels: boolean): string {
  const { terms, problem } = parseListFilter(filter, hasLabels);
  const reason = problem ?? (!hasLabels && terms.some(({ labels }) => labels) ? noLabels : 'nothing matches');
  return safeText(`The filter /${filter.trim()} hides ${formatCount(hidden, noun)}: ${reason}.`);
}
