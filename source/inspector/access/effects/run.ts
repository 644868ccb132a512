/** Reads leases, users and roles, and plans their changes. */

import { AccountReader, accountsMax } from '../../../actions/access/accounts.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { isDenied } from '../../../etcd/client/read-failure.js';
import { listLeaseIds, readLeases } from '../../../keyspace/leases/read-lease.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { checkPlanned } from '../../effects/check-planned.js';
import type { Services } from '../../effects/services.js';
import type { EffectSlots, RunEffect } from '../../state/step.js';
import { type AccessEffect, type AccessEvent, type Accounts, type LeasePage, listRowsMax } from '../state.js';

export const accessSlots: EffectSlots<AccessEffect> = {
  'read-leases': 'read',
  'find-lease': 'read',
  'read-accounts': 'read',
  'plan-change': 'plan',
};

export const runAccessEffect: RunEffect<AccessEffect, AccessEvent, Services> = (
  effect,
  services,
  dispatch,
) => {
  void perform(effect, services).then(dispatch, (error: unknown) => {
    if (services.signal.aborted) {
      return;
    }
    const reason = explainError(error);
    dispatch(
      effect.type === 'plan-change'
        ? { type: 'planned', planned: { kind: 'refused', reason } }
        : { type: 'read-failed', reason },
    );
  });
};

async function perform(effect: AccessEffect, services: Services): Promise<AccessEvent> {
  switch (effect.type) {
    case 'read-leases':
      return { type: 'leases-read', page: await readLeasePage(effect.around, services) };
    case 'find-lease': {
      // The request includes the value, because etcd 3.7 leaves the lease out of a keys-only range.
      const request = { key: toBytes(effect.key), serializable: true };
      const { kvs } = await services.client.kv.range(request, { signal: services.signal });
      return { type: 'lease-found', id: kvs[0]?.lease };
    }
    case 'read-accounts':
      return { type: 'accounts-read', accounts: await readAccounts(services) };
    case 'plan-change': {
      const { prepareAccessChange } = await import('../../../actions/access/prepare-access.js');
      const { change, contextName, bypasses } = effect;
      const { client, signal, registryRoot, readHost } = services;
      const ports = {
        client,
        signal,
        readHost,
        bypasses,
        bypassAdvice: 'open the list with :bypass-users',
        nowMs: () => services.nowMs(),
        registryRoots: likelyRoots(registryRoot),
      };
      const prepare = () => prepareAccessChange(ports, change, contextName);
      return { type: 'planned', planned: await checkPlanned(prepare, services) };
    }
  }
}

/** As many keys as the dialog shows of the selected lease. */
const keysMax = 5;

async function readLeasePage(around: bigint | undefined, services: Services): Promise<LeasePage> {
  const { client, signal } = services;
  const ids = await listLeaseIds(client.lease, signal);
  const cursor = around === undefined ? 0 : ids.filter((id) => id < around).length;
  const near = ids.slice(Math.max(0, cursor - listRowsMax), cursor + listRowsMax + 1);
  const found = await readLeases(client.lease, near, keysMax, signal);
  const leases = new Map(near.map((id) => [id, found.find((lease) => lease.id === id)]));
  return { ids, leases, readMs: services.nowMs() };
}

async function readAccounts({ client, signal }: Services): Promise<Accounts> {
  const reader = new AccountReader(client.auth, signal);
  const state = await reader.readState();
  try {
    const [userNames, roleNames] = await Promise.all([reader.listUsers(), reader.listRoles()]);
    const users = await reader.readUsers(userNames.slice(0, accountsMax));
    // The rights of a user need all its roles.
    const needed = new Set([...roleNames.slice(0, accountsMax), ...users.flatMap(({ roles }) => roles)]);
    const extent = Math.max(userNames.length, roleNames.length) > accountsMax ? 'first' : 'all';
    return { ...state, users, roles: await reader.readRoles([...needed]), extent };
  } catch (error) {
    if (!isDenied(error) || state.login === undefined) {
      throw error;
    }
    const users = await reader.readUsers([state.login.name]);
    return { ...state, users, roles: await reader.readRoles(users[0]?.roles ?? []), extent: 'own' };
  }
}
