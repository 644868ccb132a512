import { safeText } from '../../base/text/safe-text.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { isDenied } from '../../etcd/client/read-failure.js';
import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import type { ObservePorts } from '../../triage/probe.js';
import { confirmationFor } from '../plans/confirmation.js';
import { describeOtherCluster, formatIfCluster } from '../plans/if-cluster.js';
import { type PlanResult, refusePlan } from '../plans/plan.js';
import { collectPlanEvidence } from '../prepare/prepare-plan.js';
import { AccountReader, type AuthState } from './accounts.js';
import { protectApiServer } from './api-server-login.js';
import { draftAuthChange } from './auth-plans.js';
import { readCertificateLogins } from './certificate-logins.js';
import type { AccessChange, AccountChange, LeaseChange } from './change.js';
import type { AccountContext, Drafted } from './draft.js';
import { requireRights } from './expected-rights.js';
import { draftLeaseChange } from './lease-plans.js';
import { draftRoleChange } from './role-plans.js';
import { draftUserChange } from './user-plans.js';

type AccessPorts = ObservePorts &
  Pick<AccountContext, 'registryRoots' | 'onProgress' | 'bypasses' | 'bypassAdvice'>;

/** Probes the cluster, reads what the change touches, and plans it. */
export async function prepareAccessChange(
  ports: AccessPorts,
  change: AccessChange,
  contextName: string,
  expected: { readonly cluster?: string | undefined; readonly rights?: string | undefined } = {},
): Promise<PlanResult> {
  const evidence = await collectPlanEvidence(ports);
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  const { clusterId } = evidence;
  const other = describeOtherCluster(expected.cluster, clusterId);
  if (other !== undefined) {
    return refusePlan(`${other}: check the context, or leave out --if-cluster`);
  }
  const context = {
    ...ports,
    signal: ports.signal,
    readCertificateLogins: () => readCertificateLogins(evidence, ports.readHost),
  };
  const drafted = await draftChange(change, context)
    .then((draft) =>
      draft.kind === 'draft' && expected.rights !== undefined
        ? requireRights(draft, change, expected.rights, context)
        : draft,
    )
    .catch((error: unknown) =>
      error instanceof EtcdError ? refusePlan(safeText(error.message)) : Promise.reject(error),
    );
  if (drafted.kind !== 'draft') {
    return drafted;
  }
  const { kind: _kind, words, checks = [], ...plan } = drafted;
  const isTyped = words?.every((word) => safeText(word) === word) === true;
  return {
    kind: 'plan',
    plan: {
      ...plan,
      ...(plan.undoCommands && {
        undoCommands: plan.undoCommands.map((each) => ({
          ...each,
          words: [...each.words, formatIfCluster(clusterId)],
        })),
      }),
      action: change.kind,
      sameAs: isTyped ? [{ program: 'etcdctl', words }] : [],
      checks,
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
    },
  };
}

const isLeaseChange = (change: AccessChange): change is LeaseChange => change.kind.includes('-lease');

async function draftChange(
  change: AccessChange,
  ports: Omit<AccountContext, 'accounts' | keyof AuthState>,
): Promise<Drafted> {
  if (isLeaseChange(change)) {
    return draftLeaseChange(change, ports);
  }
  const accounts = new AccountReader(ports.client.auth, ports.signal);
  const context = { ...ports, accounts, ...(await accounts.readState()) };
  const isAdmin =
    !context.isEnabled ||
    (await accounts.listRoles().then(
      () => true,
      (error: unknown) => (isDenied(error) ? false : Promise.reject(error)),
    ));
  if (!isAdmin) {
    return refusePlan('only a user with the role root may change users, roles and authentication');
  }
  const drafted = await draftAccountChange(change, context);
  return drafted.kind === 'draft' ? protectApiServer(drafted, change, context) : drafted;
}

function draftAccountChange(change: AccountChange, context: AccountContext): Promise<Drafted> {
  if ('user' in change) {
    return draftUserChange(change, context);
  }
  if ('role' in change) {
    return draftRoleChange(change, context);
  }
  return draftAuthChange(change, context);
}
