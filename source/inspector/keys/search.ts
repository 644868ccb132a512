// The search for keys. If reading all keys is expensive, it covers the loaded keys until the user agrees to the cost.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { clampIndex, listWindow } from '../../base/text/list-window.js';
import type { SearchExtent, SearchOptions, SearchReport } from '../../keyspace/search/key-search.js';
import {
  type Absence,
  followRow,
  isChoosingMove,
  type Settling,
  settlingTicks,
  withGoneRow,
} from '../components/list-cursor.js';
import { toChangedLeaf } from './apply-changes.js';
import type { Leaf } from './children.js';
import { isDirectoryGone } from './gone-rows.js';
import type { KeyChange, KeyTree } from './tree.js';

export interface SearchMatch {
  readonly path: ByteString;
  readonly isDirectory: boolean;
  /** Set if the match was deleted after it was found, or if only the cursor keeps the match in the list. */
  readonly absence?: Absence | undefined;
  /** Undefined for a directory. */
  readonly leaf?: Leaf | undefined;
  /** True if the name lacks the text, and is only offered because no key has it. */
  readonly isSimilar?: boolean;
  /** A better match has a greater score. */
  readonly score: number;
  /** The text next to the name in the tree, if the name alone does not match. */
  readonly detail?: string;
  /** Damage in the value, if the search looks for that. */
  readonly damage?: string | undefined;
}

/** The maximum number of matches that are kept. The best matches stay. */
export const matchesMax = 1_000;

/** The maximum number of similar names that are offered. */
export const similarMax = 10;

/** A search on the server through all keys below a prefix, whether loaded or not. */
export interface WideSearch {
  readonly prefix: ByteString;
  readonly text: string;
  /** Bytes that the value must contain. Undefined: values are not read. */
  readonly value: string | undefined;
  /** Find only values that an API server cannot decode. */
  readonly findsDamage: boolean;
  /** The past revision to search; undefined for the present. */
  readonly revision: number | undefined;
}

export type WidePhase =
  | { readonly kind: 'planning' }
  /** The cost is known, and the user has not agreed to it yet. */
  | { readonly kind: 'offered'; readonly extent: SearchExtent; readonly cost: string }
  | {
      readonly kind: 'running' | 'stopped' | 'done';
      readonly extent: SearchExtent;
      readonly report: SearchReport | undefined;
    }
  /** With a `report`, the search had begun and can continue where it stopped. */
  | {
      readonly kind: 'failed';
      readonly extent: SearchExtent | undefined;
      readonly report: SearchReport | undefined;
      readonly reason: string;
    };

/** @param roots prefixes at which Kubernetes API servers keep their objects. */
export function requestOf(
  { prefix, text, value, findsDamage, revision }: WideSearch,
  roots: readonly string[],
): SearchOptions {
  return {
    prefix,
    mode: 'filter',
    pattern: text,
    value: value === undefined ? undefined : Buffer.from(value),
    ignoresJsonLayout: true,
    damage: findsDamage ? { roots } : undefined,
    revision,
    kept: matchesMax,
    similarKept: value === undefined && !findsDamage ? similarMax : undefined,
  };
}

/** Whether a search without `wide` covers all keys, or why it covers only the loaded keys. */
export type Coverage =
  | ({ readonly kind: 'whole' } & Pick<SearchExtent, 'only'>)
  | { readonly kind: 'reading' | 'expensive' }
  | { readonly kind: 'failed'; readonly reason: string };

export interface KeysSearch extends Settling {
  readonly text: string;
  /** True if the text is searched in values, not in names. */
  readonly isInValues: boolean;
  readonly isTyping: boolean;
  /** Best match first. After a complete search without a match, these are the similar names. */
  readonly matches: readonly SearchMatch[];
  /** Number of all matches, including matches that were not kept. Similar names do not count. */
  readonly matchCount: number;
  /** Number of directories among them. */
  readonly directoryCount: number;
  /** Number of keys searched so far. */
  readonly searched: number;
  readonly isDone: boolean;
  readonly coverage: Coverage;
  readonly selected: number;
  /** True if the operator chose the selected match with the cursor. */
  readonly isMatchChosen?: boolean;
  /** Undefined while names are searched in memory. */
  readonly wide: { readonly search: WideSearch; readonly phase: WidePhase } | undefined;
}

export function newSearch(text: string, isTyping: boolean, isInValues: boolean): KeysSearch {
  return {
    text,
    isTyping,
    isInValues,
    coverage: { kind: 'reading' },
    matches: [],
    matchCount: 0,
    directoryCount: 0,
    searched: 0,
    isDone: text === '' || isInValues,
    selected: 0,
    wide: undefined,
  };
}

/** The best matches and the totals so far. */
export type SearchProgress = Pick<
  KeysSearch,
  'matches' | 'matchCount' | 'directoryCount' | 'searched' | 'isDone' | 'coverage'
