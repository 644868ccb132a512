/** Pages to read over the screen: the help, the notices of the session, an object's description, and logs. */

import { clampIndex } from '../../../base/text/list-window.js';
import { clockTime } from '../../../base/text/quantities.js';
import { rowText } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { markValue } from '../../../base/text/value-spans.js';
import { createRowTest, explainNoMatch } from '../../../kubernetes/objects/list-filter.js';
import { pastRows } from '../../components/notice.js';
import { paragraph } from '../../components/plan-rows.js';
import { findReaderTop, type ReaderPage, readerRoom } from '../../components/reader.js';
import { createFilterHandler, filterField } from '../../components/text-field.js';
import type { KeyPress } from '../../keymap/binding.js';
import { findBinding } from '../../keymap/key-press.js';
import { findListStep, pagerKeys } from '../../keymap/list-bindings.js';
import { certificateRows, listCertificates } from '../../members/view/certificates.js';
import { partRows } from '../../objects/view/description.js';
import { describeLogsPage, logsPageRows } from '../../objects/view/logs.js';
import type { KeyHelp, OpenHelp } from '../../ui/help.js';
import { isFullScreenPage, type Reader } from '../../ui/reduce.js';
import { type AppEvent, type AppState, fieldEvents } from '../reduce.js';
import { numberedBindings } from './bindings.js';
import { copyText } from './copy-selection.js';
import { findMenuAction, isRefused, runHelpLine } from './help/menu.js';
import { matchRows, measureMenu, menuRows } from './help/rows.js';
import { findHelpSections, isSearching } from './help/search.js';
import { closePage, closingKeys } from './shortcuts.js';

type TextTest = (...texts: readonly string[]) => boolean;

export function createTextTest(filter: string): TextTest {
  const matches = createRowTest(filter, false);
  return (...texts) => matches(texts.join(' ').toLowerCase());
}

const listHelpLines = (reader: Reader) => findHelpSections(reader).flatMap(({ lines }) => lines);

function drawHelp(state: AppState, reader: Reader, columns: number): ReaderPage {
  const { help, cursor } = reader;
  const sections = findHelpSections(reader);
  const look = {
    selected: sections.flatMap(({ lines }) => lines)[cursor],
    isRefused: (line: KeyHelp) => help !== undefined && isRefused(state, help, line),
  };
  const room = { ...readerRoom(state.ui), columns };
  return {
    name: 'Shortcuts',
    ...(isSearching(reader) ? matchRows(sections, columns, look) : menuRows(sections, room, look)),
  };
}

/** Draws the entries that pass the filter. A match in a heading keeps its whole section. */
function drawPage(state: AppState, reader: Reader, columns: number): ReaderPage {
  const has = createTextTest(reader.filter);
  switch (reader.page) {
    case 'help':
      return drawHelp(state, reader, columns);
    case 'notices': {
      const found = state.ui.notices
        .filter(({ text, sinceMs }) => has(clockTime(sinceMs), text))
        .toReversed();
      const rows = found.flatMap(({ tone, text, sinceMs }) =>
        pastRows({ tone, text: safeText(text), time: clockTime(sinceMs) }, columns),
      );
      return { name: 'Notices', rows };
    }
    case 'description': {
      const { text = '', parts = [] } = state.objects.description ?? {};
      const found = parts.map(({ title, rows }) => ({
        title,
        rows: rows.filter((row) => has(title, ...row)),
      }));
      const rows = found.flatMap((part) => (part.rows.length === 0 ? [] : partRows(part, columns)));
      return { name: safeText(text), rows: rows.map((row) => row.map(markValue)) };
    }
    case 'logs': {
      const { logs } = state.objects;
      return logs === undefined
        ? { name: '', rows: [] }
        : {
            name: safeText(describeLogsPage(logs)),
            rows: logsPageRows(logs, reader.filter === '' ? undefined : has, columns, state.ui.nowMs),
          };
    }
    case 'certificates': {
      const { evidence, kubernetes } = state.triage;
      const host = kubernetes.kind === 'judged' ? kubernetes.evidence.host : undefined;
      const isChecking =
        kubernetes.kind === 'judged'
          ? kubernetes.isReading && !host?.certificates.length
          : kubernetes.kind === 'searching' || kubernetes.kind === 'reading';
      const listed = listCertificates(evidence, isChecking ? 'checking' : host);
      return { name: 'Certificates', rows: certificateRows(listed, has, columns, state.ui.nowMs) };
    }
  }
}

const emptyTexts: Partial<Record<Reader['page'], string>> = {
  notices: 'No notices yet. Notices from the bottom of the screen are kept here.',
  certificates: 'No member is known yet.',
  logs: 'The logs on this host have no lines yet.',
};

