import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { findUrlHost, isLoopback } from '../../host/network/address-syntax.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findHostEtcd } from '../../triage/evidence/host/own-member.js';
import { isMemberRecovery, type MaintenancePlan } from './plan.js';

const hostAndPort = /^(?:\[[^\]]+\]|[^:/]+)(?::(?<port>\d+))?$/u;
const usualPort = '2379';

/** etcd's name for a member without a `--name`. */
const unnamed = 'default';

/**
 * Returns the name that the operator types to confirm an action: the context's name, or the address of the
 * cluster. Every master reaches its own etcd at 127.0.0.1:2379, so such an address does not say which cluster
 * it is. The name of the cluster's first member replaces it, or the cluster's id when the members have no
 * names. The result is never empty.
 */
export function confirmationFor(contextName: string, { clusterId, members }: ClusterEvidence): string {
  const given = contextName.trim();
  const loopback = isLoopback(findUrlHost(`//${given}`)) ? hostAndPort.exec(given) : null;
  if (given !== '' && loopback === null) {
    return given;
  }
  const first = members.find(({ name }) => name !== '' && name !== unnamed);
  const name = first === undefined ? hexId(clusterId ?? 0n) : safeText(first.name);
  const port = loopback?.groups?.['port'] ?? usualPort;
  return port === usualPort ? name : `${name}:${port}`;
}

/** True if the plan asks for the cluster's name, which the operator could mistake for the member that it changes. That takes two members. */
export function isNamedLikeMember({ action, confirmation, evidence }: MaintenancePlan): boolean {
  const names = [confirmation, confirmation.replace(/:\d+$/u, '')];
  return (
    !isMemberRecovery({ action }) &&
    evidence !== undefined &&
    evidence.members.length > 1 &&
    evidence.members.some(({ name }) => names.includes(safeText(name)))
  );
}

/** The sentence before the prompt of a plan that `isNamedLikeMember`. */
export const stateClusterName = ({ confirmation }: MaintenancePlan): string =>
  `The cluster's name is ${safeText(confirmation)}.`;

/** The inspector's header names a cluster at a loopback address after this host's member, so its dialogs accept that name too. */
export function findHostAlias(
  contextName: string,
  evidence: ClusterEvidence | undefined,
): string | undefined {
  if (evidence === undefined || confirmationFor(contextName, evidence) === contextName) {
    return undefined;
  }
  return findHostMemberName(evidence);
}

/** Undefined if this host has no member, or if the member has etcd's default name. */
export function findHostMemberName(evidence: ClusterEvidence): string | undefined {
  const name = findHostEtcd(evidence)?.name;
  return name && name !== unnamed ? safeText(name) : undefined;
}
