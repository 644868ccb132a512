import type { ClusterEvidence } from '../../etcd/evidence.js';
import { judgeCluster, type RuleId } from '../../etcd/judge.js';
import { findRespondingMembers, isSilent } from '../../etcd/responding-members.js';
import { alarmsOf } from '../../etcd/rules/alarms.js';
import { isQuorumLost } from '../../etcd/rules/quorum.js';
import { nameStore } from '../../etcd/sql-store/store.js';
import { defineRule, type Finding, type Verdict, wholeCluster } from '../../finding.js';
import { etcdscopeCommand } from '../../typed-command.js';
import type { KubernetesEvidence } from '../evidence.js';

const codes = ['kube-etcd-down', 'kube-etcd-no-quorum', 'kube-etcd-alarm'] as const;
type Code = (typeof codes)[number];

export const etcdRule = defineRule('etcd', 'API', codes, judgeEtcd);

interface Outage {
  readonly code: Code;
  readonly title: string;
  readonly why: string;
  /** The rules about etcd that have the remedy. Any rule if missing. */
  readonly rules?: readonly RuleId[];
}

const unusable = 'kubectl fails, and no pod is scheduled, replaced or updated; running containers continue';

function findOutage(etcd: ClusterEvidence): Outage | undefined {
  if (findRespondingMembers(etcd).length === 0) {
    return isSilent(etcd)
      ? { code: 'kube-etcd-down', title: `${nameStore(etcd)} does not respond`, why: unusable }
      : undefined;
  }
  if (etcd.sqlStore === undefined && isQuorumLost(etcd)) {
    return { code: 'kube-etcd-no-quorum', title: 'etcd refuses writes: it has no quorum', why: unusable };
  }
  const alarms = ['CORRUPT', 'NOSPACE'].filter((kind) => alarmsOf(etcd).some(({ alarm }) => alarm === kind));
  return alarms.length === 0
    ? undefined
    : {
        code: 'kube-etcd-alarm',
        title: `etcd refuses writes: alarm ${alarms.join(' and ')}`,
        why: 'kubectl cannot create or change objects, no lease is renewed, and no pod is scheduled or replaced; running containers continue',
        rules: ['disk-space', 'alarms'],
      };
}

/** True when leases cannot be renewed, so that their age says nothing about their holders. */
export const isEtcdOut = ({ etcd }: KubernetesEvidence): boolean =>
  etcd !== undefined && findOutage(etcd) !== undefined;

/** Reports an etcd that takes no writes, with the remedy of etcd's own triage. */
function judgeEtcd({ etcd }: Pick<KubernetesEvidence, 'etcd'>): readonly Verdict<Code>[] {
  const outage = etcd && findOutage(etcd);
  if (etcd === undefined || outage === undefined) {
    return [];
  }
  const { code, title, why, rules } = outage;
  const isRemedy = ({ severity, rule }: Finding<RuleId>): boolean =>
    severity === 'critical' && (rules?.includes(rule) ?? true);
  const found = judgeCluster(etcd).find(isRemedy);
  // Only etcd's own triage examines all members and files, and the repair of a member needs that evidence.
  const remedy =
    (rules !== undefined || etcd.sqlStore !== undefined) && found?.commands !== undefined
      ? { next: found.next, commands: found.commands }
      : {
          next: 'run triage for etcd to find the cause and the repair',
          commands: [etcdscopeCommand('triage')],
        };
  const evidence = [found?.title === title ? '' : found?.title, found?.evidence].filter(Boolean).join('; ');
  return [{ code, severity: 'critical', subject: wholeCluster, title, why, evidence, ...remedy }];
}