export function readerPage(state: AppState, reader: Reader): ReaderPage {
  const { filter, isTyping } = reader;
  const isFullScreen = isFullScreenPage(reader.page);
  const { columns } = readerRoom(state.ui, isFullScreen);
  const { name, rows, ...cursor } = drawPage(state, reader, columns);
  const hidden =
    rows.length > 0 ? 0 : drawPage(state, { ...reader, filter: '', isTyping: true }, columns).rows.length;
  const none = hidden === 0 ? (emptyTexts[reader.page] ?? '') : explainNoMatch(filter, hidden, 'line', false);
  return {
    name: filter === '' || isTyping ? name : `${name} /${safeText(filter)}`,
    rows: rows.length > 0 ? rows : paragraph(none, columns, 'dim'),
    prompt: isTyping ? filterField(filter, false) : undefined,
    isFullScreen,
    ...cursor,
  };
}

/** The lines that a screen reader gets at once. A longer step would skip some. */
const pageMax = 20;

/** Copied lines are wrapped only beyond this width. */
const copiedColumns = 10_000;

/** Logs stand still while the user reads above their end. */
const scrollPage = ({ page, top, topMax }: Reader, by: number): readonly AppEvent[] => [
  { to: 'ui', event: { type: 'reader-scrolled', by } },
  ...(page === 'logs'
    ? [{ to: 'objects', event: { type: 'logs-held', isHeld: Math.max(0, top + by) < topMax } } as const]
    : []),
];

const setFilter = (filter: string, isTyping: boolean): AppEvent => ({
  to: 'ui',
  event: { type: 'reader-filtered', filter, isTyping },
});

function moveInHelp(state: AppState, reader: Reader, by: number): readonly AppEvent[] {
  const cursor = clampIndex(reader.cursor + by, listHelpLines(reader).length);
  const top = findReaderTop(readerPage(state, { ...reader, cursor }), reader.top, state.ui);
  return [{ to: 'ui', event: { type: 'help-moved', cursor, top } }];
}

/** Moves to the next column of the menu, if the section has one in that direction. */
function moveAcross(state: AppState, reader: Reader, direction: -1 | 1): readonly AppEvent[] {
  const sections = findHelpSections(reader);
  const heights = measureMenu(sections, readerRoom(state.ui));
  const owners = sections.flatMap(({ lines }, index) => lines.map(() => index));
  const by = direction * (heights[owners[reader.cursor] ?? 0] ?? 0);
  return owners[reader.cursor + by] === owners[reader.cursor] ? moveInHelp(state, reader, by) : [];
}

/** True if return in the search field runs the selected match. Otherwise it only leaves the field. */
function canRunMatch(reader: Reader): boolean {
  const line = listHelpLines(reader)[reader.cursor];
  return line !== undefined && (reader.cursor > 0 || (reader.filter !== '' && line.mayActAtOnce !== true));
}

/** Return runs the line at the cursor, and a shortcut of the menu runs its own line. */
function runInHelp(
  state: AppState,
  reader: Reader,
  help: OpenHelp,
  key: string,
): readonly AppEvent[] | undefined {
  if (key === 'return') {
    const line = listHelpLines(reader)[reader.cursor];
    return line && runHelpLine(state, help, line.action);
  }
  if ((key === 'left' || key === 'right') && !isSearching(reader)) {
    return moveAcross(state, reader, key === 'left' ? -1 : 1);
  }
  const action = findMenuAction(help, key);
  return action === undefined ? undefined : runHelpLine(state, help, action);
}

/** Returns the events of a key press while a page is open. */
export function handleReaderKey(state: AppState, reader: Reader, press: KeyPress): readonly AppEvent[] {
  const { filter, isTyping, help } = reader;
  // The help moves by lines that may take two rows, and has headings between them.
  const pageSize = Math.ceil(Math.min(pageMax, readerRoom(state.ui).rows) / (help === undefined ? 1 : 2));
  const scroll = (by: number): readonly AppEvent[] =>
    help === undefined ? scrollPage(reader, by) : moveInHelp(state, reader, by);
  if (isTyping && !(press.name === 'return' && canRunMatch(reader))) {
    const events = createFilterHandler(filter, setFilter, { onMove: scroll, pageSize })(press);
    return fieldEvents<AppEvent>(events, (event) => event);
  }
  if (press.name === '/' || (press.name === 'escape' && filter !== '')) {
    return [setFilter('', press.name === '/')];
  }
  if (press.name === 'c') {
    const { rows } = drawPage(state, reader, copiedColumns);
    return copyText(rows.map(rowText).join('\n'));
  }
  const pane = findBinding(numberedBindings, press);
  if (pane !== undefined && pane.disabled?.(state) === undefined) {
    return [...closePage, ...pane.run(state)];
  }
  const by = pagerKeys.includes(press.name) ? pageSize : findListStep(press, pageSize);
  if (by !== undefined) {
    return scroll(by);
  }
  return (
    (help && runInHelp(state, reader, help, press.name)) ??
    (closingKeys.includes(press.name) ? closePage : [])
  );
}
