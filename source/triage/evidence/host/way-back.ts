/** Decides what brings this host's member back. Triage, `recover` and `repair` each build their steps for that way. */

import type { ClusterEvidence } from '../cluster/evidence.js';
import { hasQuorum } from '../cluster/quorum.js';
import {
  hasCauseTrait,
  isFrozenOrBlocked,
  isMisdirected,
  isPending,
  mayBeOtherMember,
  needsReplacementData,
} from '../start/cause.js';
import { canJoinByStart } from '../start/start-doubt.js';
import { type DownMember, hasCompetingCluster, needsClusterData } from './down-member.js';

export type WayBack =
  /** The settings may describe a member of another host, so nothing may start or join it here. */
  | 'identify'
  /** Another cluster responds in place of a member, and no quorum says which continues. */
  | 'choose-cluster'
  /** The kubelet is about to start it. */
  | 'wait'
  /** Its process runs, and is only frozen or blocked. */
  | 'resume'
  /** It was added and has never run, and the others lack a quorum without it. */
  | 'first-start'
  /** It has writes that the quorum lacks, and only the operator can give them up. */
  | 'choose-data'
  /** It gets its data from the quorum. */
  | 'join'
  /** It cannot start on its data, and no quorum can replace that data. */
  | 'recover'
  /** It starts once its causes are corrected. */
  | 'start';

export function findWayBack(evidence: ClusterEvidence, down: DownMember): WayBack {
  const { causes, data } = down;
  const isQuorate = hasQuorum(evidence);
  if (causes.some(mayBeOtherMember)) {
    return 'identify';
  }
  if (!isQuorate && hasCompetingCluster(evidence)) {
    return 'choose-cluster';
  }
  if (causes.some(isPending)) {
    return 'wait';
  }
  if (causes.length > 0 && causes.every(isFrozenOrBlocked)) {
    return 'resume';
  }
  if (!isQuorate && canJoinByStart(down) && !causes.some(({ id }) => hasCauseTrait(id, 'about-other-data'))) {
    return 'first-start';
  }
  if (data === 'ahead' && !causes.some(isMisdirected)) {
    return isQuorate ? 'choose-data' : 'recover';
  }
  if (isQuorate) {
    return needsClusterData(down) ? 'join' : 'start';
  }
  return causes.some(needsReplacementData) ? 'recover' : 'start';
}

/** True if a start neither bootstraps a cluster, nor brings back data that the cluster does not accept. */
export const isStartSafe = ({ data, etcd }: DownMember): boolean =>
  data === 'intact' && etcd.forceNewClusterIn === undefined;
