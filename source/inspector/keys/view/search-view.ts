import { listWindow } from '../../../base/text/list-window.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import {
  describeNotSearched,
  describeRevision,
  describeSearched,
} from '../../../keyspace/search/describe-search.js';
import { explainNoMatch, parseListFilter } from '../../../kubernetes/objects/list-filter.js';
import { messageLines } from '../../components/message-lines.js';
import type { DialogModel, PaneLine, PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import type { KeysEvent, KeysState } from '../reduce.js';
import { type KeysSearch, reportOf, type SearchMatch, type WidePhase, type WideSearch } from '../search.js';
import { bytesText, matchRow } from './rows.js';

type KeysDialog = DialogModel<KeysState, KeysEvent>;

const placeText = ({ prefix }: WideSearch): string => (prefix === '' ? 'all keys' : bytesText(prefix));

export function searchTitle(search: KeysSearch): Row {
  const { wide, text, isTyping, isWhole } = search;
  if (wide === undefined) {
    const place = isWhole ? 'search in all keys' : 'search in loaded keys';
    return [span(place, 'accent'), ...(isTyping ? [] : [span(` ─ ${safeText(text)}`)])];
  }
  const { value, findsDamage, revision } = wide.search;
  const isPast =
    revision === undefined ? [] : [span(`▲ as of rev ${formatNumber(revision)} ─ `, 'warning', true)];
  const byValue = value === undefined ? [] : [`stored value has ${safeText(value)}`];
  const byDamage = findsDamage ? ['damaged values'] : [];
  const wanted = [...(text === '' ? [] : [safeText(text)]), ...byValue, ...byDamage].join(', ');
  return [...isPast, span(`search in ${placeText(wide.search)}`, 'accent'), span(` ─ ${wanted}`)];
}

/** The number of matches, and how many of the keys were searched. */
export function searchNote(search: KeysSearch, ofLoaded: string): Row {
  const { wide, isDone, searched } = search;
  const found = formatCount(search.matchCount, 'match', 'matches');
  if (wide === undefined) {
    const keys =
      search.isWhole && searched > 0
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

export function matchLines(search: KeysSearch, size: PaneSize): readonly PaneLine[] {
  const remarks = remarkLines(search, size);
  const marked = parseListFilter(search.text, false).terms?.flatMap((term) =>
    term.isNegated ? [] : term.words,
  );
  const rows = size.rows - remarks.length - (search.isTyping ? 1 : 0);
  if (search.matches.length === 0 || isAwaitingConsent(search)) {
    return [...messageLines(noMatchText(search), 'dim', size.columns), ...remarks];
  }
  const { top, end } = listWindow(0, search.selected, search.matches.length, Math.max(1, rows));
  const lines = search.matches.slice(top, end).map((match, index) => ({
    key: `${match.isDirectory ? 'd' : 'k'}${match.path}`,
    row: matchRow(match, marked ?? [], size.columns),
    selected: top + index === search.selected,
  }));
  return [...lines, ...remarks];
}

/**
 * True until the user agrees to the cost. The matches still belong to the search through the loaded keys.
 */
const isAwaitingConsent = ({ wide }: Pick<KeysSearch, 'wide'>): boolean =>
  wide?.phase.kind === 'planning' || wide?.phase.kind === 'offered';

function noMatchText({ text, wide, isDone, isTyping, isWhole, searched }: KeysSearch): string {
  if (wide === undefined) {
    if (text === '' || !isDone) {
      return text === '' ? 'Type a part of a key.' : '';
    }
    const widen = `Press ${isTyping ? '⏎, then ' : ''}m to search all keys below this directory, or A to search all keys.`;
    return isWhole
      ? explainNoMatch(text, searched, 'key', false)
      : `${explainNoMatch(text, searched, 'loaded key', false)} ${widen}`;
  }
  switch (wide.phase.kind) {
    case 'planning':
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
        ? 'No key matches.'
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
  if (wide === undefined || isTyping) {
    return [];
  }
  const { phase } = wide;
  const report = reportOf(phase);
  const texts = [
    ...(phase.kind === 'failed' ? [`✖ ${safeText(phase.reason)}`] : []),
    ...(report !== undefined && !report.isDone && phase.kind !== 'running'
      ? [`${describeNotSearched(report)}. Press m or A to search again from the start.`]
      : []),
    ...(report?.unreadable === undefined ? [] : [`▲ ${safeText(report.unreadable.text)}.`]),
    ...(report !== undefined && report.shifts.length > 0 ? [`Searched ${describeRevision(report)}.`] : []),
    ...(matchCount > matches.length
      ? [`Only the best ${formatNumber(matches.length)} matches are listed.`]
      : []),
  ];
  const about = isAwaitingConsent({ wide }) ? [] : damageRows(matches[selected], columns);
  return [
    ...about,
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
      'Press ⏎ to go to the key, and v to see its value. There, h shows older versions, and :bypass-undo restores one (needs :write).',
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
  if (phase.kind !== 'planning' && phase.kind !== 'offered') {
    return undefined;
  }
  const title: Row = [span('Search '), span(placeText(wide), 'key', true)];
  if (phase.kind === 'planning') {
    return {
      title,
      tone: 'plain',
      lines: [[span('Counting the keys …')]],
      bindings: [decline],
    };
  }
  const what = wide.findsDamage
    ? 'Reads all values to find damaged objects. If the API server cannot decode one object, kubectl fails for its whole kind.'
    : wide.value === undefined
      ? `Reads all keys to find ${safeText(wide.text)}:`
      : `Reads all keys and values to find ${safeText(wide.value)} in the stored bytes (Kubernetes: protobuf):`;
  return {
    title,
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
