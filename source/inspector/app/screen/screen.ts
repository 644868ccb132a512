/** Draws the whole screen: status line, panes, footer, and what lies over them. */

import { wrap } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { fitRow, rowWidth, span, spreadRow } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { frameRowsOf } from '../../components/frame.js';
import { hintsRow } from '../../components/hints.js';
import { noticeRows } from '../../components/notice.js';
import { overlay, overlayCentred } from '../../components/overlay.js';
import { tabsRow } from '../../components/tabs.js';
import { type Hint, hintsOf } from '../../keymap/labels.js';
import type { AppState, DomainEvents, DomainStates } from '../../state/app.js';
import type { PaneId } from '../../state/intent.js';
import { globalBindings } from '../input/bindings.js';
import { isTyping } from '../input/keyboard.js';
import { paletteBox } from '../input/palette/palette.js';
import { questionBox } from '../input/quit-question.js';
import { readerBox } from '../input/reader.js';
import { findDialogHost, overlayOpenDialog } from '../layout/dialogs.js';
import { arrangementFor, type Placement, paneRoom, placementsFor, usableMin } from '../layout/layout.js';
import { contentOf, findTypingHandler, type PaneOf, panes, partsOf } from '../layout/panes.js';
import { statusLine } from './status-line.js';
import { tabsOf } from './tabs.js';

type Frames = (state: AppState, placement: Placement) => readonly Row[];

interface DrawnFrame {
  readonly rows: readonly Row[];
  /** Wall time of the frame, if its content depends on the time. */
  readonly atMs: number | undefined;
}

function drawFrame(state: AppState, placement: Placement, focused: boolean): DrawnFrame {
  const { pane, columns, rows } = placement;
  const { nowMs } = state.ui;
  let atMs: number | undefined;
  const content = contentOf(state, pane, paneRoom(placement), {
    focused,
    get nowMs() {
      atMs = nowMs;
      return nowMs;
    },
  });
  const frame = frameRowsOf({
    name: panes[pane].name,
    title: content.title,
    note: content.note ?? [],
    lines: content.lines,
    prompt: content.prompt,
    focused,
    columns,
    rows,
  });
  return { rows: frame, atMs };
}

/** Caches frames, so that a pane is drawn again only when something it shows has changed. */
function createFrameCache(): Frames {
  const drawn = new Map<PaneId, { readonly from: readonly unknown[] } & DrawnFrame>();
  return (state, placement) => {
    const { pane, columns, rows } = placement;
    const focused =
      state.ui.focus === pane && findDialogHost(state) === undefined && state.ui.palette === undefined;
    const from = [...partsOf(state, pane), columns, rows, focused];
    const last = drawn.get(pane);
    const isStill = last?.from.every((value, index) => value === from[index]) === true;
    if (isStill && (last.atMs === undefined || last.atMs === state.ui.nowMs)) {
      return last.rows;
    }
    const fresh = drawFrame(state, placement, focused);
    drawn.set(pane, { from, ...fresh });
    return fresh.rows;
  };
}

/**
 * Joins the parts next to each other into one row of the screen. The same parts give the same row object,
 * which the painter has cached.
 */
function createRowCache(): (parts: readonly Row[], index: number, columns: number) => Row {
  const made: { readonly parts: readonly Row[]; readonly columns: number; readonly row: Row }[] = [];
  return (parts, index, columns) => {
    const last = made[index];
    const isSame =
      last?.columns === columns &&
      last.parts.length === parts.length &&
      last.parts.every((part, at) => part === parts[at]);
    if (isSame) {
      return last.row;
    }
    const row = fitRow(parts.flat(), columns);
    made[index] = { parts, columns, row };
    return row;
  };
}

/** Draws the panes: the rows between the head and the footer. */
function createBodyCache(): (state: AppState) => readonly Row[] {
  const frames = createFrameCache();
  const joined = createRowCache();
  return (state) => {
    const placed = placementsFor(state.ui)
      .map((placement) => ({ placement, rows: frames(state, placement) }))
      .toSorted((one, other) => one.placement.left - other.placement.left);
    const top = Math.min(...placed.map(({ placement }) => placement.top));
    const bottom = Math.max(...placed.map(({ placement }) => placement.top + placement.rows));
    return Array.from({ length: bottom - top }, (_, index) => {
      const parts = placed.flatMap(({ placement, rows }) => {
        const row = rows[top + index - placement.top];
        return row === undefined ? [] : [row];
      });
      return joined(parts, index, state.ui.columns);
    });
  };
}

