import { fitMiddle, fitRight } from '../../../base/text/cells.js';
import { listWindow } from '../../../base/text/list-window.js';
import { byteSize, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { capitalize } from '../../../base/text/sentence.js';
import { describeKeyUsage } from '../../../keyspace/history/describe-key-usage.js';
import type { KeyUsage } from '../../../keyspace/history/key-usage.js';
import { goneNameRow, withGoneRow } from '../../components/list-cursor.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import { listBindings } from '../../keymap/list-bindings.js';
import type { KeysEvent, KeysState } from '../reduce.js';
import { findSelectedKey, type LargestKeys } from '../usage.js';
import { bytesText } from './rows.js';

type KeysDialog = DialogModel<KeysState, KeysEvent>;

const bytesWidth = 14;
const currentWidth = 9;
const revisionsWidth = 11;

export function largestKeysDialog({ largestKeys }: KeysState, size: PaneSize): KeysDialog | undefined {
  if (largestKeys === undefined) {
    return undefined;
  }
  const { prefix, stage } = largestKeys;
  const place = prefix === '' ? '' : ` below ${bytesText(prefix)}`;
  return {
    title: [span('Largest keys', 'plain', true), span(` ─ with their old revisions${place}`, 'dim')],
    tone: stage.kind === 'failed' ? 'warning' : 'plain',
    lines: listLines(largestKeys, size),
    bindings,
  };
}

function listLines(table: LargestKeys, { columns, rows }: PaneSize): readonly Row[] {
  const { stage } = table;
  switch (stage.kind) {
    case 'planning':
      return [[span('Counting …', 'dim')]];
    case 'asking':
      return [...paragraph(stage.plan.cost, columns, 'plain'), [], [span('Continue?')]];
    case 'reading':
      return [
        ...paragraph(stage.plan.cost, columns, 'plain'),
        [],
        [span(`${capitalize(stage.progress)} …`, 'dim')],
      ];
    case 'failed':
      return paragraph(`✖ ${safeText(stage.reason)}`, columns, 'warning');
    case 'done': {
      const foot = paragraph(describeKeyUsage(stage.usage), columns, 'dim');
      return [...tableRows(stage.usage, table, columns, Math.max(1, rows - foot.length - 2)), [], ...foot];
    }
  }
}

function tableRows(
  usage: KeyUsage,
  { prefix, selected, gone }: LargestKeys,
  columns: number,
  room: number,
): readonly Row[] {
  const width = Math.max(8, columns - 2 - bytesWidth - currentWidth - revisionsWidth);
  const joinFigures = (bytes: string, current: string, revisions: string): string =>
    fitRight(bytes, bytesWidth) + fitRight(current, currentWidth) + fitRight(revisions, revisionsWidth);
  const directory = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  const largest = withGoneRow(usage.largest, { cursor: selected, gone });
  const { top, end } = listWindow(0, selected, largest.length, room);
  const listed = largest
    .slice(top, end)
    .map(({ key, bytes, currentBytes, revisions, isEstimate }, index) =>
      key === gone?.key
        ? goneNameRow(bytesText(key), columns)
        : [
            span(top + index === selected ? '❯ ' : '  ', 'accent'),
            span(
              fitMiddle(bytesText(key.slice(directory.length) || key), width),
              'key',
              top + index === selected,
            ),
            span(
              joinFigures(
                `${isEstimate ? 'about ' : ''}${byteSize(bytes)}`,
                currentBytes === 0 ? 'deleted' : byteSize(currentBytes),
                formatNumber(revisions),
              ),
            ),
          ],
    );
  const head = span(`  ${'KEY'.padEnd(width)}${joinFigures('BYTES↓', 'CURRENT', 'REVISIONS')}`, 'dim');
  return [[head], ...listed].map((row) => cutRow(row, columns));
}

function explainNoKey({ largestKeys }: KeysState): string | undefined {
  const size = findSelectedKey(largestKeys);
  if (size === undefined) {
    return 'No key is selected.';
  }
  return size.currentBytes === 0 ? 'This key is deleted. A compaction removes its old revisions.' : undefined;
}

const bindings: KeysDialog['bindings'] = [
  {
    keys: ['return'],
    action: 'keys.largest-enter',
    description: 'go to this key in the tree',
    hint: 'go there',
    disabled: explainNoKey,
    run: () => [{ type: 'usage-entered' }],
  },
  {
    keys: ['y'],
    action: 'keys.largest-accept',
    description: 'accept the cost, and read the keys',
    hint: 'continue',
    disabled: ({ largestKeys }) =>
      largestKeys?.stage.kind === 'asking' ? undefined : 'Nothing needs a confirmation.',
    run: () => [{ type: 'largest-keys-accepted' }],
  },
  {
    keys: ['r'],
    action: 'keys.largest-retry',
    description: 'measure again after a failure',
    hint: 'try again',
    disabled: ({ largestKeys }) => (largestKeys?.stage.kind === 'failed' ? undefined : 'Nothing failed.'),
    run: () => [{ type: 'usage-retried' }],
  },
  ...listBindings<KeysState, KeysEvent>('keys.largest', { move: (by) => ({ type: 'usage-moved', by }) }),
  {
    keys: ['escape'],
    action: 'keys.largest-leave',
    description: 'stop reading, or go back to the previous table or to Keys',
    hint: 'back',
    run: () => [{ type: 'usage-left' }],
  },
];
