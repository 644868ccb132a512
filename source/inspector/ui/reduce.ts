// Reducer for what belongs to no pane: focus, dialogs, notices, palette, settings and quitting.

import type { ConnectionState } from '../../etcd/client/api.js';
import { type Discontinuity, describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';
import type { Moment } from '../../keyspace/history/moment.js';
import type { CaretPlaced } from '../components/text-field.js';
import type { Intent, PaneId, ReaderPageId } from '../state/intent.js';
import { endsPermission, type SessionEvent, type SessionFacts } from '../state/session.js';
import { type Reduce, step } from '../state/step.js';
import type { OpenHelp } from './help.js';
import { type LeavingEvent, type LeavingState, reduceLeaving } from './leaving.js';
import { createConnectionNotice, type Notice, withNotice } from './notices.js';
import { type CommandState, type PaletteEvent, reducePalette } from './palette.js';
import { forgetMoments, noPlaces, type Places, stepThroughPlaces, type VisitedPlace } from './places.js';
import { defaultSettings, reduceSettings, type SettingsEvent, type SettingsState } from './settings.js';

/** A page of text that is open over the panes. */
export interface Reader {
  readonly page: ReaderPageId;
  readonly filter: string;
  readonly isTyping: boolean;
  /** Index of the first visible line. */
  readonly top: number;
  readonly topMax: number;
  readonly help?: OpenHelp;
  /** The selected line of the help, among the lines that the filter shows. */
  readonly cursor: number;
}

export const isFullScreenPage = (page: ReaderPageId): boolean => page === 'description' || page === 'logs';

export interface DialogScroll {
  /** The title identifies the dialog; undefined while none is open. */
  readonly title: string | undefined;
  readonly top: number;
  readonly topMax: number;
  /** The largest `top` so far. The user has not seen the lines below that screenful. */
  readonly seen: number;
}

export interface UiState extends CommandState, LeavingState, SettingsState {
  readonly facts: SessionFacts | undefined;
  /** The terminal's size in cells. */
  readonly columns: number;
  readonly rows: number;
  readonly connection: ConnectionState;
  /** The past moment that is shown; undefined for the present. */
  readonly moment: Moment | undefined;
  /** Wall time in milliseconds, updated every second. */
  readonly nowMs: number;
  readonly focus: PaneId;
  /** True while Value has the focus because a value was opened, and not because the user changed the tab. */
  readonly isValueOpened: boolean;
  readonly places: Places;
  /** The panes that escape returns to, from the first pane to the nearest. */
  readonly openers: readonly PaneId[];
  /** The panes that `q` returns to, the nearest last. Choosing a tab forgets them. */
  readonly returns: readonly PaneId[];
  /** True if Keys hides its preview of the value. */
  readonly isZoomed: boolean;
  /** True while all values are hidden, for a shared screen. It outlasts a change of the cluster. */
  readonly hidesValues: boolean;
  /** True after the first key press. */
  readonly hasInput: boolean;
  readonly hasLightBackground?: boolean;
  /** True while the mouse drags the line between Keys and the preview. */
  readonly isSplitHeld: boolean;
  readonly reader: Reader | undefined;
  readonly dialog: DialogScroll;
  /** The text after the cursor of the open text field. */
  readonly afterCaret: string;
  /** The notice on the screen. */
  readonly toast: Notice | undefined;
  /**
   * The hint that answers the operator's last action, such as why a shortcut did nothing. The next action removes
   * it, and it displaces no notice.
   */
  readonly keyAdvice: Notice | undefined;
  /** The latest notices, oldest first. */
  readonly notices: readonly Notice[];
  /** The text for the clipboard, and the number of copies so far, which lets the same text be copied twice. */
  readonly copied: { readonly text: string; readonly number: number } | undefined;
  /** Number of requests to redraw the whole screen. */
  readonly redraws: number;
  /** Number of requests to suspend the inspector and return to the shell. */
  readonly suspensions: number;
}

export type UiEvent =
  | Extract<Intent, { type: 'focus' | 'notify' | 'reader-opened' | 'write-allowed' | 'write-revoked' }>
  | PaletteEvent
  | CaretPlaced
  | LeavingEvent
  | SettingsEvent
  | { readonly type: 'copy'; readonly text: string }
  /** Passes on the requests of an action that belongs to no pane. */
  | { readonly type: 'intents-sent'; readonly intents: readonly Intent[] }
  /** The user went back (-1) or forward (1) from a place. */
  | { readonly type: 'went'; readonly by: -1 | 1; readonly from: VisitedPlace }
  | { readonly type: 'light-background-found' }
  /** Unlike `focus`, it leaves no place to go back to. */
  | { readonly type: 'first-pane-chosen'; readonly pane: PaneId }
  | { readonly type: 'zoom-toggled' }
  | { readonly type: 'values-toggled' }
  | { readonly type: 'input-began' }
  | { readonly type: 'split-held'; readonly isHeld: boolean }
  | { readonly type: 'toast-dismissed' }
  | { readonly type: 'key-explained'; readonly text: string | undefined; readonly tone?: 'ok' }
  /** The notice on the screen is a hint, so the notice that it has displaced returns. */
  | { readonly type: 'hint-given'; readonly displaced: Notice | undefined }
  | { readonly type: 'reader-filtered'; readonly filter: string; readonly isTyping: boolean }
  | { readonly type: 'reader-closed' }
  | { readonly type: 'help-listed'; readonly help: OpenHelp }
  | { readonly type: 'help-moved'; readonly cursor: number; readonly top: number }
  | { readonly type: 'reader-scrolled'; readonly by: number }
  /** `topMax`: number of lines above the last screenful. */
  | { readonly type: 'reader-measured'; readonly topMax: number }
  | { readonly type: 'dialog-scrolled'; readonly by: number }
  /** Another dialog opened, it closed, or its length changed. */
  | { readonly type: 'dialog-measured'; readonly title: string | undefined; readonly topMax: number }
  | { readonly type: 'redraw' }
  | { readonly type: 'suspend' }
  | { readonly type: 'window-resized'; readonly columns: number; readonly rows: number };

export const initialUi: UiState = {
  facts: undefined,
  columns: 80,
  rows: 24,
  connection: { kind: 'connecting' },
  moment: undefined,
  nowMs: 0,
  focus: 'keys',
  isValueOpened: false,
  places: noPlaces,
  openers: [],
  returns: [],
  isZoomed: false,
  hidesValues: false,
  hasInput: false,
  isSplitHeld: false,
  reader: undefined,
  dialog: { title: undefined, top: 0, topMax: 0, seen: 0 },
  afterCaret: '',
  toast: undefined,
  keyAdvice: undefined,
  notices: [],
  palette: undefined,
  ran: [],
  leaving: undefined,
  isQuitting: false,
  redraws: 0,
  suspensions: 0,
  copied: undefined,
  settings: defaultSettings,
  savings: 0,
};

/** State for the session on another cluster. Notices, settings and layout stay. */
export function resetUi(ui: UiState): UiState {
  const { facts, connection, moment, places, openers, reader, dialog, toast, palette, leaving } = initialUi;
  const isOnObject = ui.focus === 'value' && ui.openers.at(-1) === 'objects';
  const atFirstPane = {
    ...ui,
    returns: [],
    focus: ui.openers[0] ?? ui.focus,
    ...{ facts, connection, moment, places, openers, reader, dialog, toast, palette, leaving },
  };
  return focusPane(atFirstPane, ui.focus === 'objects' || isOnObject ? initialUi.focus : ui.focus);
}

/** Time for which a notice stays on the screen, in milliseconds. A critical notice stays until the next notice. */
const toastLifeMs = { ok: 5_000, warning: 15_000, critical: Number.POSITIVE_INFINITY } as const;

function listReturns({ returns, focus }: UiState, pane: PaneId, isOpened: boolean): readonly PaneId[] {
  if (isOpened) {
    return [...returns, focus].filter((each) => each !== pane);
  }
  return returns.at(-1) === pane ? returns.slice(0, -1) : [];
}

/** A return to one of the openers forgets the panes after it, so that escape never goes in circles. */
function focusPane(state: UiState, pane: PaneId, isOpened = false): UiState {
  const trail = [...state.openers, state.focus];
  const index = trail.indexOf(pane);
  return {
    ...state,
    focus: pane,
    isValueOpened: pane === 'value' && isOpened,
    returns: listReturns(state, pane, isOpened),
    openers: index < 0 ? trail : trail.slice(0, index),
  };
}

/** The footer of a full-screen page shows the notice. An earlier notice would seem to be about the page. */
function openReader(state: UiState, page: ReaderPageId): UiState {
  const toast = isFullScreenPage(page) && state.toast?.tone !== 'critical' ? undefined : state.toast;
  return { ...state, toast, reader: { page, filter: '', isTyping: false, top: 0, topMax: 0, cursor: 0 } };
}

function withTime(state: UiState, nowMs: number): UiState {
  const expire = (notice: Notice | undefined): Notice | undefined =>
    notice !== undefined && nowMs - notice.sinceMs < toastLifeMs[notice.tone] ? notice : undefined;
  return { ...state, nowMs, toast: expire(state.toast), keyAdvice: expire(state.keyAdvice) };
}

const clampTop = (top: number, topMax: number): number => Math.max(0, Math.min(topMax, top));

function scrollReader(state: UiState, by: number, topMax?: number): UiState {
  const { reader } = state;
  if (reader === undefined) {
    return state;
  }
  const max = topMax ?? reader.topMax;
  // Logs open at their end, and stay there while they grow.
  const top = reader.page === 'logs' && reader.top === reader.topMax ? max : reader.top;
  return { ...state, reader: { ...reader, topMax: max, top: clampTop(top + by, max) } };
}

function withConnection(state: UiState, connection: ConnectionState, nowMs: number): UiState {
  const notice = createConnectionNotice(state.connection, connection, nowMs);
  const notices = notice === undefined ? state.notices : withNotice(state.notices, notice);
  return { ...withTime(state, nowMs), connection, notices };
}

function showNotice(state: UiState, { tone, text, isFinding }: Extract<Intent, { type: 'notify' }>): UiState {
  const toast = { tone, text, sinceMs: state.nowMs, ...(isFinding && { isFinding }) };
  return { ...state, toast, notices: withNotice(state.notices, toast) };
}

function announceReset(state: UiState, found: Discontinuity): UiState {
  const isRevoked = endsPermission(found, state.facts);
  const mode = isRevoked ? 'Read-only until :write' : 'Everything is read again';
  const text = `${mode}, because ${describeDiscontinuity(found)}.`;
  if (found.kind === 'unknown') {
    return isRevoked ? showNotice(state, { type: 'notify', tone: 'warning', text }) : state;
  }
  return showNotice(
    { ...state, places: forgetMoments(state.places) },
    { type: 'notify', tone: 'critical', text },
  );
}

function scrollDialog(dialog: DialogScroll, wanted: number): DialogScroll {
  const top = clampTop(wanted, dialog.topMax);
  return { ...dialog, top, seen: Math.max(dialog.seen, top) };
}

function measureDialog(dialog: DialogScroll, title: string | undefined, topMax: number): DialogScroll {
  const isSame = dialog.title === title;
  return scrollDialog({ title, topMax, top: 0, seen: isSame ? dialog.seen : 0 }, isSame ? dialog.top : 0);
}

function updateUi(state: UiState, event: UiEvent | SessionEvent): UiState {
  switch (event.type) {
    case 'session-started':
      return { ...state, facts: event.facts, nowMs: event.nowMs };
    case 'history-reset':
      return announceReset(withTime(state, event.nowMs), event.discontinuity);
    case 'connection-changed':
      return withConnection(state, event.state, event.nowMs);
    case 'file-changed':
      return { ...state, facts: state.facts && { ...state.facts, file: event.file } };
    case 'write-allowed':
      return { ...state, facts: state.facts && { ...state.facts, writable: true, hasTypedWrite: true } };
    case 'write-revoked':
      return { ...state, facts: state.facts && { ...state.facts, writable: false } };
    case 'moment-chosen':
      return { ...state, moment: event.moment };
    case 'second-passed':
      return withTime(state, event.nowMs);
    case 'focus':
      return event.isUnasked === true && (state.hasInput || state.focus === 'overview')
        ? state
        : focusPane(state, event.pane, event.isOpened);
    case 'intents-sent':
      return state;
    case 'light-background-found':
      return { ...state, hasLightBackground: true };
    case 'first-pane-chosen':
      return { ...state, focus: event.pane };
    case 'input-began':
      return { ...state, hasInput: true };
    case 'went':
      return {
        ...state,
        places: stepThroughPlaces(state.places, event.by, event.from)?.places ?? state.places,
      };
    case 'notify':
      return showNotice(state, event);
    case 'split-held':
      return { ...state, isSplitHeld: event.isHeld };
    case 'zoom-toggled':
      return { ...state, isZoomed: !state.isZoomed };
    case 'values-toggled':
      return { ...state, hidesValues: !state.hidesValues };
    case 'toast-dismissed':
      return { ...state, toast: undefined };
    case 'key-explained': {
      const { text, tone = 'warning' } = event;
      return { ...state, keyAdvice: text === undefined ? undefined : { tone, text, sinceMs: state.nowMs } };
    }
    case 'hint-given':
      return { ...state, keyAdvice: state.toast, toast: event.displaced };
    case 'caret-placed':
      return { ...state, afterCaret: event.afterCaret };
    case 'reader-opened':
      return openReader(state, event.page);
    case 'reader-filtered': {
      const { filter, isTyping } = event;
      const cursor = filter !== '' && filter === state.reader?.filter ? state.reader.cursor : 0;
      return {
        ...state,
        reader: state.reader && { ...state.reader, filter, isTyping, top: 0, topMax: 0, cursor },
      };
    }
    case 'help-listed':
      return { ...state, reader: state.reader && { ...state.reader, help: event.help } };
    case 'help-moved':
      return { ...state, reader: state.reader && { ...state.reader, cursor: event.cursor, top: event.top } };
    case 'reader-closed':
      return { ...state, reader: undefined };
    case 'reader-scrolled':
      return scrollReader(state, event.by);
    case 'reader-measured':
      return scrollReader(state, 0, event.topMax);
    case 'dialog-scrolled':
      return { ...state, dialog: scrollDialog(state.dialog, state.dialog.top + event.by) };
    case 'dialog-measured':
      return { ...state, dialog: measureDialog(state.dialog, event.title, event.topMax) };
    case 'window-resized':
      return { ...state, columns: event.columns, rows: event.rows };
    case 'palette-opened':
    case 'palette-typed':
    case 'palette-recalled':
    case 'palette-moved':
    case 'palette-refused':
    case 'palette-ran':
    case 'palette-left':
      return { ...state, ...reducePalette(state, event) };
    case 'quit':
    case 'quit-questioned':
    case 'quit-when-over':
    case 'quit-dropped':
    case 'run-over':
      return { ...state, ...reduceLeaving(state, event) };
    case 'settings-changed':
    case 'settings-kept':
      return { ...state, ...reduceSettings(state, event) };
    case 'copy':
      return { ...state, copied: { text: event.text, number: (state.copied?.number ?? 0) + 1 } };
    case 'suspend':
      return { ...state, suspensions: state.suspensions + 1 };
    case 'redraw':
      return { ...state, redraws: state.redraws + 1 };
  }
}

/** The intents that return to a place. */
function restorePlace(state: UiState, event: UiEvent | SessionEvent): readonly Intent[] {
  const went = event.type === 'went' ? stepThroughPlaces(state.places, event.by, event.from) : undefined;
  if (went === undefined) {
    return [];
  }
  const { pane, row, moment, table } = went.to;
  return [
    ...(moment?.revision === state.moment?.revision ? [] : [{ type: 'choose-moment', moment } as const]),
    ...(row === undefined ? [] : [{ type: 'row-wanted', row } as const]),
    ...(table === undefined ? [] : [{ type: 'table-wanted', ...table } as const]),
    { type: 'focus', pane, isOpened: false },
  ];
}

export const reduceUi: Reduce<UiState, UiEvent | SessionEvent, never> = (state, event) =>
  step(
    updateUi(state, event),
    [],
    event.type === 'intents-sent' ? event.intents : restorePlace(state, event),
  );
