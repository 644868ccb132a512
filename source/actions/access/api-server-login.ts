/** Kubernetes' API server has no flag for a password: its user is the common name of its client certificate. */

import { endOfKeys, keyAfter, prefixEnd } from '../../base/bytes/byte-string.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Grant } from '../../etcd/client/errors.js';
import { clipSpans, joinGrants, type KeySpan, toGrant } from '../../etcd/client/granted-keys.js';
import { RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import { message, setting, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, failCheck } from '../plans/plan-checks.js';
import type { AccountChange } from './change.js';
import type { AccountContext, Draft } from './draft.js';
import { isSameRange, type Role, rootName } from './rights.js';

const kubeadmName = 'kube-apiserver-etcd-client';
const allKeys: KeySpan = { from: '', to: endOfKeys };
const compactionMark: KeySpan = { from: 'compact_rev_key', to: keyAfter('compact_rev_key') };

/** Refuses a change after which the API server of this cluster cannot use its keys. */
export async function protectApiServer(
  draft: Draft,
  change: AccountChange,
  context: AccountContext,
): Promise<Draft> {
  const refuse = (reason: Text): PlanCheck => {
    if (context.bypasses) {
      return cautionCheck(reason);
    }
    const command = draft.words && message`run ${onExamined(...draft.words, '--bypass-kubernetes')}`;
    return failCheck(
      message`${reason}. To continue anyway, ${context.bypassAdvice ?? command ?? 'add --bypass-kubernetes'}`,
    );
  };
  const { checks, next = [] } =
    change.kind === 'enable-auth'
      ? await checkLogin(context, refuse)
      : { checks: await checkLostKeys(change, context, refuse) };
  return {
    ...draft,
    checks: [...(draft.checks ?? []), ...checks],
    ...(next.length > 0 && !context.bypasses && { next: [...(draft.next ?? []), ...next] }),
  };
}

type Refuse = (reason: Text) => PlanCheck;

/** Returns the roots below which an API server keeps its objects. */
async function findServedRoots({
  client,
  signal,
  registryRoots,
}: AccountContext): Promise<readonly string[]> {
  const probe = new RegistryProbe({ range: (request) => client.kv.range(request, { signal }) });
  const served = await Promise.all(registryRoots.map((root) => probe.hasApiServer(root)));
  return registryRoots.filter((_, index) => served[index]);
}

async function checkLogin(
  context: AccountContext,
  refuse: Refuse,
): Promise<{ readonly checks: readonly PlanCheck[]; readonly next?: Draft['next'] }> {
  if ((await findServedRoots(context)).length === 0) {
    return { checks: [] };
  }
  const { apiServerName, ignoresCertificates } = await context.readCertificateLogins();
  const name = apiServerName ?? kubeadmName;
  const user = await context.accounts.findUser(name);
  const roles = await readRoles(user?.roles ?? [], context);
  // An API server also uses keys outside its registry.
  const isReady =
    describeAccess(roles, [allKeys]) === describeAccess([{ name: rootName, grants: [] }], [allKeys]);
  const who = `${safeText(name)} (${apiServerName === undefined ? "kubeadm's name for it" : 'the common name of its --etcd-certfile'})`;
  const flag = setting('client-cert-auth');
  if (isReady && !ignoresCertificates) {
    const text = message`Kubernetes' API server has a user, ${who}, and can log in if every member runs with ${flag}`;
    return { checks: [cautionCheck(text)] };
  }
  const noUser = `${who} is no user that may read and write every key`;
  const noLogin = message`etcd takes its certificate as a login only with TLS and ${flag}`;
  const both = isReady ? noLogin : message`${noUser}, and ${noLogin}`;
  const reason = ignoresCertificates ? both : noUser;
  return {
    checks: [refuse(message`Kubernetes' API server would be locked out, because ${reason}`)],
    next: [
      ...(user === undefined ? [onExamined('user', 'add', name, '--no-password')] : []),
      ...(isReady ? [] : [onExamined('user', 'grant-role', name, rootName)]),
    ],
  };
}

async function checkLostKeys(
  change: AccountChange,
  context: AccountContext,
  refuse: Refuse,
): Promise<readonly PlanCheck[]> {
  const reduce = findReduction(change);
  if (!context.isEnabled || reduce === undefined) {
    return [];
  }
  const { accounts } = context;
  const [{ apiServerName }, roots, names] = await Promise.all([
    context.readCertificateLogins(),
    findServedRoots(context),
    'user' in change ? [change.user] : accounts.listUsers(),
  ]);
  const needed = [...roots.map((from) => ({ from, to: prefixEnd(from) })), compactionMark];
  const spans = roots.length === 0 ? [allKeys] : needed;
  const users = await accounts.readUsers(
    names.filter((name) => name === apiServerName || /api-?server/iu.test(name)),
  );
  for (const user of users) {
    const roles = await readRoles(user.roles, context);
    if (describeAccess(roles, spans) !== describeAccess(reduce(roles), spans)) {
      const text = `${safeText(user.name)} looks like Kubernetes' API server, which stops without the keys that this takes from it`;
      return [roots.length === 0 ? cautionCheck(text) : refuse(text)];
    }
  }
  return [];
}

/** Returns the effect of a change on a user's roles. Undefined if the change takes no right away. */
function findReduction(change: AccountChange): ((roles: readonly Role[]) => readonly Role[]) | undefined {
  const mapGrants = (name: string, map: (grant: Grant) => readonly Grant[]) => (roles: readonly Role[]) =>
    roles.map((role) => (role.name === name ? { name, grants: role.grants.flatMap(map) } : role));
  switch (change.kind) {
    case 'delete-user':
      return () => [];
    case 'revoke-role':
    case 'delete-role':
      return (roles) => roles.filter(({ name }) => name !== change.role);
    case 'revoke-permission':
      return mapGrants(change.role, (grant) => (isSameRange(grant, change.range) ? [] : [grant]));
    case 'grant-permission': {
      // It replaces the permission for the same range, and so keeps only the rights that both have.
      const given = toGrant(change.permission);
      const narrow = (grant: Grant): Grant => ({
        ...grant,
        mayRead: grant.mayRead && given.mayRead,
        mayWrite: grant.mayWrite && given.mayWrite,
      });
      return mapGrants(change.role, (grant) => [isSameRange(grant, given) ? narrow(grant) : grant]);
    }
    default:
      return undefined;
  }
}

/** etcd grants the role root also if it was never added. */
const readRoles = (names: readonly string[], { accounts }: AccountContext): Promise<readonly Role[]> =>
  Promise.all(names.map(async (name) => (await accounts.findRole(name)) ?? { name, grants: [] }));

/** Returns a text that is equal for roles with the same rights within these spans. */
function describeAccess(roles: readonly Role[], spans: readonly KeySpan[]): string {
  const isRoot = roles.some(({ name }) => name === rootName);
  const grants = roles.flatMap((role) => role.grants);
  return JSON.stringify(
    (['mayRead', 'mayWrite'] as const).map((right) =>
      spans.map((span) => clipSpans(isRoot ? [allKeys] : joinGrants(grants, right), span)),
    ),
  );
}
