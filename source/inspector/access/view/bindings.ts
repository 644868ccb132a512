import type { AccessChange } from '../../../actions/access/change.js';
import type { Lease } from '../../../keyspace/leases/read-lease.js';
import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { cursorRefusals } from '../../keymap/subject.js';
import { listAccountRows, removalOf } from '../account-rows.js';
import type { AccessEvent, AccessState, AccountRow, Question } from '../state.js';

export type AccessBinding = Binding<AccessState, AccessEvent>;

export function findSelectedLease({ list }: AccessState): Lease | undefined {
  const id = list?.kind === 'leases' && list.gone === undefined ? list.content?.ids[list.cursor] : undefined;
  return list?.kind === 'leases' && id !== undefined ? list.content?.leases.get(id) : undefined;
}

export function findSelectedAccount({ list }: AccessState): AccountRow | undefined {
  return list?.kind === 'users' && list.content !== undefined && list.gone === undefined
    ? listAccountRows(list.content)[list.cursor]
    : undefined;
}

function explainNoChange({ isFile, isPast }: AccessState): string | undefined {
  if (isFile) {
    return 'A file cannot be changed.';
  }
  return isPast ? 'The past is shown: return to now first, with :at now.' : undefined;
}

/** Creates the binding of a change. It does not exist where `createEvent` returns undefined, unless the row is gone. */
function createChangeBinding(
  own: Pick<AccessBinding, 'keys' | 'action' | 'description'> & {
    readonly hint: NonNullable<AccessBinding['hint']>;
  },
  createEvent: (state: AccessState) => AccessEvent | undefined,
): AccessBinding {
  return {
    ...own,
    changes: 'cluster',
    isOffered: (state) => createEvent(state) !== undefined || state.list?.gone !== undefined,
    disabled: (state) =>
      explainNoChange(state) ?? (createEvent(state) === undefined ? cursorRefusals.gone : undefined),
    run: (state) => [createEvent(state) ?? []].flat(),
  };
}

const ask = (question: Question): AccessEvent => ({ type: 'question-asked', question });

const changeLease =
  (toChange: (id: bigint) => AccessChange) =>
  (state: AccessState): AccessEvent | undefined => {
    const lease = findSelectedLease(state);
    return lease && { type: 'change-wanted', change: toChange(lease.id) };
  };

export const leaveBinding: AccessBinding = {
  keys: ['escape'],
  action: 'access.leave',
  description: 'close',
  hint: ({ field, remark }) => (field === undefined && remark?.kind !== 'planning' ? 'close' : 'cancel'),
  run: () => [{ type: 'dialog-left' }],
};

const commonBindings: readonly AccessBinding[] = [
  {
    keys: ['r'],
    action: 'access.reload',
    description: 'read again',
    hint: 'reload',
    run: () => [{ type: 'reload-wanted' }],
  },
  ...listBindings<AccessState, AccessEvent>('access', { move: (by) => ({ type: 'cursor-moved', by }) }),
  leaveBinding,
];

export const leaseBindings: readonly AccessBinding[] = [
  {
    keys: ['return'],
    action: 'access.key',
    description: 'show its first key in the tree',
    hint: 'go to key',
    isOffered: (state) => findSelectedLease(state)?.keys[0] !== undefined,
    run: (state) =>
      (findSelectedLease(state)?.keys.slice(0, 1) ?? []).map((key) => ({ type: 'key-wanted', key })),
  },
  createChangeBinding(
    { keys: ['n'], action: 'access.grant', description: 'grant a lease', hint: 'new' },
    () => ask({ kind: 'ttl' }),
  ),
  createChangeBinding(
    { keys: ['a'], action: 'access.renew', description: 'renew it once', hint: 'keep alive' },
    changeLease((id) => ({ kind: 'renew-lease', id, isRepeated: false })),
  ),
  createChangeBinding(
    { keys: ['x', 'delete'], action: 'access.revoke', description: 'revoke it', hint: 'revoke' },
    changeLease((id) => ({ kind: 'revoke-lease', id, bypasses: false })),
  ),
  ...commonBindings,
];

function findIsEnabled({ list }: AccessState): boolean | undefined {
  return list?.kind === 'users' ? list.content?.isEnabled : undefined;
}

export const userBindings: readonly AccessBinding[] = [
  createChangeBinding(
    { keys: ['n'], action: 'access.add-user', description: 'add a user', hint: 'user' },
    () => ask({ kind: 'user-name' }),
  ),
  createChangeBinding(
    { keys: ['N'], action: 'access.add-role', description: 'add a role', hint: 'role' },
    () => ask({ kind: 'role-name' }),
  ),
  createChangeBinding(
    { keys: ['a'], action: 'access.allow', description: 'grant a role or a permission', hint: 'grant' },
    (state) => {
      const row = findSelectedAccount(state);
      return (
        row &&
        ask(
          'user' in row
            ? { kind: 'role-of-user', user: row.user.name }
            : { kind: 'permission', role: row.role.name },
        )
      );
    },
  ),
  createChangeBinding(
    { keys: ['x', 'delete'], action: 'access.remove', description: 'delete or revoke it', hint: 'remove' },
    (state) => {
      const row = findSelectedAccount(state);
      return row && { type: 'change-wanted', change: removalOf(row) };
    },
  ),
  createChangeBinding(
    { keys: ['p'], action: 'access.password', description: 'change the password', hint: 'password' },
    (state) => {
      const row = findSelectedAccount(state);
      return row !== undefined && 'user' in row
        ? ask({ kind: 'password', user: row.user.name, isNew: false })
        : undefined;
    },
  ),
  createChangeBinding(
    {
      keys: ['A'],
      action: 'access.auth',
      description: 'turn authentication on or off',
      hint: (state) => (findIsEnabled(state) === true ? 'auth off' : 'auth on'),
    },
    (state) => {
      const isEnabled = findIsEnabled(state);
      if (isEnabled === true) {
        return { type: 'change-wanted', change: { kind: 'disable-auth' } };
      }
      return isEnabled === false ? ask({ kind: 'root-password' }) : undefined;
    },
  ),
  ...commonBindings,
];
