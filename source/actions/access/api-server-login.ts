/** Kubernetes' API server has no flag for a password: its user is the common name of its client certificate. */

import { endOfKeys } from '../../base/bytes/byte-string.js';
import { safeText } from '../../base/text/safe-text.js';
import { joinGrants } from '../../etcd/client/granted-keys.js';
import { RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import { message, setting } from '../../messages/message.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import type { AccountContext } from './draft.js';
import { rootName } from './rights.js';

const kubeadmName = 'kube-apiserver-etcd-client';

/** Warns of a change that takes rights from these users, if a name suggests an API server. */
export function checkApiServerUsers(
  users: readonly string[],
  { isEnabled }: AccountContext,
): readonly PlanCheck[] {
  const user = isEnabled ? users.find((name) => /api-?server/iu.test(name)) : undefined;
  return user === undefined
    ? []
    : [cautionCheck(`${safeText(user)} looks like Kubernetes' API server, which stops without its keys`)];
}

/** Warns before authentication is turned on, if an API server keeps its objects in this cluster. */
export async function checkApiServerLogin(context: AccountContext): Promise<readonly PlanCheck[]> {
  const { client, signal, registryRoots } = context;
  const probe = new RegistryProbe({ range: (request) => client.kv.range(request, { signal }) });
  const served = await Promise.all(registryRoots.map((root) => probe.hasApiServer(root)));
  if (!served.includes(true)) {
    return [];
  }
  const state = (await mayUseAllKeys(kubeadmName, context))
    ? 'that user is ready'
    : 'there is no such user with these rights';
  return [
    cautionCheck(
      message`Kubernetes' API server is locked out, and the control plane stops, unless etcd runs with ${setting('client-cert-auth')} and the common name of the API server's --etcd-certfile is a user that may read and write every key. kubeadm names it ${kubeadmName}: ${state}`,
    ),
  ];
}

/** An API server also uses keys outside its registry, such as `compact_rev_key`. */
async function mayUseAllKeys(name: string, { accounts }: AccountContext): Promise<boolean> {
  const roles = (await accounts.findUser(name))?.roles ?? [];
  const grants = await accounts.readGrants(roles);
  const coversAll = (right: 'mayRead' | 'mayWrite') =>
    joinGrants(grants, right).some(({ from, to }) => from === '' && to === endOfKeys);
  return roles.includes(rootName) || (coversAll('mayRead') && coversAll('mayWrite'));
}
