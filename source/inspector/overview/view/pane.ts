import { formatCount } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span, spreadRow } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import type { PaneContent, PaneLine, PaneModel, PaneSize } from '../../components/pane-model.js';
import type { OverviewEvent, OverviewState } from '../state.js';
import { type Arrangement, arrange, labelWidth, type PlacedItem } from './arrange.js';
import { overviewBindings } from './bindings.js';
import { hintWidth } from './item.js';
import { countUnhealthy } from './objects.js';

export const overviewPane: PaneModel<OverviewState, OverviewEvent> = {
  id: 'overview',
  name: 'Overview',
  bindings: overviewBindings,
  view: overviewContent,
  typing: () => null,
  createResizeEvent: ({ columns, rows }) => ({ type: 'overview-resized', columns, rows }),
};

/** Shows clock times and no ages, so that the passing of time draws no frame. */
export function overviewContent(state: OverviewState, size: PaneSize): PaneContent {
  const arrangement = arrange(state, size);
  const { items, selected } = arrangement;
  return {
    title: titleRow(arrangement, state),
    lines: items.flatMap((item) => itemLines(item, item === selected, size.columns)),
  };
}

function titleRow({ verdict, hiddenFindings }: Arrangement, state: OverviewState): Row {
  const unhealthy = countUnhealthy(state);
  const { text, tone } = severitySign(verdict.severity);
  return [
    ...(state.isPast ? [span('the present', 'warning'), span(' ─ ', 'dim')] : []),
    span(`${text} ${verdict.text}`, tone, true),
    ...(unhealthy === undefined ? [] : [span(' ─ ', 'dim'), span(unhealthy, 'warning')]),
    ...(hiddenFindings > 0
      ? [span(` ─ ${formatCount(hiddenFindings, 'more finding')} in Triage`, 'dim')]
      : []),
  ];
}

function itemLines(item: PlacedItem, isSelected: boolean, columns: number): readonly PaneLine[] {
  const { key, label, rows, link } = item;
  const otherHint = key === 'pods' ? 'p tail pods' : '';
  const hint = isSelected && link !== undefined ? `⏎ ${link.hint}` : otherHint;
  return rows.map((text, index) => {
    const isFirst = index === 0;
    const row = [span((isFirst ? label : '').padEnd(labelWidth), 'plain', true), ...text];
    const hasHint = isFirst && hint !== '' && hintWidth(columns - labelWidth) > 0;
    return {
      key: `${key} ${index}`,
      row: hasHint ? spreadRow(row, [span(hint, 'accent')], columns) : row,
      selected: isSelected && isFirst,
    };
  });
}
