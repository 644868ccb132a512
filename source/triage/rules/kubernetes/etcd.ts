import { cacheLast } from '../../../base/cache-last.js';
import { onExamined } from '../../../messages/typed-command.js';
import { hasAlarm } from '../../evidence/cluster/alarms.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { isQuorumLost } from '../../evidence/cluster/quorum.js';
import { findRespondingMembers, isSilent } from '../../evidence/cluster/responding-members.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { nameStore } from '../../evidence/sql-store/store.js';
import type { Verdict } from '../../result/finding.js';
import { defineRule } from '../rule.js';

const codes = ['kube-etcd-down', 'kube-etcd-no-quorum', 'kube-etcd-alarm'] as const;
type Code = (typeof codes)[number];

export const etcdRule = defineRule('etcd', 'API', codes, judgeEtcd, {
  all: ['symptom'],
  'kube-etcd-down': ['follows-restart'],
  'kube-etcd-no-quorum': ['follows-restart'],
});

type Outage = Pick<Verdict, 'title' | 'why'> & { readonly code: Code };

const unusable = 'kubectl fails, and no pod is scheduled, replaced or updated; running containers continue';

const findOutage = cacheLast((etcd: ClusterEvidence): Outage | undefined => {
  if (findRespondingMembers(etcd).length === 0) {
    return isSilent(etcd)
      ? { code: 'kube-etcd-down', title: `${nameStore(etcd)} does not respond`, why: unusable }
      : undefined;
  }
  if (etcd.sqlStore === undefined && isQuorumLost(etcd)) {
    return { code: 'kube-etcd-no-quorum', title: 'etcd refuses writes: it has no quorum', why: unusable };
  }
  const alarms = ['CORRUPT', 'NOSPACE'].filter((kind) => hasAlarm(etcd, kind));
  return alarms.length === 0
    ? undefined
    : {
        code: 'kube-etcd-alarm',
        title: `etcd refuses writes: alarm ${alarms.join(' and ')}`,
        why: 'kubectl cannot create or change objects, no lease is renewed, and no pod is scheduled or replaced; running containers continue',
      };
});

/**
 * True if etcd accepts no writes: it is down, has no quorum, or has an alarm. The age of a lease then says nothing
 * about its holder.
 */
export const isEtcdOut = ({ etcd }: KubernetesEvidence): boolean =>
  etcd !== undefined && findOutage(etcd) !== undefined;

/** Reports an etcd that takes no writes. The findings about etcd have the cause and the remedy. */
function judgeEtcd({ etcd }: KubernetesEvidence): readonly Verdict<Code>[] {
  const outage = etcd && findOutage(etcd);
  const advice = {
    next: 'follow the steps of the first finding about etcd',
    commands: [onExamined('triage')],
  };
  return outage === undefined ? [] : [{ ...outage, severity: 'critical', evidence: '', ...advice }];
}
