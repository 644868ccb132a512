/** etcd keeps no history of users and roles, so their undo command states the rights that the change has left. */

import { safeText } from '../../base/text/safe-text.js';
import { refusePlan } from '../plans/plan.js';
import { AccountReader } from './accounts.js';
import type { AccessChange } from './change.js';
import type { Draft, DraftContext, Drafted } from './draft.js';
import { describeGrant, isSameRange, namePermission } from './rights.js';

/** Compares the rights now, and again after the confirmation, because etcd has no condition for these requests. */
export async function requireRights(
  draft: Draft,
  change: AccessChange,
  expected: string,
  { client, signal }: DraftContext,
): Promise<Drafted> {
  const findConflict = async () => {
    const found = (await listRights(change, new AccountReader(client.auth, signal))).join(', ') || 'none';
    return found === expected
      ? undefined
      : `the rights were changed again, so nothing was done: expected ${safeText(expected)}, and found ${found}. To overwrite that change, leave out --if-rights`;
  };
  const conflict = await findConflict();
  if (conflict !== undefined) {
    return refusePlan(conflict);
  }
  const steps = draft.steps.map((step): typeof step =>
    step.kind === 'change-access'
      ? {
          ...step,
          perform: async () => {
            const message = await findConflict();
            return message === undefined ? step.perform() : { outcome: 'failed' as const, message };
          },
        }
      : step,
  );
  return { ...draft, steps };
}

/** Lists the rights that the change would remove or replace. */
async function listRights(change: AccessChange, accounts: AccountReader): Promise<readonly string[]> {
  if ('user' in change) {
    return ((await accounts.findUser(change.user))?.roles ?? []).map((role) => `role ${safeText(role)}`);
  }
  if (!('role' in change)) {
    return [];
  }
  const grants = (await accounts.findRole(change.role))?.grants ?? [];
  if (change.kind === 'grant-permission' || change.kind === 'revoke-permission') {
    const range = 'range' in change ? change.range : change.permission;
    return grants.filter((grant) => isSameRange(grant, range)).map(namePermission);
  }
  const { names } = await accounts.findHolders(change.role);
  return [...grants.map(describeGrant), ...names.map((name) => `user ${safeText(name)}`)];
}
