import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Span } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { nameScope } from '../../../keyspace/watch/pod-scope.js';
import { markGone, withGoneRow } from '../../components/list-cursor.js';
import { messageLines } from '../../components/message-lines.js';
import type { PaneContent, PaneLine, PaneSize } from '../../components/pane-model.js';
import { filterField } from '../../components/text-field.js';
import type { WatchState } from '../state.js';
import { countWorkloadRows, layOutTail, placeCursor, type TailState } from '../tail.js';
import { tailChangeLines } from './tail-change-lines.js';

const separator = span(' ─ ', 'dim');

function streamSpan({ picture, problem, isPaused }: TailState, isFile: boolean): Span {
  if (problem !== undefined || isPaused) {
    return isPaused ? span('paused', 'warning') : span('✖ not followed', 'critical');
  }
  return isFile && picture?.stream.kind === 'live'
    ? span('as stored in the file', 'dim')
    : (picture?.status ?? span('reading', 'dim'));
}

function visibleLines(watch: WatchState, size: PaneSize): readonly PaneLine[] {
  const state = watch.tail;
  if (state.problem !== undefined) {
    return messageLines(safeText(state.problem), 'warning', size.columns);
  }
  const { index, top, gone } = placeCursor(state, size);
  const { pinned, lines } = layOutTail(state, size);
  const rowsMax = countWorkloadRows(state, size);
  const workloads: readonly PaneLine[] = [
    ...pinned.map(({ key, row }) => ({ key, row })),
    ...withGoneRow(lines.slice(top, top + rowsMax), {
      cursor: index - top,
      gone: gone && { ...gone, row: markGone(gone.row, size.columns, 'unlisted') },
    })
      .slice(0, rowsMax - pinned.length)
      .map(({ key, row }, at) => ({ key, row, selected: top + at === index })),
  ];
  const rows = Math.min(rowsMax, Math.max(state.linesMax, workloads.length) + 1);
  return [
    ...Array.from({ length: rows }, (_, at) => workloads[at] ?? { key: `blank ${at}`, row: [] }),
    ...tailChangeLines(watch, { columns: size.columns, rows: size.rows - rows - (state.isTyping ? 1 : 0) }),
  ];
}

function noteText(state: TailState, size: PaneSize): string {
  const { picture } = state;
  if (picture?.views === undefined) {
    return '';
  }
  const { pinned, lines } = layOutTail(state, size);
  const below = pinned.length + lines.length - placeCursor(state, size).top - countWorkloadRows(state, size);
  return `${below > 0 ? `↓ ${formatNumber(below)} · ` : ''}${picture.summary}`;
}

export function tailContent(watch: WatchState, size: PaneSize): PaneContent {
  const state = watch.tail;
  const { namespace, filter, isTyping, picture, hasLogLines } = state;
  const logs = `${formatCount(picture?.logLines.size ?? 0, 'crash log')} on this host`;
  return {
    title: [
      span(nameScope({ namespace })),
      separator,
      streamSpan(state, watch.file !== undefined),
      ...(filter === '' ? [] : [separator, span(`/${safeText(filter)}`, 'accent')]),
      ...(hasLogLines ? [separator, span(logs, 'dim')] : []),
      ...(picture?.isLargeRead ? [separator, span(picture.cost, 'dim')] : []),
    ],
    note: [span(noteText(state, size), 'dim')],
    lines: visibleLines(watch, size),
    ...(isTyping ? { prompt: filterField(filter, true) } : {}),
  };
}
