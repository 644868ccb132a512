import type { AccessChange } from '../../actions/access/change.js';
import { describeGrant } from '../../actions/access/rights.js';
import type { AccountRow, Accounts } from './state.js';

export function listAccountRows({ users, roles }: Accounts): readonly AccountRow[] {
  return [
    ...users.flatMap((user): AccountRow[] => [
      { kind: 'user', user },
      ...user.roles.map((name) => ({ kind: 'role-of-user', user, name }) as const),
    ]),
    ...roles.flatMap((role): AccountRow[] => [
      { kind: 'role', role },
      ...role.grants.map((grant) => ({ kind: 'permission', role, grant }) as const),
    ]),
  ];
}

/** Returns the change that removes what the row shows. */
export function removalOf(row: AccountRow): AccessChange {
  switch (row.kind) {
    case 'user':
      return { kind: 'delete-user', user: row.user.name };
    case 'role-of-user':
      return { kind: 'revoke-role', user: row.user.name, role: row.name };
    case 'role':
      return { kind: 'delete-role', role: row.role.name };
    case 'permission':
      return { kind: 'revoke-permission', role: row.role.name, range: row.grant };
  }
}

export const identifyAccountRow = (row: AccountRow): string =>
  JSON.stringify(row.kind === 'permission' ? [row.role.name, describeGrant(row.grant)] : removalOf(row));
