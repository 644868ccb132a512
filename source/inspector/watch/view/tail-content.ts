import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Span } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { messageLines } from '../../components/message-lines.js';
import type { PaneContent, PaneLine, PaneSize } from '../../components/pane-model.js';
import { filterField } from '../../components/text-field.js';
import { layOutTail, placeCursor, type TailState } from '../tail.js';

const separator = span(' ─ ', 'dim');

function streamSpan({ picture, problem, isPaused }: TailState, isFile: boolean): Span {
  if (problem !== undefined || isPaused) {
    return isPaused ? span('paused', 'warning') : span('✖ not followed', 'critical');
  }
  return isFile && picture?.stream.kind === 'live'
    ? span('as stored in the file', 'dim')
    : (picture?.status ?? span('reading', 'dim'));
}

function visibleLines(state: TailState, size: PaneSize): readonly PaneLine[] {
  if (state.problem !== undefined) {
    return messageLines(safeText(state.problem), 'warning', size.columns);
  }
  const { index, top } = placeCursor(state, size);
  const { pinned, lines } = layOutTail(state, size);
  return [
    ...pinned.map(({ key, row }) => ({ key, row })),
    ...lines
      .slice(top, top + size.rows - pinned.length)
      .map(({ key, row }, at) => ({ key, row, selected: top + at === index })),
  ];
}

function noteText(state: TailState, size: PaneSize): string {
  const { picture } = state;
  if (picture?.views === undefined) {
    return '';
  }
  const { pinned, lines } = layOutTail(state, size);
  const below = pinned.length + lines.length - placeCursor(state, size).top - size.rows;
  return `${below > 0 ? `↓ ${formatNumber(below)} · ` : ''}${picture.summary}`;
}

export function tailContent(state: TailState, size: PaneSize, isFile: boolean): PaneContent {
  const { namespace, filter, isTyping, picture, hasLogLines } = state;
  const logs = `${formatCount(picture?.logLines.size ?? 0, 'crash log')} on this host`;
  return {
    title: [
      span(namespace === undefined ? 'all pods' : `pods of ${safeText(namespace)}`),
      separator,
      streamSpan(state, isFile),
      ...(filter === '' ? [] : [separator, span(`/${safeText(filter)}`, 'accent')]),
      ...(hasLogLines ? [separator, span(logs, 'dim')] : []),
      ...(picture?.isLargeRead ? [separator, span(picture.cost, 'dim')] : []),
    ],
    note: [span(noteText(state, size), 'dim')],
    lines: visibleLines(state, size),
    ...(isTyping ? { prompt: filterField(filter, true) } : {}),
  };
}
