import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findEtcdOutage } from '../../evidence/kubernetes/etcd-outage.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { nameStore } from '../../evidence/sql-store/store.js';
import { buildTitle } from '../../evidence/title.js';
import { type Codes, defineRule, type Verdict } from '../rule.js';

const codes = {
  'kube-etcd-down': {
    severities: ['critical'],
    when: 'etcd does not respond.',
    traits: ['follows-restart'],
  },
  'kube-etcd-no-quorum': {
    severities: ['critical'],
    when: 'etcd has no quorum.',
    traits: ['follows-restart'],
  },
  'kube-etcd-alarm': {
    severities: ['critical'],
    when: 'etcd has a NOSPACE or CORRUPT alarm.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const etcdRule = defineRule({
  id: 'etcd',
  link: 'consensus',
  scope: 'host',
  subject: 'API',
  section: 'api-server',
  traits: ['symptom'],
  codes,
  judge: judgeEtcd,
});

const unusable = 'kubectl fails, and no pod is scheduled, replaced or updated; running containers continue';

function describeOutage(
  etcd: ClusterEvidence,
): (Pick<Verdict, 'title' | 'titleParts' | 'why'> & { code: Code }) | undefined {
  const outage = findEtcdOutage(etcd);
  switch (outage?.kind) {
    case undefined:
      return undefined;
    case 'silent':
      return { code: 'kube-etcd-down', title: `${nameStore(etcd)} does not respond`, why: unusable };
    case 'no-quorum':
      return {
        code: 'kube-etcd-no-quorum',
        ...buildTitle('etcd refuses writes', 'it has no quorum'),
        why: unusable,
      };
    case 'alarm':
      return {
        code: 'kube-etcd-alarm',
        ...buildTitle('etcd refuses writes', `alarm ${outage.alarms.join(' and ')}`),
        why: 'kubectl cannot create or change objects, no lease is renewed, and no pod is scheduled or replaced; running containers continue',
      };
  }
}

/** Reports an etcd that takes no writes. The findings about etcd have the cause and the remedy. */
function judgeEtcd({ etcd }: KubernetesEvidence): readonly Verdict<Code>[] {
  const outage = etcd && describeOutage(etcd);
  const advice = {
    next: 'follow the steps of the first finding about etcd',
    commands: [onExamined('triage')],
  };
  return outage === undefined ? [] : [{ ...outage, severity: 'critical', evidence: '', ...advice }];
}
