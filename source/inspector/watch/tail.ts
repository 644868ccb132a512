/** The view by workload: its part of the state, and its reducer. */

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { listWindow } from '../../base/text/list-window.js';
import { span } from '../../base/text/rows.js';
import type { TailPicture } from '../../kubernetes/tail/tail-picture.js';
import type { TailLayout, TailLine, TailRoom } from '../../kubernetes/tail/workload-lines.js';
import { followRow, isChoosingMove, moveInList } from '../components/list-cursor.js';
import type { Intent } from '../state/intent.js';
import { type Step, step } from '../state/step.js';

interface TailCursor {
  /** Undefined while the cursor follows the first line, which has the worst workload. */
  readonly line: TailLine | undefined;
  /** The same line, if the layout no longer has it. */
  readonly gone?: TailLine | undefined;
  readonly index: number;
  readonly top: number;
}

/** All that a layout depends on, apart from the picture. */
export interface LayoutRequest {
  readonly room: TailRoom;
  readonly opened: string | undefined;
  readonly filter: string;
}

export interface TailState {
  /** False while the pane shows the log. */
  readonly isShown: boolean;
  /** Undefined for all. */
  readonly namespace: string | undefined;
  readonly picture: TailPicture | undefined;
  /** An effect lays out a large picture. Until it has answered `request`, the earlier layout stays. */
  readonly layout: TailLayout | undefined;
  readonly request: LayoutRequest | undefined;
  /** Why nothing can be followed, as a sentence. */
  readonly problem: string | undefined;
  readonly isPaused: boolean;
  /** True if the last log line of each crashed pod is shown below it. */
  readonly hasLogLines: boolean;
  readonly cursor: TailCursor;
  /** The workload that is shown alone, and the cursor to return to. */
  readonly opened: { readonly id: string; readonly cursor: TailCursor } | undefined;
  readonly filter: string;
  readonly isTyping: boolean;
  /** The most lines that the workloads have had. Their part never shrinks, so that the changes below stay in place. */
  readonly linesMax: number;
}

export type TailEvent =
  | Extract<Intent, { type: 'tail-pods' }>
  /** `isNarrowed` lists only the changes of the selected line. */
  | { readonly type: 'tail-toggled'; readonly isNarrowed?: boolean }
  | { readonly type: 'tail-ticked'; readonly picture: TailPicture; readonly layout?: TailLayout | undefined }
  | { readonly type: 'tail-laid-out'; readonly picture: TailPicture; readonly layout: TailLayout }
  | { readonly type: 'tail-failed'; readonly problem: string }
  | { readonly type: 'tail-moved'; readonly by: number }
  | { readonly type: 'tail-pause-toggled' }
  | { readonly type: 'tail-log-lines-toggled' }
  | { readonly type: 'tail-entered' }
  | { readonly type: 'tail-left' }
  | { readonly type: 'tail-closed' }
  | { readonly type: 'tail-filter-typed'; readonly text: string; readonly isTyping: boolean };

export type TailEffect =
  /** Starts to follow, unless these pods are followed already, and sends pictures. */
  | { readonly type: 'show-tail'; readonly namespace: string | undefined; readonly hasLogLines: boolean }
  /** Lays out this picture if it is large, and the later pictures. */
  | {
      readonly type: 'lay-out-tail';
      readonly request: LayoutRequest;
      readonly picture: TailPicture | undefined;
    }
  /** Sends no more pictures. The pods are still followed, so that their times and evictions are not missed. */
  | { readonly type: 'hide-tail' };

const topCursor: TailCursor = { line: undefined, index: 0, top: 0 };

export const initialTail: TailState = {
  isShown: false,
  namespace: undefined,
  picture: undefined,
  layout: undefined,
  request: undefined,
  problem: undefined,
  isPaused: false,
  hasLogLines: false,
  cursor: topCursor,
  opened: undefined,
  filter: '',
  isTyping: false,
  linesMax: 0,
};

const splitRowsMin = 10;
const workloadShare = 0.6;

/** Returns the most rows that the workloads get. The changes get the rest, unless the pane is too low for both. */
export function countWorkloadRows({ isTyping }: TailState, { rows }: TailRoom): number {
  return rows < splitRowsMin ? rows - (isTyping ? 1 : 0) : Math.ceil(rows * workloadShare);
}

const createRequest = (state: TailState, room: TailRoom): LayoutRequest => ({
  room: { columns: room.columns, rows: countWorkloadRows(state, room) },
  opened: state.opened?.id,
  filter: state.filter,
});

const pendingLayout: TailLayout = { pinned: [{ key: 'pending', row: [span('Listing…', 'dim')] }], lines: [] };

export function layOutTail(state: TailState, size: TailRoom): TailLayout {
  const { picture, layout = pendingLayout } = state;
  if (picture === undefined) {
    return { pinned: [], lines: [] };
  }
  const { room, opened, filter } = createRequest(state, size);
  return picture.isLarge ? layout : picture.layOut(room, opened, filter);
}

/** Asks for a new layout if the room, the filter or the opened workload has changed. */
export function requestLayout(state: TailState, room: TailRoom): TailStep {
  if (!state.isShown) {
    return step(state);
  }
  const request = createRequest(state, room);
  if (JSON.stringify(request) === JSON.stringify(state.request)) {
    return step(state);
  }
  const layout = request.opened === (state.request ?? request).opened ? state.layout : undefined;
  return step({ ...state, request, layout }, [{ type: 'lay-out-tail', request, picture: state.picture }]);
}

