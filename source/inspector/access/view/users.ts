import {
  describeGrant,
  describePermissions,
  describeRights,
  grantsOfUser,
} from '../../../actions/access/rights.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { paragraph } from '../../components/plan-rows.js';
import { listAccountRows } from '../account-rows.js';
import type { AccountRow, Accounts } from '../state.js';
import type { ListContent } from './content.js';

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
