import {
  describeGrant,
  describePermissions,
  describeRights,
  grantsOfUser,
} from '../../../actions/access/rights.js';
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
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { formatSeconds, type Lease } from '../../../keyspace/leases/read-lease.js';
import { readCallerFlags } from '../../../messages/caller.js';
import { message } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import { wrapText } from '../../../messages/wrap-text.js';
import { paragraph } from '../../components/plan-rows.js';
import { type Column, tableHeading, tableRow } from '../../components/table.js';
import { listAccountRows } from '../account-rows.js';
import type { AccountRow, Accounts, LeasePage } from '../state.js';

/** The parts of the dialog that differ between the two lists. Rows may be wider than the dialog. */
export interface ListContent {
  /** Follows the name of the dialog. */
  readonly title: Row;
  readonly heading: Row;
  readonly length: number;
  readonly rowAt: (index: number) => Row;
  /** Facts about the selected row. */
  readonly details: readonly Row[];
}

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

const extents: Readonly<Record<Accounts['extent'], string>> = {
  all: '',
  own: 'Only a user with the role root sees the others.',
  first: 'These are not all; see --limit in etcdscope user list --help',
};

export function userContent(
  accounts: Accounts,
  selected: AccountRow | undefined,
  width: number,
): ListContent {
  const rows = listAccountRows(accounts);
  const { isEnabled, login, extent } = accounts;
  const you = login === undefined ? '' : `You are ${safeText(login.name)}.`;
  const state = isEnabled ? you : 'Every client may do everything.';
  const list = rows.length === 0 ? 'There are no users or roles.' : extents[extent];
  return {
    title: [
      span(' ─ '),
      isEnabled ? span('authentication is on', 'ok') : span('authentication is off', 'warning'),
    ],
    heading: [span(`${state} ${list}`.trim(), 'dim')],
    length: rows.length,
    rowAt: (index) => accountRow(rows[index]),
    details:
      selected === undefined
        ? []
        : describeAccount(selected, accounts).flatMap((text) => paragraph(text, width)),
  };
}

export function accountRow(row: AccountRow | undefined): Row {
  switch (row?.kind) {
    case undefined:
      return [];
    case 'user':
      return [span('user ', 'dim'), span(row.user.name, 'plain', true)];
    case 'role-of-user':
      return [span('  has role ', 'dim'), span(row.name)];
    case 'role':
      return [
        span('role ', 'dim'),
        span(row.role.name, 'plain', true),
        span(row.role.grants.length === 0 ? `  ${describePermissions(row.role).join()}` : '', 'dim'),
      ];
    case 'permission':
      return [span(`  ${describeGrant(row.grant)}`, 'key')];
  }
}

function describeAccount(row: AccountRow, { users, roles, extent }: Accounts): readonly string[] {
  if ('user' in row) {
    const { user } = row;
    return describeRights(user.roles, grantsOfUser(user, roles)).map(
      (right) => `${safeText(user.name)} ${right}`,
    );
  }
  const holders = users
    .filter((user) => user.roles.includes(row.role.name))
    .map(({ name }) => safeText(name));
  const among = extent === 'all' ? 'Users' : 'Of these users, those';
  return [`${among} with the role ${safeText(row.role.name)}: ${holders.join(', ') || 'none'}`];
}
