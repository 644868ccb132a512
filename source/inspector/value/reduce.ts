import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import type { ValueFormat } from '../../keyspace/values/document.js';
import { registryKey } from '../../kubernetes/codec/registry-key.js';
import { type Reduce, step } from '../state/step.js';
import { moveCursorToStart } from './cursor.js';
import { interruptEdit, reduceEdit } from './edit.js';
import {
  type Compare,
  type HistoryEvent,
  isSeenAlike,
  openPast,
  type PastState,
  pastContent,
  reducePast,
} from './history.js';
import { copyKubectl } from './kubectl.js';
import { requestLargeWork, showComparison, showPreparedValue } from './large-values.js';
import { reduceLive } from './live.js';
import { findLostKey } from './lost-key.js';
import { reduceOwners } from './owners.js';
import { reduceFolds } from './reduce-folds.js';
import { fitView, reduceView, resetView } from './reduce-view.js';
import { requestSave } from './save.js';
import { reduceSearch, repeatSearch } from './search.js';
import {
  type EventOf,
  initialLive,
  isListing,
  shownContent,
  shownDocument,
  storedValue,
  type ValueEffect,
  type ValueEvent,
  type ValueState,
  type ValueStep,
} from './state.js';

/** Reads a key at a moment, and drops everything that was shown of the previous key. */
function readKey(
  state: ValueState,
  key: ByteString | undefined,
  moment: number | undefined,
  offered: ValueFormat | undefined,
): ValueStep {
  const { past, search, owners, view } = state;
  const next = {
    ...state,
    key,
    moment,
    live: initialLive,
    past: undefined,
    pendingAction: undefined,
    view: resetView(view, offered),
    search: undefined,
    owners: undefined,
  };
  return step(next, [
    { type: 'read-value', key, revision: moment },
    ...(past === undefined ? [] : [{ type: 'stop-history' } as const]),
    ...(search === undefined ? [] : [{ type: 'stop-finding' } as const]),
    ...(owners === undefined ? [] : [{ type: 'stop-owners' } as const]),
  ]);
}

function showKey(state: ValueState, { key: bytes, format, opens }: EventOf<'show-key'>): ValueStep {
  const key = bytes === undefined ? undefined : fromBytes(bytes);
  if (opens === 'edit' || opens === 'save') {
    const shown = showKey(state, { type: 'show-key', key: bytes, opens: 'value', ...(format && { format }) });
    return step({ ...shown.state, pendingAction: opens }, shown.effects);
  }
  const isShown =
    opens === undefined ||
    (opens === 'value' &&
      state.past === undefined &&
      (format === undefined || state.view.format !== undefined));
  if (isShown && key === state.key && shownContent(state).kind !== 'failed') {
    return step(state);
  }
  const read = readKey(state, key, state.moment, format);
  if (opens === 'history' || opens === 'versions') {
    const opened = openHistory(read.state, 'none', opens === 'history');
    return step({ ...opened.state, isOpenedOnHistory: true }, [...read.effects, ...opened.effects]);
  }
  return step({ ...read.state, view: { ...read.state.view, isUnmasked: opens === 'secret' } }, read.effects);
}

/** The format that another pane asked for. It stays while the same key is read again. */
const offeredFormat = ({ view }: ValueState): ValueFormat | undefined =>
  view.isFormatOffered ? view.format : undefined;

function showMoment(state: ValueState, moment: number | undefined): ValueStep {
  return moment === state.moment ? step(state) : readKey(state, state.key, moment, offeredFormat(state));
}

/** Reads the value again, and its history if that is shown. */
function readAgain(state: ValueState, isBroken: boolean): ValueStep {
  const { key, moment, past } = state;
  const left = interruptEdit(state);
  const read = readKey(left.state, key, isBroken ? undefined : moment, offeredFormat(state));
  const opened: ValueStep =
    past === undefined ? step(read.state) : openHistory(read.state, past.compare, past.list !== undefined);
  return step(opened.state, [...read.effects, ...opened.effects], left.intents);
}

