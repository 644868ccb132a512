import { cellWidth, fit, wrap } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { Description } from '../state.js';

/** Longer labels get a line of their own. `PodReadyToStartContainers` has this width. */
const labelMax = 25;
const indentWidth = 2;

export function partRows({ title, rows }: Description['parts'][number], columns: number): readonly Row[] {
  const labelWidths = rows.map(([label]) => cellWidth(safeText(label))).filter((width) => width <= labelMax);
  const widest = Math.max(0, ...labelWidths);
  const indent = title === '' ? 0 : indentWidth;
  const textAt = indent + (widest === 0 ? 0 : widest + 2);
  const lines = rows.flatMap(([name, text]): readonly Row[] => {
    const label = safeText(name);
    if (label === '') {
      return textRows(safeText(text), title === '' ? 0 : indentWidth, textAt, columns);
    }
    const isLong = cellWidth(label) > labelMax;
    const at = Math.max(textAt, isLong ? 2 * indentWidth : 0);
    const [first = [], ...more] = textRows(safeText(text), 0, at, columns);
    const head = span(' '.repeat(indent));
    return isLong
      ? [...wrap(label, columns - indent).map((line) => [head, span(line, 'dim')]), first, ...more]
      : [[head, span(fit(label, textAt - indent), 'dim'), ...first.slice(1)], ...more];
  });
  return title === '' ? lines : [[], [span(title, 'plain', true)], ...lines];
}

/**
 * Wraps a text whose lines begin at column `at`.
 * @param hang blanks before all lines but the first, in addition to the text's own indentation, so that YAML
 * keeps its levels
 */
function textRows(text: string, hang: number, at: number, columns: number): readonly Row[] {
  const level = hang === 0 ? '' : (/^ */u.exec(text)?.[0] ?? '');
  const lines = wrap(text.slice(level.length), columns - at - level.length - hang);
  return lines.map((line, index) => [
    span(' '.repeat(at)),
    span(`${level}${index === 0 ? '' : ' '.repeat(hang)}${line}`, line.startsWith('▲') ? 'warning' : 'plain'),
  ]);
}
