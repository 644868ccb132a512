import { confirmationFor, findHostMemberName } from '../../../actions/plans/confirmation.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { AppState } from '../reduce.js';

/**
 * Names the cluster and this host's member: `prod (m1)`. A loopback address is the same on every master, so it is
 * shown only while nothing else is known.
 */
export function nameCluster({
  ui: { facts },
  members: { evidence },
}: Pick<AppState, 'ui' | 'members'>): string {
  const given = facts?.contextName ?? '';
  if (evidence === undefined || facts?.file !== undefined) {
    return safeText(given);
  }
  const host = findHostMemberName(evidence);
  const cluster = confirmationFor(given, evidence);
  if (cluster === given) {
    return safeText(host && host !== given ? `${given} (${host})` : given);
  }
  const isKnown =
    evidence.clusterId !== undefined || evidence.members.some(({ name }) => name && name !== 'default');
  return safeText(host || (isKnown ? cluster : given));
}
