import { cacheLast } from '../../../base/cache-last.js';
import { cellWidth } from '../../../base/text/cells.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { markValue } from '../../../base/text/value-spans.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { diffRows, paragraph } from '../../components/plan-rows.js';
import type { Comparison, ComparisonEvent, ComparisonStage, KeysEvent, KeysState } from '../state.js';
import { bytesText } from './rows.js';

type Done = Extract<ComparisonStage, { kind: 'done' }>;

const bind = (key: string, hint: string, type: Exclude<ComparisonEvent['type'], 'comparison-advanced'>) => ({
  keys: [key],
  action: `keys.${type}`,
  description: hint,
  hint,
  run: () => [{ type }],
});

const valueRows = (lines: readonly string[], width: number): readonly Row[] =>
  diffRows(lines, width).map((row) => row.map(markValue));

function listDifferences(
  { differences, counts }: Done,
  showsSecrets: boolean,
  width: number,
): readonly Row[] {
  const nameWidth = Math.min(width / 3, Math.max(0, ...differences.map(({ name }) => cellWidth(name))));
  const texts = differences.flatMap(({ name, sign, lines, revealed = lines }): readonly Row[] => {
    const shown = showsSecrets ? revealed : lines;
    if (name === '') {
      return valueRows(shown, width);
    }
    const head = `${sign} ${name}`;
    const joined = `${head}${' '.repeat(Math.max(0, nameWidth - cellWidth(name)))}  ${shown[0]?.slice(2)}`;
    return shown.length === 1 && shown[0]?.startsWith('~') && cellWidth(joined) <= width
      ? valueRows([joined], width)
      : [...diffRows([head], width), ...valueRows(shown, width - 4).map((row) => [span('    '), ...row])];
  });
  const more = counts['-'] + counts['+'] + counts['~'] - differences.length;
  return more === 0 ? texts : [...texts, [span(`… ${formatCount(more, 'more difference')}`, 'dim')]];
}

function summarize({ counts, revision }: Done, isDirectory: boolean): string {
  const differs = counts['-'] + counts['+'] + counts['~'] > 0;
  const rev = `at rev ${formatNumber(revision)}`;
  if (isDirectory) {
    const same = `${formatCount(counts['='], 'key')} the same ${rev}`;
    return differs ? `${formatNumber(counts['~'])} with another value, ${same}.` : `No difference: ${same}.`;
  }
  if (counts['~'] + counts['='] === 0) {
    return `${differs ? 'Only one' : 'Neither'} of the keys exists ${rev}.`;
  }
  return `The values ${differs ? 'differ' : 'are the same'} ${rev}.`;
}

/** Cached, because each frame asks for the dialog several times, and a result may have a thousand lines. */
const prepareRows = cacheLast(({ sides, stage, showsSecrets }: Comparison) =>
  cacheLast((width: number): readonly Row[] => {
    const heads = (['-', '+'] as const).flatMap((sign, index) => {
      const only = stage.kind === 'done' ? stage.counts[sign] : 0;
      const count = only === 0 ? '' : `  (${formatCount(only, 'key')} only here)`;
      const text = `${sign.repeat(3)} ${bytesText(sides[index]?.path ?? '')}${count}`;
      return paragraph(text, width, sign === '-' ? 'removed' : 'added');
    });
    switch (stage.kind) {
      case 'reading':
        return [...heads, ...paragraph(`${stage.progress} …`, width)];
      case 'offered':
        return [...heads, ...paragraph(`Reads ${stage.cost}.`, width)];
      case 'failed':
        return [...heads, ...paragraph(`✖ Not compared: ${stage.reason}`, width, 'critical')];
      case 'done': {
        const rows = listDifferences(stage, showsSecrets, width);
        const summary = paragraph(summarize(stage, sides[0].isDirectory), width);
        return [...heads, ...summary, ...(rows.length === 0 ? [] : [[], ...rows])];
      }
    }
  }),
);

export function comparisonDialog(
  { comparison, moment, oldest = 0 }: KeysState,
  { columns }: PaneSize,
): DialogModel<KeysState, KeysEvent> | undefined {
  if (comparison === undefined) {
    return undefined;
  }
  const { stage, showsSecrets } = comparison;
  const hasSecret = stage.kind === 'done' && stage.differences.some(({ revealed }) => revealed !== undefined);
  const isFromWal = moment !== undefined && moment < oldest;
  const isOver = stage.kind === 'done' || stage.kind === 'failed';
  return {
    title: [
      span('Compare'),
      ...(isFromWal ? [span(' ─ ▲ from the WAL, which may lack keys', 'warning')] : []),
    ],
    tone: 'plain',
    lines: prepareRows(comparison)(columns),
    bindings: [
      ...(stage.kind === 'offered' ? [bind('return', 'compare', 'comparison-wanted')] : []),
      ...(hasSecret ? [bind('x', showsSecrets ? 'mask' : 'show secrets', 'comparison-unmasked')] : []),
      { ...bind('escape', isOver ? 'close' : 'cancel', 'comparison-left'), keys: ['escape', 'q'] },
    ],
  };
}
