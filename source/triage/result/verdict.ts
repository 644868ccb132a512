/** Decides what may be said when no problem was found. The commands and the inspector have no other source of "healthy". */

import { formatList } from '../../base/text/format-list.js';
import type { Link } from './chain.js';
import type { Judgement } from './diagnosis.js';
import type { Finding } from './finding.js';
import { isKubernetesLink } from './links.js';
import { hasTrait } from './traits.js';

/** True if some Kubernetes objects were not read or not decrypted. No link needs them, but one of them may be unhealthy. */
export const isUnreadObjects = (finding: Finding): boolean =>
  finding.severity === 'unknown' &&
  (hasTrait(finding, 'about-unread-objects') || finding.rule === 'encryption' || finding.rule === 'reading');

/** True for a link that this host could have checked, but did not. */
const isUnverified = ({ state, scope }: Link): boolean => state === 'unchecked' && scope === undefined;

export const isEtcdProven = ({ chain }: Judgement): boolean =>
  !chain.some((link) => !isKubernetesLink(link.id) && isUnverified(link));

const hasKubernetesGap = ({ chain, findings }: Judgement): boolean =>
  chain.some((link) => isKubernetesLink(link.id) && isUnverified(link)) || findings.some(isUnreadObjects);

export const isControlPlaneProven = (judgement: Judgement): boolean =>
  !hasKubernetesGap(judgement) && !judgement.chain.some(({ scope }) => scope === 'other-host');

/** A fault inside its grace period is no problem yet, but nothing above it may say "healthy". */
export const findNewFault = (findings: readonly Finding[]): Finding | undefined =>
  findings.find(({ isInGrace }) => isInGrace);

export interface Subjects {
  /** `etcd` or `kine`. Undefined if only Kubernetes was asked about. */
  readonly store: string | undefined;
  readonly hasKubernetes: boolean;
  /** True if only the host of a worker was checked. */
  readonly isWorker?: boolean;
}

const controlPlane = 'the control plane';

/**
 * Returns the first line of a diagnosis without a problem. On a host that cannot check the control plane, it names only
 * etcd.
 */
export function describeVerdict(
  judgement: Judgement,
  { store, hasKubernetes, isWorker }: Subjects,
): { readonly severity: 'ok' | 'unknown'; readonly text: string } {
  if (isWorker) {
    return judgement.chain.some(isUnverified)
      ? { severity: 'unknown', text: 'no fault was found, but this worker was only partly checked' }
      : { severity: 'ok', text: 'this worker passes its own checks' };
  }
  const healthy = [
    ...(store === undefined ? [] : [store]),
    ...(hasKubernetes && isControlPlaneProven(judgement) ? [controlPlane] : []),
  ];
  const partly = [
    ...(isEtcdProven(judgement) ? [] : [store ?? 'etcd']),
    ...(hasKubernetesGap(judgement) || healthy.length === 0 ? [controlPlane] : []),
  ];
  const unproven = `${partly.length === 1 ? partly[0] : 'the cluster'} was only partly checked`;
  if (findNewFault(judgement.findings) !== undefined) {
    const rest = partly.length === 0 ? '' : `, and ${unproven}`;
    return { severity: 'unknown', text: `a fault is too new to judge${rest}` };
  }
  return partly.length === 0
    ? { severity: 'ok', text: `${formatList(healthy)} ${healthy.length === 1 ? 'is' : 'are'} healthy` }
    : { severity: 'unknown', text: `no fault was found, but ${unproven}` };
}
