import { cutMiddle, fitMiddle, fitRight } from '../../../base/text/cells.js';
import { listWindow } from '../../../base/text/list-window.js';
import { byteSize, formatCount, formatNumber, unknownText } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { bytesText as bytesWords, sumOfRows } from '../../../keyspace/search/describe-usage.js';
import type { UsageProgress, UsageRow } from '../../../keyspace/search/usage.js';
import type { UsageQuery } from '../../../keyspace/search/usage-survey.js';
import { goneNameRow, withGoneRow } from '../../components/list-cursor.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { cursorRefusals } from '../../keymap/subject.js';
import type { KeysEvent, KeysState } from '../reduce.js';
import {
  findInnerQuestion,
  findKeysPrefix,
  findSelectedRow,
  findTablePrefix,
  followsLargestRow,
  type KeysUsage,
} from '../usage.js';
import { bytesText } from './rows.js';

type KeysDialog = DialogModel<KeysState, KeysEvent>;

const keysWidth = 12;
const bytesWidth = 18;
const errorWidth = 12;

/** The dialog with the table; undefined while it is closed. */
export function usageDialog({ usage }: KeysState, { columns, rows }: PaneSize): KeysDialog | undefined {
  if (usage === undefined) {
    return undefined;
  }
  const foot = footRows(usage, columns);
  const room = Math.max(1, rows - foot.length - 2);
  return {
    title: [span('Keys and bytes', 'plain', true), span(` ─ ${questionText(usage.question)}`, 'dim')],
    tone: usage.failure === undefined ? 'plain' : 'warning',
    lines: [...tableRows(usage, columns, room), [], ...foot],
    bindings,
  };
}

function questionText({ by, prefix, kind, namespace, revision }: UsageQuery): string {
  const past = revision === undefined ? '' : `, as of rev ${formatNumber(revision)}`;
  if (kind !== undefined) {
    return `${bytesText(kind)} by namespace${past}`;
  }
  if (namespace !== undefined) {
    return `namespace ${bytesText(namespace)} by kind${past}`;
  }
  const place = prefix === '' ? '' : ` below ${bytesText(prefix)}`;
  return `by ${by}${place}, most first${past}`;
}

const heads = { prefix: 'PREFIX', kind: 'KIND', namespace: 'NAMESPACE' } as const;
const restNames = {
  prefix: '(keys in no directory)',
  kind: '(keys of no kind)',
  namespace: '(objects without namespace)',
} as const;

function tableRows(usage: KeysUsage, columns: number, room: number): readonly Row[] {
  const { selected, gone, question, sortBy, isDone } = usage;
  const rows = usage.rows && withGoneRow(usage.rows, { cursor: selected, gone });
  if (rows === undefined) {
    return [];
  }
  const width = Math.max(8, columns - 2 - keysWidth - bytesWidth - errorWidth);
  const { top, end } = listWindow(0, selected, rows.length, room);
  const sorted = isDone ? sortBy : 'keys';
  const columnTitle = (by: KeysUsage['sortBy']): string => `${by.toUpperCase()}${by === sorted ? '↓' : ' '}`;
  const head = [
    `  ${heads[question.by].padEnd(width)}`,
    fitRight(columnTitle('keys'), keysWidth),
    fitRight(columnTitle('bytes'), bytesWidth),
    fitRight('±', errorWidth),
  ].join('');
  const listed = rows
    .slice(top, end)
    .map((row, index) =>
      row === gone
        ? goneNameRow(nameOf(row, question), columns)
        : usageRow(row, question, width, top + index === selected),
    );
  return [[span(head, 'dim')], ...listed].map((row) => cutRow(row, columns));
}

function nameOf({ group }: UsageRow, { by, prefix }: UsageQuery): string {
  if (group.name === '') {
    return restNames[by];
  }
  return bytesText(
    by === 'prefix' && group.path !== undefined ? group.path.slice(prefix.length) : group.name,
  );
}

function usageRow(row: UsageRow, question: UsageQuery, width: number, isSelected: boolean): Row {
  const { group, estimate } = row;
  const isExact = estimate === undefined || estimate.sampled >= estimate.keys;
  const bytes = estimate === undefined ? '…' : `${isExact ? '' : 'about '}${byteSize(estimate.bytes)}`;
  return [
    span(isSelected ? '❯ ' : '  ', 'accent'),
    span(fitMiddle(nameOf(row, question), width), group.name === '' ? 'dim' : 'key', isSelected),
    span(fitRight(formatNumber(group.keys), keysWidth)),
    span(fitRight(bytes, bytesWidth)),
    span(fitRight(isExact ? '' : byteSize(estimate.errorBytes), errorWidth), 'dim'),
  ];
}