/** Reads the live value again after a failure. The history stays on the screen if it is shown. */
function retryFailedRead(state: ValueState): ValueStep {
  const { key, moment, live, past } = state;
  if (live.content.kind !== 'failed') {
    return step(state);
  }
  return past === undefined
    ? readKey(state, key, moment, offeredFormat(state))
    : step({ ...state, live: initialLive }, [{ type: 'read-value', key, revision: moment }]);
}

/**
 * Derives what depends on the content: the work on large values and, if the screen shows something else than
 * before, the layout, the folds and the hits of the search.
 */
function followContent(before: ValueState, next: ValueStep): ValueStep {
  const { live, past, view } = next.state;
  if (live === before.live && past === before.past && view.isUnmasked === before.view.isUnmasked) {
    return next;
  }
  const { state, effects } = requestLargeWork(next.state);
  const started = [...next.effects, ...effects];
  if (shownContent(state) === shownContent(before) && shownDocument(state) === shownDocument(before)) {
    return step(state, started, next.intents);
  }
  const fitted = { ...state, view: fitView(before, state) };
  const document = shownDocument(state);
  const found: ValueStep =
    document === undefined || document === shownDocument(before) ? step(fitted) : repeatSearch(fitted);
  return step(found.state, [...started, ...found.effects], next.intents);
}

function runPendingAction(next: ValueStep): ValueStep {
  const { pendingAction, live } = next.state;
  if (pendingAction === undefined || live.content.kind === 'reading' || live.content.kind === 'preparing') {
    return next;
  }
  const { state, effects, intents } = reduceParts(
    { ...next.state, pendingAction: undefined },
    pendingAction === 'edit' ? { type: 'edit-wanted', bypasses: false } : { type: 'save-wanted' },
  );
  return step(state, [...next.effects, ...effects], [...next.intents, ...intents]);
}

export const reduceValue: Reduce<ValueState, ValueEvent, ValueEffect> = (state, event) =>
  runPendingAction(followContent(state, reduceParts(state, event)));

const reduceParts: Reduce<ValueState, ValueEvent, ValueEffect> = (state, event) => {
  switch (event.type) {
    case 'session-started': {
      const { writable: isWritable, forbidsWrites = false, contextName, file } = event.facts;
      const isFile = file !== undefined;
      return step({ ...state, edit: { ...state.edit, isWritable, forbidsWrites, isFile, contextName } });
    }
    case 'search-begun':
    case 'search-typed':
    case 'search-entered':
    case 'search-left':
    case 'search-stepped':
    case 'search-progressed':
      return reduceSearch(state, event);
    case 'fold-toggled':
    case 'fold-closed':
    case 'fold-opened':
    case 'folds-closed':
    case 'folds-opened':
    case 'line-copied':
      return reduceFolds(state, event);
    case 'value-prepared':
      return step(showPreparedValue(state, event));
    case 'values-compared':
      return step(showComparison(state, event));
    case 'moment-chosen':
      return showMoment(state, event.moment?.revision);
    case 'history-reset':
      return readAgain(state, event.discontinuity.kind === 'broken');
    case 'connection-changed':
      return event.state.kind === 'ready' ? retryFailedRead(state) : step(state);
    case 'file-changed':
      return step(state);
    case 'access-regained':
      return retryFailedRead(state);
    case 'second-passed':
    case 'value-read':
    case 'value-changed':
    case 'value-failed':
    case 'lease-read':
    case 'value-reload':
      return reduceLive(state, event);
    case 'history-opened':
    case 'history-closed':
    case 'history-read':
    case 'history-dated':
    case 'history-described':
    case 'history-listed':
    case 'history-ended':
    case 'history-failed':
    case 'history-moved':
    case 'history-compared':
      return reduceHistory(state, event);
    case 'edit-wanted':
    case 'delete-wanted':
    case 'undo-wanted':
    case 'undelete-wanted':
    case 'edited':
    case 'malformed-edited':
    case 'malformed-accepted':
    case 'write-planned':
    case 'write-left':
    case 'write-allowed':
    case 'write-revoked':
    case 'conflict-merged':
    case 'conflict-overwritten':
    case 'conflict-revealed':
    case 'values-merged':
    case 'edit-left':
      return reduceEdit(state, event);
    case 'write-ended':
      return finishChange(state, event);
    case 'show-key':
      return showKey(state, event);
    case 'preview-changed':
      return step({ ...state, isPreview: event.isPreview });
    case 'value-scrolled':
    case 'value-start':
    case 'value-end':
      return isListing(state) ? moveInList(state, event) : reduceView(state, event);
    case 'value-resized':
    case 'wrap-toggled':
    case 'format-cycled':
    case 'hex-toggled':
    case 'mask-toggled':
      return reduceView(state, event);
    case 'save-wanted':
      return step(state, [], requestSave(state));
    case 'kubectl-copied':
      return copyKubectl(state);
    case 'restore-wanted': {
      const lost = findLostKey(state);
      return step(state, [], lost === undefined ? [] : [lost]);
    }
    case 'owners-wanted':
    case 'owners-found':
    case 'owners-failed':
    case 'owner-moved':
    case 'owner-chosen':
    case 'owners-left':
      return reduceOwners(state, event);
  }
};

