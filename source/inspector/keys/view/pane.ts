import { isLargeRead } from '../../../base/large-read.js';
import { cellWidth, wrap } from '../../../base/text/cells.js';
import { duration, formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { PaneContent, PaneLine, PaneModel, PaneSize, ViewContext } from '../../components/pane-model.js';
import { createTypingHandler } from '../../components/text-field.js';
import type { KeyPress } from '../../keymap/binding.js';
import { unescapePress } from '../../keymap/key-press.js';
import { cursorDirectory, shownTree } from '../cursor.js';
import { hasChild, judgeAbsence } from '../gone-rows.js';
import type { KeysEvent, KeysState } from '../reduce.js';
import { rowAt, rowIndex } from '../rows.js';
import { entryOf, loadedKeys, totalKeys } from '../tree.js';
import { keysBindings } from './bindings.js';
import { comparisonDialog } from './comparison-dialog.js';
import { largestKeysDialog } from './largest-keys-dialog.js';
import { drawWithMarks, listPlaces, type MarkableLine, marksFooter } from './marks.js';
import { findValueColumn, goneRow, isPartlyDenied, treeRow } from './rows.js';
import { matchLines, searchDialog, searchField, searchNote, searchTitle } from './search-view.js';
import { sizingDialog } from './sizing-dialog.js';
import { findKeysSubject } from './subject.js';
import { keysTitle } from './title.js';
import { usageDialog } from './usage-dialog.js';

/** Cells that the frame needs next to a note. */
const besideNote = 2;

const totalText = (state: KeysState): string => {
  const total = totalKeys(state.tree);
  return total === undefined ? '…' : formatNumber(total);
};

function countText(state: KeysState): string {
  const keys = totalKeys(state.tree);
  if (keys === undefined) {
    const root = state.tree.directories.get('');
    if (root?.reading.kind !== 'failed') {
      return 'counting';
    }
    const loaded = loadedKeys(state.tree);
    return isPartlyDenied(root)
      ? `${formatCount(loaded, 'key')} loaded`
      : `${formatNumber(loaded)} loaded, total unknown`;
  }
  return isLargeRead({ keys })
    ? `${formatNumber(loadedKeys(state.tree))} of ${formatNumber(keys)} loaded`
    : formatCount(keys, 'key');
}

/** Cost of reading the cursor's directory, if it is large: `0.4 s read · 67 requests`. */
function costText(state: KeysState): string {
  const { cost } = state.tree.directories.get(cursorDirectory(state)) ?? {};
  if (cost === undefined || !isLargeRead({ requests: cost.requests, keys: cost.keysVisited })) {
    return '';
  }
  return ` · ${duration(cost.ms)} read · ${formatCount(cost.requests, 'request')}`;
}

/** The oldest revision that can be shown, because compacted revisions cannot be read. */
function edgeText({ moment, oldest }: KeysState): string {
  if (moment === undefined || oldest === undefined) {
    return '';
  }
  if (moment < oldest) {
    return ' · from the WAL';
  }
  return oldest <= 1 ? ' · nothing is compacted' : ` · compacted before ${formatNumber(oldest)}`;
}

function noteRow(state: KeysState, columns: number): Row {
  const { search } = state;
  if (search !== undefined) {
    return searchNote(search, totalText(state));
  }
  if (state.tree.directories.get('')?.revision === undefined) {
    return [];
  }
  const loaded = countText(state) + edgeText(state);
  const cost = costText(state);
  return [span(cellWidth(loaded + cost) <= columns - besideNote ? `${loaded}${cost}` : loaded, 'dim')];
}

function treeLines(state: KeysState, size: PaneSize, context: ViewContext): readonly PaneLine[] {
  const { toEnd } = state;
  const tree = shownTree(state);
  const absence = state.gone && judgeAbsence(state.tree, state.gone);
  const selected = state.cursor === undefined ? -1 : rowIndex(tree, state.cursor);
  const rows = Array.from({ length: size.rows }, (_, at) => rowAt(tree, state.top + at) ?? []).flat();
  const style = {
    width: size.columns,
    clock: context,
    toEnd: toEnd === undefined ? undefined : { path: toEnd, total: entryOf(state.tree, toEnd)?.count },
    sortedBy: state.tree.sortedBy,
    values: state.values,
    valueColumn: findValueColumn(rows, size.columns),
  };
  const lines: MarkableLine[] = [];
  for (const [at, row] of rows.entries()) {
    const name = row.kind === 'child' ? row.child.name : '…';
    const kept = state.gone?.lineage.find(
      ({ parent, child }) => parent === row.parent.path && child.name === name,
    );
    lines.push({
      key: `${row.parent.path}|${name}`,
      row:
        absence && row.kind === 'child' && kept && !hasChild(state.tree, kept)
          ? goneRow(
              { ...row, child: kept.child },
              size.columns,
              absence,
              state.tree.directories.get(kept.parent)?.children.find(name),
            )
          : treeRow(row, style),
      selected: state.top + at === selected,
      places: row.kind === 'child' ? listPlaces(row.child) : [],
    });
  }
  return lines;
}

/**
 * The full reason why the root could not be read, on as many lines as it needs. Undefined if there are keys
 * to show.
 */
function failureLines({ tree }: KeysState, columns: number): readonly PaneLine[] | undefined {
  const { reading, children } = tree.directories.get('') ?? {};
  if (reading?.kind !== 'failed' || children === undefined || children.length > 0) {
    return undefined;
  }
  const sentence = `✖ not read: ${safeText(reading.reason)}`;
  return [
    ...wrap(sentence, columns - 2).map((text) => ({ key: text, row: [span(`  ${text}`, 'critical')] })),
    { key: '⏎', row: [span('  ⏎ tries again')], selected: true },
  ];
}

const unreadLines: readonly PaneLine[] = [
  { key: 'unread', row: [span('  Keys are shown once the file is read.', 'dim')] },
];

function view(state: KeysState, size: PaneSize, context: ViewContext): PaneContent {
  const { search } = state;
  if (search === undefined) {
    return {
      title: keysTitle(state, size.columns),
      note: noteRow(state, size.columns),
      lines:
        state.earlyKeys?.length === 0
          ? unreadLines
          : (failureLines(state, size.columns) ?? treeLines(state, size, context)),
    };
  }
  return {
    title: searchTitle(search),
    note: noteRow(state, size.columns),
    lines: matchLines(search, size, { values: state.values, nowMs: context.nowMs }),
    ...(search.isTyping ? { prompt: searchField(search) } : {}),
  };
}

/** In the text field, these keys stand for V and A. */
const fieldShortcuts: ReadonlyMap<string, readonly KeysEvent[]> = new Map([
  ['tab', [{ type: 'search-switched' }]],
  ['ctrl+a', [{ type: 'search-widened', isEverywhere: true }]],
]);

function findTypingHandler({ search, rows }: KeysState) {
  if (search?.isTyping !== true) {
    return null;
  }
  const type = createTypingHandler<KeysEvent>(search.text, {
    onText: (text) => [{ type: 'search-typed', text }],
    onEnter: () => [{ type: 'search-entered' }],
    onLeave: () => [{ type: 'search-left' }],
    onMove: (by) => [{ type: 'cursor-moved', by }],
    pageSize: rows,
  });
  return (press: KeyPress) => fieldShortcuts.get(press.name) ?? type(unescapePress(press));
}

export const keysPane: PaneModel<KeysState, KeysEvent> = {
  id: 'keys',
  name: 'Keys',
  bindings: keysBindings,
  subject: findKeysSubject,
  footer: [
    'return',
    'right',
    '/',
    'V',
    'A',
    'm',
    'd',
    'l',
    'L',
    'N',
    'delete',
    'space',
    'M',
    'C',
    'H',
    'w',
    'c',
  ],
  listUrgentHints: ({ marks }) => (marks.length === 0 ? [] : marksFooter),
  view: (state, size, context) => drawWithMarks(state, size, (room) => view(state, room, context)),
  dialog: (state, size) =>
    sizingDialog(state, size) ??
    comparisonDialog(state, size) ??
    largestKeysDialog(state, size) ??
    usageDialog(state, size) ??
    searchDialog(state, size),
  typing: findTypingHandler,
  createResizeEvent: ({ rows }) => ({ type: 'keys-resized', rows }),
};