function footRows(usage: KeysUsage, columns: number): readonly Row[] {
  const { failure, rows, progress, isDone, revision, question } = usage;
  if (failure !== undefined) {
    return paragraph(`✖ ${safeText(failure)}`, columns, 'warning');
  }
  if (rows === undefined || !isDone) {
    return [[span(progressText(progress, rows !== undefined), 'dim')]];
  }
  const sum = sumOfRows(rows);
  const bytes = sum.bytes === undefined ? unknownText : bytesWords({ ...sum, bytes: sum.bytes });
  const all = `${formatCount(sum.keys, 'key')}, ${bytes}, at rev ${formatNumber(revision)}`;
  const about = sum.sampled < sum.keys ? 'Estimated from a sample of values, ± two standard errors. ' : '';
  const history = question.isPast
    ? 'Old revisions are not counted.'
    : 'Old revisions are not counted; b counts them by key.';
  return [[span(cutMiddle(all, columns))], ...paragraph(`${about}${history}`, columns, 'dim')];
}

function progressText(progress: UsageProgress | undefined, isCounted: boolean): string {
  switch (progress?.kind) {
    case undefined:
      return 'Counting …';
    case 'counting':
      return isCounted
        ? 'Keys are counted; reading some values …'
        : `Counted ${formatCount(progress.keys, 'key')} …`;
    case 'sampling':
      return `Keys are counted; read some values of ${formatNumber(progress.done)} rows of ${formatNumber(progress.of)} …`;
    case 'reading':
      return `Read ${formatNumber(progress.keys)} of ${formatCount(progress.of, 'key')} …`;
  }
}

const explainNoPlace = ({ usage }: KeysState): string | undefined =>
  (usage && findSelectedRow(usage))?.group.path === undefined
    ? 'This row is spread over several directories.'
    : undefined;

function explainNoCursor({ usage }: KeysState): string | undefined {
  if (usage?.rows === undefined) {
    return cursorRefusals.pending;
  }
  return followsLargestRow(usage) ? cursorRefusals.following : usage.gone && cursorRefusals.gone;
}

const explainNoInnerUsage = ({ usage }: KeysState): string | undefined =>
  usage === undefined || (findInnerQuestion(usage) ?? findKeysPrefix(usage)) === undefined
    ? 'This row has no finer table.'
    : undefined;

const explainNoKeys = ({ usage }: KeysState): string | undefined =>
  usage === undefined || findTablePrefix(usage) === undefined
    ? 'The largest keys are listed only for the present, and for one directory.'
    : undefined;

const bindings: KeysDialog['bindings'] = [
  {
    keys: ['return', 'right', 'l'],
    action: 'keys.usage-open',
    description: 'break the row down: a kind by namespace, a namespace by kind, and at last by key',
    hint: 'open',
    disabled: explainNoInnerUsage,
    run: () => [{ type: 'usage-opened' }],
  },
  {
    keys: ['b'],
    action: 'keys.usage-by-key',
    description: 'list the largest keys of this table, including their old revisions',
    hint: 'by key',
    disabled: explainNoKeys,
    run: () => [{ type: 'largest-keys-wanted' }],
  },
  {
    keys: ['t'],
    action: 'keys.usage-enter',
    description: 'go to this directory in the tree',
    hint: 'tree',
    disabled: explainNoPlace,
    run: () => [{ type: 'usage-entered' }],
  },
  {
    keys: ['s'],
    action: 'keys.usage-sort',
    description: 'sort by bytes or by keys',
    hint: 'sort',
    run: () => [{ type: 'usage-sorted' }],
  },
  {
    keys: ['delete'],
    action: 'keys.usage-delete',
    changes: 'cluster',
    description: 'delete this directory; shows a plan first',
    hint: 'delete',
    disabled: (state) => explainNoCursor(state) ?? explainNoPlace(state),
    run: () => [{ type: 'change-wanted', action: 'delete' }],
  },
  {
    keys: ['r'],
    action: 'keys.usage-retry',
    description: 'measure again after a failure',
    hint: 'try again',
    disabled: ({ usage }) => (usage?.failure === undefined ? 'Nothing failed.' : undefined),
    run: () => [{ type: 'usage-retried' }],
  },
  ...listBindings<KeysState, KeysEvent>('keys.usage', { move: (by) => ({ type: 'usage-moved', by }) }),
  {
    keys: ['escape'],
    action: 'keys.usage-leave',
    description: 'stop counting, or go back to the previous table or to Keys',
    hint: 'back',
    run: () => [{ type: 'usage-left' }],
  },
];