>;

/** While matches arrive, a cursor that was not moved stays with the best match. */
export const followsBestMatch = ({
  selected,
  isMatchChosen,
  ticksLeft = 0,
  isTyping,
  isDone,
}: KeysSearch): boolean => selected === 0 && isMatchChosen !== true && (isTyping || !isDone || ticksLeft > 0);

/** Replaces the matches, and keeps the selection on its key. */
export function followMatch(
  search: KeysSearch,
  matches: readonly SearchMatch[],
): Pick<KeysSearch, 'matches' | 'selected' | 'ticksLeft'> {
  const chosen = followsBestMatch(search) ? undefined : search.matches[search.selected];
  const { cursor, gone } = followRow(
    chosen,
    search.selected,
    matches,
    ({ path, isDirectory }) => `${isDirectory} ${path}`,
  );
  const [first] = search.matches;
  const isReplaced = chosen === undefined && first !== undefined && first.path !== matches[0]?.path;
  return {
    ...(isReplaced && !search.isTyping && { ticksLeft: settlingTicks }),
    matches: withGoneRow(matches, {
      cursor,
      gone: gone && { ...gone, absence: gone.absence === 'gone' ? 'gone' : 'unlisted' },
    }),
    selected: cursor,
  };
}

/** The matches that fit into this many rows, with the selected match. */
export function listVisibleMatches({ matches, selected }: KeysSearch, rows: number): readonly SearchMatch[] {
  const { top, end } = listWindow(0, selected, matches.length, Math.max(1, rows));
  return matches.slice(top, end);
}

/** Carries the selected match over to the same search when it starts again. */
export function keepSelectedMatch(before: KeysSearch, search: KeysSearch): KeysSearch {
  const match = followsBestMatch(before) ? undefined : before.matches[before.selected];
  return match === undefined
    ? search
    : { ...search, matches: [{ ...match, absence: 'unread' }], isMatchChosen: true };
}

/**
 * Marks the matches that were deleted, and gives the others their newest revision.
 * @param tree with the changes applied
 */
export function updateMatches(search: KeysSearch, changes: readonly KeyChange[], tree: KeyTree): KeysSearch {
  const latest = new Map(changes.map((change) => [change.key, change]));
  const updateKey = (match: SearchMatch): SearchMatch => {
    const change = latest.get(match.path);
    if (change === undefined || change.revision < (match.leaf?.modRevision ?? 0)) {
      return match;
    }
    if (change.type === 'deleted') {
      return { ...match, absence: 'gone' };
    }
    return {
      ...match,
      leaf: toChangedLeaf(change),
      absence: match.absence === 'gone' ? undefined : match.absence,
    };
  };
  const created = changes.filter(({ type }) => type === 'created');
  const judgeDirectory = ({ path, absence }: SearchMatch): Absence | undefined => {
    if (isDirectoryGone(tree, path)) {
      return 'gone';
    }
    return absence && created.some(({ key }) => key.startsWith(path)) ? undefined : absence;
  };
  const hasOnlyUpdates = changes.every(({ type }) => type === 'updated');
  const updateDirectory = (match: SearchMatch): SearchMatch => {
    const absence = hasOnlyUpdates ? match.absence : judgeDirectory(match);
    return absence === match.absence ? match : { ...match, absence };
  };
  const matches = search.matches.map((match) =>
    match.isDirectory ? updateDirectory(match) : updateKey(match),
  );
  return matches.some((match, index) => match !== search.matches[index]) ? { ...search, matches } : search;
}

export function moveMatchSelection(search: KeysSearch, by: number): KeysSearch {
  const selected = clampIndex(search.selected + by, search.matches.length);
  return {
    ...search,
    selected,
    ticksLeft: 0,
    isMatchChosen: isChoosingMove(search.selected, selected, by),
  };
}

/** Replaces the matches with the matches that a search on the server has found so far. */
export function withReport(
  search: KeysSearch,
  matches: readonly SearchMatch[],
  report: SearchReport,
): KeysSearch {
  const { wide } = search;
  const extent = wide === undefined ? undefined : extentOf(wide.phase);
  if (wide === undefined || extent === undefined) {
    return search;
  }
  const wasStopped = wide.phase.kind === 'stopped';
  const phase = {
    kind: report.isDone ? 'done' : wasStopped ? 'stopped' : 'running',
    extent,
    report,
  } as const;
  return {
    ...search,
    ...followMatch(search, matches),
    matchCount: report.matchCount,
    searched: report.searched,
    isDone: phase.kind !== 'running',
    wide: { ...wide, phase },
  };
}

export function extentOf(phase: WidePhase): SearchExtent | undefined {
  return phase.kind === 'planning' ? undefined : phase.extent;
}

export function reportOf(phase: WidePhase): SearchReport | undefined {
  return phase.kind === 'planning' || phase.kind === 'offered' ? undefined : phase.report;
}
