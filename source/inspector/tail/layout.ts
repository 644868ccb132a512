/** The lines of the workloads, and the cursor in them. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { listWindow } from '../../base/text/list-window.js';
import { span } from '../../base/text/rows.js';
import type { TailSheet } from '../../kubernetes/tail/tail-picture.js';
import type { TailLine } from '../../kubernetes/tail/workload-lines.js';
import { followRow, isChoosingMove, moveInList } from '../components/list-cursor.js';
import type { LayoutRequest, TailCursor, TailState } from './state.js';

const splitRowsMin = 10;
const workloadShare = 0.6;

/** Returns the most rows that the workloads get. The changes get the rest, unless the pane is too low for both. */
export function countWorkloadRows({ isTyping, rows }: TailState): number {
  if (rows >= splitRowsMin) {
    return Math.ceil(rows * workloadShare);
  }
  return isTyping ? rows - 1 : rows;
}

export const createRequest = (state: TailState): LayoutRequest => ({
  room: { columns: state.columns, rows: countWorkloadRows(state) },
  arrangement: state.arrangement,
});

const pendingLayout: TailSheet = {
  pinned: [{ key: 'pending', row: [span('Listing…', 'dim')] }],
  lines: [],
  summary: '',
};

export function layOutTail(state: TailState): TailSheet {
  const { picture, layout = pendingLayout } = state;
  if (picture === undefined) {
    return { pinned: [], lines: [], summary: '' };
  }
  const { room, arrangement } = createRequest(state);
  return picture.isLarge ? layout : picture.layOut(room, arrangement);
}

/** Returns the cursor after a move by `by` lines. */
export function placeCursor(state: TailState, by = 0): TailCursor {
  const { pinned, lines } = layOutTail(state);
  const { cursor } = state;
  const found = followRow(cursor.line, cursor.index, lines, ({ key }) => key);
  const { cursor: index, gone } = by === 0 ? found : moveInList(found, by, lines.length);
  const isChosen = by === 0 ? cursor.line !== undefined : isChoosingMove(found.cursor, index, by);
  const { top } = listWindow(
    cursor.top,
    index,
    lines.length + (gone === undefined ? 0 : 1),
    Math.max(1, countWorkloadRows(state) - pinned.length),
  );
  return { line: isChosen ? (gone ?? lines[index]) : undefined, gone, index, top };
}

export const findSelectedLine = (state: TailState): TailLine | undefined =>
  placeCursor(state).line ?? layOutTail(state).lines[0];

/** The key of the selected pod, or of the only pod of the selected workload. */
export function findSelectedPodKey(state: TailState): ByteString | undefined {
  const line = findSelectedLine(state);
  if (line?.goneKey !== undefined) {
    return line.goneKey;
  }
  if (line?.workload?.tally.existing === 1) {
    return line.workload.tally.existingKey;
  }
  return line?.objectKey === line?.workload?.facts?.key ? undefined : line?.objectKey;
}
