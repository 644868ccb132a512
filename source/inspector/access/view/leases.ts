import { cutMiddle } from '../../../base/text/cells.js';
import {
  clockTime,
  formatCount,
  formatNumber,
  hexLease,
  unknownText,
} from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { keyText } from '../../../base/text/safe-text.js';
import { formatSeconds, type Lease } from '../../../keyspace/leases/read-lease.js';
import { readCallerFlags } from '../../../messages/caller.js';
import { message } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import { wrapText } from '../../../messages/wrap-text.js';
import { type Column, tableHeading, tableRow } from '../../components/table.js';
import type { LeasePage } from '../state.js';
import type { ListContent } from './content.js';

const fixedColumns: readonly Column[] = [
  { heading: 'LEASE', width: 16 },
  { heading: 'TTL', width: 9, align: 'right' },
  { heading: 'LEFT', width: 9, align: 'right' },
  { heading: 'KEYS', width: 6, align: 'right' },
];
const fixedWidth = fixedColumns.reduce((sum, { width }) => sum + width + 2, 0);

/** @param isFile a file does not have the time left */
export function leaseContent(
  { ids, leases, readMs }: LeasePage,
  selected: Lease | undefined,
  width: number,
  isFile: boolean,
): ListContent {
  const columns: readonly Column[] = [
    ...fixedColumns,
    { heading: 'FIRST KEY', width: Math.max(0, width - fixedWidth), align: 'middle-cut' },
  ];
  const rowAt = (index: number): Row => {
    const id = ids[index] ?? 0n;
    const lease = leases.get(id);
    const unread = [span(''), span(leases.has(id) ? 'expired' : '…', 'dim')];
    return tableRow(columns, [
      span(hexLease(id)),
      ...(lease === undefined ? unread : leaseCells(lease, isFile)),
    ]);
  };
  return {
    title: [span(` ─ ${formatNumber(ids.length)} · read at ${clockTime(readMs)}`, 'dim')],
    heading: ids.length === 0 ? [span('etcd has no leases.', 'dim')] : tableHeading(columns),
    length: ids.length,
    rowAt,
    details: selected === undefined ? [] : keyRows(selected, width),
  };
}

function leaseCells({ ttlSeconds, remainingSeconds, keyCount, keys: [first] }: Lease, isFile: boolean): Row {
  return [
    span(formatSeconds(ttlSeconds)),
    span(isFile ? unknownText : formatSeconds(remainingSeconds)),
    span(keyCount === undefined ? unknownText : formatNumber(keyCount)),
    span(first === undefined ? '' : keyText(first), 'key'),
  ];
}

function keyRows({ id, keyCount, keys }: Lease, width: number): readonly Row[] {
  if (keyCount === undefined) {
    return [[span('This user may not read all of its keys, so etcd names none.', 'dim')]];
  }
  const more =
    keyCount > keys.length
      ? message`; ${onExamined('lease', 'timetolive', hexLease(id), '--keys')} lists all`
      : '';
  const heading =
    keyCount === 0 ? 'It has no keys.' : message`It has ${formatCount(keyCount, 'key')}${more}:`;
  return [
    ...wrapText(heading, width, readCallerFlags(), true).map((line) => [span(line, 'dim')]),
    ...keys.map((key) => [span(`  ${cutMiddle(keyText(key), width - 2)}`, 'key')]),
  ];
}
