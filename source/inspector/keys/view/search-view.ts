import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { describeSpans, type KeySpan } from '../../../etcd/client/granted-keys.js';
import {
  describeNotSearched,
  describeRevision,
  describeSearched,
} from '../../../keyspace/search/describe-search.js';
import { explainNoMatch, parseListFilter } from '../../../kubernetes/objects/list-filter.js';
import { messageLines } from '../../components/message-lines.js';
import type { DialogModel, PaneLine, PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import { filterField, type TextField } from '../../components/text-field.js';
import type { KeysEvent, KeysState } from '../reduce.js';
import {
  extentOf,
  type KeysSearch,
  listVisibleMatches,
  reportOf,
  type SearchMatch,
  type WidePhase,
} from '../search.js';
import type { MarkableLine } from './marks.js';
import { findMatchColumn, type MatchStyle, matchRow } from './match-rows.js';
import { bytesText } from './rows.js';

type KeysDialog = DialogModel<KeysState, KeysEvent>;

/** Returns the searched spans if the user may not read all keys of the search. */
function findLimit({ wide, coverage }: KeysSearch): readonly KeySpan[] | undefined {
  if (wide !== undefined) {
    return extentOf(wide.phase)?.only;
  }
  return coverage.kind === 'whole' ? coverage.only : undefined;
}

function placeText(search: KeysSearch): string {
  const prefix = search.wide?.search.prefix ?? '';
  const all = findLimit(search) === undefined ? 'all keys' : 'readable keys';
  return prefix === '' ? all : bytesText(prefix);
}

function describeLimit(search: KeysSearch): readonly string[] {
  const only = findLimit(search);
  return only === undefined ? [] : [`The search covers only what this user may read: ${describeSpans(only)}`];
}

export function searchTitle(search: KeysSearch): Row {
  const { wide, text, isTyping, isInValues, coverage } = search;
  if (wide === undefined) {
    const keys = text === '' ? 'key names' : coverage.kind === 'whole' ? placeText(search) : 'loaded keys';
    const place = `search in ${isInValues ? 'values' : keys}`;
    return [span(place, 'accent'), ...(isTyping ? [] : [span(` ─ ${safeText(text)}`)])];
  }
  const { value, findsDamage, revision } = wide.search;
  const isPast =
    revision === undefined ? [] : [span(`▲ as of rev ${formatNumber(revision)} ─ `, 'warning', true)];
  const byValue = value === undefined ? [] : [`stored value has ${safeText(value)}`];
  const byDamage = findsDamage ? ['damaged values'] : [];
  const byName = text === '' || isInValues ? [] : [safeText(text)];
  const wanted = [...byName, ...byValue, ...byDamage].join(', ');
  return [...isPast, span(`search in ${placeText(search)}`, 'accent'), span(` ─ ${wanted}`)];
}

export function searchField({ text, isInValues }: KeysSearch): TextField {
  const field = filterField(text, false);
  return { ...field, syntax: isInValues ? 'text or JSON  tab names' : `${field.syntax}  tab values` };
}

/** Directories have their own count, because they are not among the searched keys. */
function countMatches({ matchCount, directoryCount }: KeysSearch): string {
  return directoryCount === 0
    ? formatCount(matchCount, 'match', 'matches')
    : `${formatCount(matchCount - directoryCount, 'key')} and ${formatCount(directoryCount, 'directory', 'directories')}`;
}

/** The number of matches, and how many of the keys were searched. */
export function searchNote(search: KeysSearch, ofLoaded: string): Row {
  const { wide, isDone, searched } = search;
  const found = countMatches(search);
  if (wide === undefined) {
    if (search.text === '' || search.isInValues) {
      return [];
    }
    const keys =
      search.coverage.kind === 'whole' && isDone
        ? `all ${formatCount(searched, 'key')}`
        : `${formatNumber(searched)} of ${ofLoaded}`;
    return [span(`${found} · searched ${keys}${isDone ? '' : ' …'}`, 'dim')];
  }
  const { phase } = wide;
  const report = reportOf(phase);
  if (report === undefined) {
    return [span(beforeWords[phase.kind], phase.kind === 'failed' ? 'warning' : 'dim')];
  }
  const words = `${found} · ${describeSearched(report)}`;
  switch (phase.kind) {
    case 'failed':
      return [span(`✖ ${words}, then it failed`, 'warning')];
    case 'stopped':
      return [span(`${words}, stopped`, 'warning')];
    default:
      return [span(report.isDone ? words : `${words}, esc stops …`, 'dim')];
  }
}

/** The note while a search on the server has not read anything. */
const beforeWords: Readonly<Record<WidePhase['kind'], string>> = {
  planning: 'counting …',
  offered: 'nothing is read yet',
  running: 'searching, esc stops …',
  stopped: 'stopped before the first response',
  done: '',
  failed: '✖ not searched',
};

function similarLines(search: KeysSearch, columns: number): readonly PaneLine[] {
  if (!search.isDone || search.matchCount > 0 || !search.matches.some(({ isSimilar }) => isSimilar)) {
    return [];
  }
  const coversAllKeys = !search.wide?.search.prefix && findLimit(search) === undefined;
  const text = `No key${coversAllKeys ? '' : ` in ${placeText(search)}`} contains "${safeText(search.text.trim())}". These names are only similar:`;
  return paragraph(text, columns, 'warning').map((row, at) => ({ key: `similar ${at}`, row }));
}

export function matchLines(
  search: KeysSearch,
  size: PaneSize,
  shown: Pick<MatchStyle, 'values' | 'nowMs'>,
): readonly MarkableLine[] {
  const advice = [...describeLimit(search), ...listAdvice(search)].flatMap((text) =>
    paragraph(text, size.columns, 'dim'),
  );
  const remarks = [...remarkLines(search, size), ...advice.map((row, at) => ({ key: `advice ${at}`, row }))];
  const marked = parseListFilter(search.isInValues ? '' : search.text, false).terms?.flatMap((term) =>
    term.isNegated ? [] : term.words,
  );
  const heading = similarLines(search, size.columns);
  const rows = size.rows - heading.length - remarks.length - (search.isTyping ? 1 : 0);
  if (search.matches.length === 0) {
    return [...messageLines(noMatchText(search), 'dim', size.columns), ...remarks];
  }
  const matches = listVisibleMatches(search, rows);
  const style = {
    ...shown,
    width: size.columns,
    words: marked ?? [],
    valueColumn: findMatchColumn(matches, size.columns, search.isInValues),
    cutsNames: search.isInValues,
  };
  const lines = matches.map((match) => ({
    key: `${match.isDirectory ? 'd' : 'k'}${match.path}`,
    row: matchRow(match, style),
    selected: match === search.matches[search.selected],
    places: [match],
  }));
  return [...heading, ...lines, ...remarks];
}

/** Says what the search has left out, and which shortcut includes it. */
function listAdvice({
  text,
  wide,
  coverage,
  isTyping,
  isInValues,
  isDone,
  matchCount,
}: KeysSearch): readonly string[] {
  const widen = `Press ${isTyping ? 'ctrl+a' : 'A'} to search all keys.`;
  if (wide === undefined && text !== '' && !isInValues) {
    switch (coverage.kind) {
      case 'reading':
        return ['Reading the names of the other keys …'];
      case 'expensive':
        return [`Only the loaded keys were searched, to spare the member. ${widen}`];
      case 'failed':
        return [`✖ The other keys were not read: ${safeText(coverage.reason)}`, widen];
      case 'whole':
        break;
    }
  }
  if (wide?.phase.kind === 'done' && wide.search.prefix !== '') {
    return [`Only ${bytesText(wide.search.prefix)} was searched. ${widen}`];
  }
  if (isInValues && isDone && matchCount > 0) {
    return ['The search is case-sensitive.'];
  }
  const hasNoName = isDone && matchCount === 0 && text !== '' && !isInValues;
  return hasNoName ? [`Press ${isTyping ? 'tab' : 'V'} to search values.`] : [];
}

function explainNoName({ text, isDone, coverage, searched }: KeysSearch): string {
  if (text === '' || !isDone) {
    return text === '' ? 'Type a part of a key, or press tab to search values.' : '';
  }
  return coverage.kind === 'whole' || parseListFilter(text, false).problem !== undefined
    ? explainNoMatch(text, searched, 'key', false)
    : 'No match so far.';
}

function noMatchText(search: KeysSearch): string {
  const { text, wide, isInValues, searched } = search;
  if (wide === undefined) {
    const prompt = text === '' ? 'Type a part of a value.' : 'Press ⏎ to search the values.';
    return isInValues ? prompt : explainNoName(search);
  }
  switch (wide.phase.kind) {
    case 'planning':
      return 'Counting the keys …';
    case 'offered':
    case 'running':
      return '';
    case 'done':
      if (wide.phase.report?.unreadable !== undefined) {
        return 'No match among the values that could be read.';
      }
      if (wide.search.findsDamage) {
        return 'No value is damaged.';
      }
      return wide.search.value !== undefined
        ? 'No stored value contains this text. The search is case-sensitive.'
        : explainNoMatch(text, searched, 'key', false);
    case 'stopped':
    case 'failed':
      return wide.phase.report === undefined ? '' : 'No match so far.';
  }
}

/** Remarks below the matches: why the search is incomplete, or that it covers several revisions. */
function remarkLines(
  { wide, matches, matchCount, isTyping, selected }: KeysSearch,
  { columns }: PaneSize,
): readonly PaneLine[] {
  if (wide === undefined) {
    return [];
  }
  const { phase } = wide;
  const report = reportOf(phase);
  const texts = [
    ...(phase.kind === 'failed' ? [`✖ ${safeText(phase.reason)}`] : []),
    ...(report !== undefined && !report.isDone && phase.kind !== 'running'
      ? [
          `${describeNotSearched(report)}. Press ${isTyping ? 'ctrl+a' : 'm or A'} to search again from the start.`,
        ]
      : []),
    ...(report?.unreadable === undefined ? [] : [`▲ ${safeText(report.unreadable.text)}.`]),
    ...(report !== undefined && report.shifts.length > 0 ? [`Searched ${describeRevision(report)}.`] : []),
    ...(matchCount > matches.length
      ? [`Only the best ${formatNumber(matches.length)} matches are listed.`]
      : []),
  ];
  return [
    ...damageRows(matches[selected], columns),
    ...texts.flatMap((text) => paragraph(text, columns, phase.kind === 'failed' ? 'warning' : 'dim')),
  ].map((row, index) => ({ key: `remark ${index}`, row }));
}

/** Damage of the selected key, and how to repair it. */
function damageRows(match: SearchMatch | undefined, columns: number): readonly Row[] {
  if (match?.damage === undefined) {
    return [];
  }
  return [
    [],
    ...paragraph(`✖ ${safeText(match.damage)}`, columns, 'critical'),
    ...paragraph(
      'Press v to see its value. There, h shows older versions, and :bypass-undo restores one (needs :write).',
      columns,
      'dim',
    ),
  ];
}

/** Dialog that shows the cost of a search on the server and asks for consent. */
export function searchDialog({ search }: KeysState, { columns }: PaneSize): KeysDialog | undefined {
  if (search?.wide === undefined) {
    return undefined;
  }
  const { phase, search: wide } = search.wide;
  if (phase.kind !== 'offered') {
    return undefined;
  }
  const what = wide.findsDamage
    ? 'Reads all values to find damaged objects. If the API server cannot decode one object, kubectl fails for its whole kind.'
    : wide.value === undefined
      ? `Reads all keys to find ${safeText(wide.text)}. The member may load their values, too:`
      : `Reads all keys and values to find ${safeText(wide.value)} in the stored bytes (Kubernetes: protobuf):`;
  return {
    title: [span('Search '), span(placeText(search), 'key', true)],
    tone: 'plain',
    lines: [
      ...paragraph(what, columns, 'plain'),
      ...paragraph(`${phase.cost}.`, columns, 'plain'),
      [],
      ...paragraph('One member responds, at one revision. esc stops and keeps the matches.', columns, 'dim'),
    ],
    bindings: [agree, decline],
  };
}

const agree: KeysDialog['bindings'][number] = {
  keys: ['return'],
  action: 'keys.search-agree',
  description: 'search at this cost',
  hint: 'search',
  run: () => [{ type: 'search-agreed' }],
};

const decline: KeysDialog['bindings'][number] = {
  keys: ['escape'],
  action: 'keys.search-decline',
  description: 'cancel the search; nothing is read',
  hint: 'cancel',
  run: () => [{ type: 'search-left' }],
};