function paneHints<Id extends PaneId>(state: AppState, id: Id): readonly Hint[] {
  const pane: PaneOf<Id> = panes[id];
  return hintsOf<DomainStates[Id], DomainEvents[Id]>(pane.bindings, state[id]);
}

/** Blanks between the hints of the pane and those at the right end. */
const footerGap = 2;

/** Actions whose hints always stand at the right end of the footer. */
const lastHints = ['app.command', 'app.help', 'app.quit'];

/** Draws the hints for the keys that work now. */
function drawFooter(state: AppState): Row {
  const { columns } = state.ui;
  if (state.ui.reader !== undefined) {
    return [span(' keys go to the open page; esc closes it', 'dim')];
  }
  if (findDialogHost(state) !== undefined) {
    return [span(' keys go to the dialog; ctrl+c quits', 'dim')];
  }
  if (isTyping(state)) {
    return [span(' keys go to the text field; esc leaves it', 'dim')];
  }
  const isLast = ({ action }: { readonly action: string }) => lastHints.includes(action);
  const last = hintsOf(globalBindings.filter(isLast), state);
  const others = hintsOf(
    globalBindings.filter((binding) => !isLast(binding)),
    state,
  );
  const right = [...hintsRow(last, columns), span(' ')];
  const room = columns - rowWidth(right) - 1 - footerGap;
  return spreadRow(
    [span(' '), ...hintsRow([...paneHints(state, state.ui.focus), ...others], room)],
    right,
    columns,
  );
}

/** Draws the latest notice, and below it the connection's error while there is one. */
function drawNotices({ ui: { connection, toast, columns } }: AppState): readonly Row[] {
  const leaving = toast?.tone === 'critical' ? ' (esc dismisses this)' : '';
  const happened =
    toast === undefined ? [] : noticeRows(toast.tone, `${safeText(toast.text)}${leaving}`, columns);
  const wrong =
    connection.kind === 'down' ? noticeRows('critical', safeText(connection.error.message), columns) : [];
  return [...happened, ...wrong];
}

/**
 * Returns the first row for notices: above the footer, and above an open text field, which they must not
 * cover.
 */
function noticesTop(state: AppState, count: number): number {
  const lowest = state.ui.rows - 1 - count;
  const { focus, palette } = state.ui;
  const isField =
    palette === undefined && findDialogHost(state) === undefined && findTypingHandler(state, focus) !== null;
  const placed = placementsFor(state.ui).find(({ pane }) => pane === focus);
  if (!isField || placed === undefined) {
    return lowest;
  }
  const fieldRow = placed.top + placed.rows - 2;
  return fieldRow < lowest ? lowest : Math.max(0, fieldRow - count);
}

function drawOverlays(state: AppState, rows: readonly Row[]): readonly Row[] {
  const { columns } = state.ui;
  const sentences = drawNotices(state);
  const noticed = overlay(rows, sentences, noticesTop(state, sentences.length), 0);
  const question = questionBox(state);
  if (question !== undefined) {
    return overlayCentred(overlayOpenDialog(state, noticed), question, columns);
  }
  const box = readerBox(state) ?? paletteBox(state);
  return box === undefined ? overlayOpenDialog(state, noticed) : overlayCentred(noticed, box, columns);
}

function drawTooSmall({ columns, rows }: AppState['ui']): readonly Row[] {
  const lines = wrap(
    `etcdscope needs ${usableMin.columns}×${usableMin.rows}, this is ${columns}×${rows}`,
    columns,
  );
  return Array.from({ length: rows }, (_, index) => fitRow([span(lines[index] ?? '')], columns));
}

/** Draws the whole screen: exactly as many rows and cells as the terminal has. */
export function createScreen(): (state: AppState) => readonly Row[] {
  const body = createBodyCache();
  return (state) => {
    const { columns } = state.ui;
    const arrangement = arrangementFor(state.ui);
    if (arrangement === 'too-small') {
      return drawTooSmall(state.ui);
    }
    const head =
      arrangement === 'one-pane'
        ? [statusLine(state, columns), tabsRow(tabsOf(state), columns)]
        : [statusLine(state, columns)];
    const fitToScreen = (row: Row): Row => fitRow(row, columns);
    return drawOverlays(state, [...head.map(fitToScreen), ...body(state), fitToScreen(drawFooter(state))]);
  };
}
