/** Says whether `repair` applies to the examined cluster. The first frame needs this, but not the rules of triage. */

import type { ClusterEvidence } from '../cluster/evidence.js';
import { findHostEtcd, findLocal } from './own-member.js';

export const isHostOfCluster = (evidence: ClusterEvidence): boolean =>
  evidence.host?.isSource === true || findHostEtcd(evidence) !== undefined;

/** `repair` works only on the etcd that it finds on this host without endpoints. */
export const canRepairHost = (evidence: ClusterEvidence): boolean =>
  isHostOfCluster(evidence) && !findLocal(evidence)?.etcd?.isChosenByEndpoint;
