import { cacheLast } from '../../../base/cache-last.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { isUnprobed } from '../cluster/member-state.js';
import { isQuorumLost } from '../cluster/quorum.js';
import { findRespondingMembers, isSilent } from '../cluster/responding-members.js';
import { hasAlarm } from '../cluster/storage.js';
import { hasNewClientUrls } from '../configuration/unloaded-files.js';
import { findClusterTime } from './cluster-time.js';
import type { KubernetesEvidence } from './evidence.js';

type EtcdOutage =
  { readonly kind: 'silent' | 'no-quorum' } | { readonly kind: 'alarm'; readonly alarms: readonly string[] };

export const findEtcdOutage = cacheLast((etcd: ClusterEvidence): EtcdOutage | undefined => {
  if (findRespondingMembers(etcd).length === 0) {
    // The connection comes from files that etcd has not loaded, so no member was asked at a URL that it serves.
    const isUnasked = hasNewClientUrls(etcd) && etcd.members.every(isUnprobed);
    return isSilent(etcd) && !isUnasked ? { kind: 'silent' } : undefined;
  }
  if (etcd.sqlStore === undefined && isQuorumLost(etcd)) {
    return { kind: 'no-quorum' };
  }
  const alarms = ['CORRUPT', 'NOSPACE'].filter((kind) => hasAlarm(etcd, kind));
  return alarms.length === 0 ? undefined : { kind: 'alarm', alarms };
});

/**
 * True if etcd accepts no writes: it is down, has no quorum, or has an alarm. The age of a lease then says nothing
 * about its holder.
 */
export const isEtcdOut = ({ etcd }: KubernetesEvidence): boolean =>
  etcd !== undefined && findEtcdOutage(etcd) !== undefined;

/** True if the objects show only the past, because etcd is out or no lease is renewed. */
export const isHalted = (evidence: KubernetesEvidence): boolean =>
  isEtcdOut(evidence) || findClusterTime(evidence).halt !== undefined;