/** Returns the cursor after a move by `by` lines. */
export function placeCursor(state: TailState, room: TailRoom, by = 0): TailCursor {
  const { pinned, lines } = layOutTail(state, room);
  const { cursor } = state;
  const found = followRow(cursor.line, cursor.index, lines, ({ key }) => key);
  const { cursor: index, gone } = by === 0 ? found : moveInList(found, by, lines.length);
  const isChosen = by === 0 ? cursor.line !== undefined : isChoosingMove(found.cursor, index, by);
  const { top } = listWindow(
    cursor.top,
    index,
    lines.length + (gone === undefined ? 0 : 1),
    Math.max(1, countWorkloadRows(state, room) - pinned.length),
  );
  return { line: isChosen ? (gone ?? lines[index]) : undefined, gone, index, top };
}

function adoptLayout(state: TailState, room: TailRoom): TailState {
  const { pinned, lines } = layOutTail(state, room);
  const linesMax = Math.max(state.linesMax, pinned.length + lines.length);
  return { ...state, cursor: placeCursor(state, room), linesMax };
}

export function selectedTailLine(state: TailState, room: TailRoom): TailLine | undefined {
  return placeCursor(state, room).line ?? layOutTail(state, room).lines[0];
}

/** The key of the selected pod, or of the only pod of the selected workload. */
export function selectedPodKey(state: TailState, room: TailRoom): ByteString | undefined {
  const line = selectedTailLine(state, room);
  if (line?.goneKey !== undefined) {
    return line.goneKey;
  }
  if (line?.workload?.tally.existing === 1) {
    return line.workload.tally.existingKey;
  }
  return line?.objectKey === line?.workload?.facts?.key ? undefined : line?.objectKey;
}

type TailStep = Step<TailState, TailEffect>;

const showTail = (state: TailState, intents: readonly Intent[] = []): TailStep =>
  step(
    { ...state, isShown: true, isPaused: false, problem: undefined, request: undefined },
    [{ type: 'show-tail', namespace: state.namespace, hasLogLines: state.hasLogLines }],
    intents,
  );

/** A tail whose first read has failed does not run, so it cannot notice that etcd responds again. */
export const retryTail = (state: TailState): TailStep =>
  state.isShown && state.problem !== undefined ? showTail(state) : step(state);

export const hideTail = (state: TailState): TailStep =>
  state.isShown ? step({ ...state, isShown: false }, [{ type: 'hide-tail' }]) : step(state);

function showValue(state: TailState, key: ByteString | undefined): TailStep {
  if (key === undefined) {
    return step(state);
  }
  return step(
    state,
    [],
    [
      { type: 'show-key', key: toBytes(key) },
      { type: 'focus', pane: 'value' },
    ],
  );
}

function enterLine(state: TailState, room: TailRoom): TailStep {
  const line = selectedTailLine(state, room);
  if (state.opened !== undefined || line?.workload === undefined) {
    return showValue(state, line?.objectKey);
  }
  return step({ ...state, opened: { id: line.workload.id, cursor: state.cursor }, cursor: topCursor });
}

/** False until the operator moves the cursor, opens a workload or sets a filter. */
export const isTailNarrowed = ({ cursor, opened, filter }: TailState): boolean =>
  cursor.line !== undefined || opened !== undefined || filter !== '';

function widenTail(state: TailState): TailState {
  if (state.opened !== undefined) {
    return { ...state, opened: undefined, cursor: state.opened.cursor };
  }
  return state.filter === '' ? { ...state, cursor: topCursor } : { ...state, filter: '' };
}

export function reduceTail(state: TailState, event: TailEvent, room: TailRoom): TailStep {
  switch (event.type) {
    case 'tail-pods': {
      const { filter = '' } = event;
      const [namespace] = event.namespaces;
      const picture = namespace === state.namespace ? state.picture : undefined;
      return showTail({ ...initialTail, namespace, filter, picture }, [{ type: 'focus', pane: 'watch' }]);
    }
    case 'tail-toggled':
      return state.isShown ? hideTail(state) : showTail(state);
    case 'tail-closed':
      return hideTail(state);
    case 'tail-ticked': {
      const next = { ...state, picture: event.picture, layout: event.layout };
      return step(state.isPaused ? state : adoptLayout(next, room));
    }
    case 'tail-laid-out': {
      const next = { ...state, layout: event.layout };
      return step(event.picture === state.picture ? adoptLayout(next, room) : state);
    }
    case 'tail-failed':
      return step({ ...state, picture: undefined, problem: event.problem });
    case 'tail-moved':
      return step({ ...state, cursor: placeCursor(state, room, event.by) });
    case 'tail-pause-toggled':
      return state.isPaused ? showTail(state) : step({ ...state, isPaused: true }, [{ type: 'hide-tail' }]);
    case 'tail-log-lines-toggled':
      return showTail({ ...state, hasLogLines: !state.hasLogLines });
    case 'tail-entered':
      return enterLine(state, room);
    case 'tail-left':
      return step(widenTail(state));
    case 'tail-filter-typed':
      return step({ ...state, filter: event.text, isTyping: event.isTyping, cursor: topCursor });
  }
}
