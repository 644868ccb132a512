/** The flags with which kubectl and the commands of `kube` select objects. */

import { builtInKinds } from '../../../../../kubernetes/objects/built-in-kinds.js';
import type { ObjectKind } from '../../../../../kubernetes/objects/kind.js';
import { parseListFilter } from '../../../../../kubernetes/objects/list-filter.js';
import type { AppState } from '../../../reduce.js';
import { ArgumentError, type Arguments, type Flag, refuseTogether } from '../parse-arguments.js';

export const namespaceFlag: Flag = { name: 'namespace', short: 'n', value: 'NAME[,NAME]' };

export const selectionFlags: readonly Flag[] = [
  namespaceFlag,
  { name: 'all-namespaces', short: 'A' },
  { name: 'selector', short: 'l', value: 'LABELS' },
  { name: 'unhealthy' },
];

export function findKind({ objects: { catalog } }: AppState, word: string): ObjectKind | undefined {
  const typed = word.toLowerCase();
  return (
    catalog?.find(typed) ??
    builtInKinds.find(({ plural, singular, shortNames }) => [plural, singular, ...shortNames].includes(typed))
  );
}

export const isNamespaceList = (text: string): boolean => /^[a-z0-9][a-z0-9.,-]*$/u.test(text);

/** @throws ArgumentError for a text that no namespace can have as its name */
export function splitNamespaces(text: string): readonly string[] {
  if (!isNamespaceList(text)) {
    throw new ArgumentError(`${text} is not a namespace. Write a name such as shop, or shop,monitoring.`);
  }
  return [...new Set(text.split(',').filter((name) => name !== ''))];
}

/** Returns no namespace for `-A`, and undefined without a choice. @throws ArgumentError */
export function readNamespaces(typed: Arguments): readonly string[] | undefined {
  refuseTogether(typed, 'namespace', 'all-namespaces');
  const given = typed.flags.get('namespace');
  if (given !== undefined) {
    return splitNamespaces(given);
  }
  return typed.flags.has('all-namespaces') ? [] : undefined;
}

/** Kubernetes' names select a row each, and the other words are conditions of a filter. */
export function toFilterTerms(words: readonly string[]): readonly string[] {
  const isName = (word: string): boolean => /^[a-z0-9][a-z0-9.-]*$/u.test(word);
  return [words.filter(isName).join('|'), ...words.filter((word) => !isName(word))];
}

/** Joins terms, `--selector` and `--exclude` to a filter. */
export function joinFilter(terms: readonly string[], { flags }: Arguments): string {
  const selector = flags.get('selector');
  const excluded = flags.get('exclude')?.split(',') ?? [];
  return [
    ...terms,
    ...excluded.map((text) => text && `!${text}`),
    selector === undefined ? '' : `-l ${selector}`,
  ]
    .filter((term) => term !== '')
    .join(' ');
}

/** @throws ArgumentError for an invalid filter, which would hide all rows */
export function checkFilter(filter: string): string {
  const { problem } = parseListFilter(filter, true);
  if (problem !== undefined) {
    throw new ArgumentError(`Invalid filter: ${problem}.`);
  }
  return filter;
}
