import { fit, fitRight, wrap } from '../../../base/text/cells.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, span } from '../../../base/text/rows.js';
import { noiseRules } from '../../../kubernetes/codec/noise-rules.js';
import type { PaneSize } from '../../components/pane-model.js';
import { countFolded, type NoiseDialog, type WatchState } from '../state.js';

const nameWidth = Math.max(...noiseRules.map(({ name }) => name.length)) + 2;
const countWidth = 12;

/** Draws a row such as `❯ [×] leases   1,204`. */
function ruleRow(state: WatchState, { id, name }: (typeof noiseRules)[number], isSelected: boolean): Row {
  const isFolded = state.filter.folds.has(id);
  return [
    span(isSelected ? '❯ ' : '  ', 'accent'),
    span(isFolded ? '[×] ' : '[ ] ', isFolded ? 'ok' : 'dim'),
    span(fit(name, nameWidth), undefined, isSelected),
    span(fitRight(formatNumber(state.log?.noise.get(id) ?? 0), countWidth)),
  ];
}

/** Returns text such as `3 kinds folded · 1,204 changes`. */
export function foldedText(state: WatchState): string {
  const { rules, changes } = countFolded(state);
  return `${formatCount(rules, 'kind')} folded · ${formatCount(changes, 'change')}`;
}

export function noiseTitle(state: WatchState): Row {
  return [span('Noise', 'plain', true), span(` ─ ${foldedText(state)}`, 'dim')];
}

/**
 * Draws every rule: whether it folds, and how many changes it had since the log began. Below them is the
 * reason for the selected rule.
 */
export function noiseLines(state: WatchState, dialog: NoiseDialog, { columns }: PaneSize): readonly Row[] {
  const head: Row = [span(`      ${fit('FOLD', nameWidth)}${fitRight('CHANGES', countWidth)}`, 'dim')];
  const rows = noiseRules.map((rule, index) => ruleRow(state, rule, index === dialog.cursor));
  const why = wrap(noiseRules[dialog.cursor]?.why ?? '', columns - 6);
  const reason = why.map((line): Row => [span(`      ${line}`, 'dim')]);
  return [head, ...rows, [], ...reason].map((row) => cutRow(row, columns));
}