/** Returns to the current value after a revision was restored, because the history that was read lacks the write. */
function finishChange(state: ValueState, event: EventOf<'write-ended'>): ValueStep {
  const ended = reduceEdit(state, event);
  if (state.edit.stage?.kind !== 'confirming' || ended.state.edit.stage !== undefined) {
    return ended;
  }
  const closed = reduceHistory(ended.state, { type: 'history-closed' });
  return step(closed.state, [...ended.effects, ...closed.effects], ended.intents);
}

/** Shows a revision of the history. A diff starts at its first line. */
function showPast(state: ValueState, past: PastState): ValueState {
  if (state.past !== undefined && isSeenAlike(past, state.past)) {
    return { ...state, past };
  }
  const seen = { ...state, past: { ...past, content: pastContent(past, state) } };
  return past.compare === state.past?.compare ? seen : { ...seen, view: moveCursorToStart(state.view) };
}

function moveInList(
  state: ValueState,
  event: EventOf<'value-scrolled' | 'value-start' | 'value-end'>,
): ValueStep {
  const toEnd = (state.past?.steps.length ?? 0) * (event.type === 'value-start' ? -1 : 1);
  return reduceHistory(state, {
    type: 'history-moved',
    by: event.type === 'value-scrolled' ? event.by : toEnd,
  });
}

function openHistory(state: ValueState, compare: Compare, hasList: boolean): ValueStep {
  const { key, moment, past } = state;
  return key === undefined || past !== undefined
    ? step(state)
    : step({ ...showPast(state, openPast(compare, hasList)), search: hasList ? undefined : state.search }, [
        { type: 'read-history', key, revision: moment, ...(hasList && { describes: true }) },
      ]);
}

function reduceHistory(state: ValueState, event: HistoryEvent): ValueStep {
  const { key = '', past } = state;
  if (event.type === 'history-listed' && past?.list === undefined) {
    // A history without a list has not described its revisions, so it is read again.
    const isOpenedOnHistory = past !== undefined && state.isOpenedOnHistory;
    return openHistory({ ...state, past: undefined, isOpenedOnHistory }, 'none', true);
  }
  switch (event.type) {
    case 'history-opened':
      return openHistory(
        { ...state, isOpenedOnHistory: false },
        event.compare,
        registryKey(key, storedValue(state)) !== undefined,
      );
    case 'history-closed':
      return past === undefined
        ? step(state)
        : step({ ...state, past: undefined, view: moveCursorToStart(state.view) }, [
            { type: 'stop-history' },
          ]);
    default:
      return step(
        past === undefined ? state : showPast(state, reducePast(past, event, state.view.viewport.rows - 1)),
      );
  }
}
