import type { ClusterEvidence } from '../../etcd/evidence.js';
import { judgeCluster } from '../../etcd/judge.js';
import { findRespondingMembers, isSilent } from '../../etcd/responding-members.js';
import { alarmsOf } from '../../etcd/rules/alarms.js';
import { isQuorumLost } from '../../etcd/rules/quorum.js';
import { nameStore } from '../../etcd/sql-store/store.js';
import { type Finding, type RuleId, type Verdict, wholeCluster } from '../../finding.js';
import { etcdscopeCommand } from '../../typed-command.js';
import type { KubernetesEvidence } from '../evidence.js';

interface Outage {
  readonly title: string;
  readonly why: string;
  /** The rules about etcd that have the remedy. Any rule if missing. */
  readonly rules?: readonly RuleId[];
}

const unusable = 'kubectl fails, and no pod is scheduled, replaced or updated; running containers continue';

function findOutage(etcd: ClusterEvidence): Outage | undefined {
  if (findRespondingMembers(etcd).length === 0) {
    return isSilent(etcd) ? { title: `${nameStore(etcd)} does not respond`, why: unusable } : undefined;
  }
  if (etcd.sqlStore === undefined && isQuorumLost(etcd)) {
    return { title: 'etcd refuses writes: it has no quorum', why: unusable };
  }
  const alarms = ['CORRUPT', 'NOSPACE'].filter((kind) => alarmsOf(etcd).some(({ alarm }) => alarm === kind));
  return alarms.length === 0
    ? undefined
    : {
        title: `etcd refuses writes: alarm ${alarms.join(' and ')}`,
        why: 'kubectl cannot create or change objects, no lease is renewed, and no pod is scheduled or replaced; running containers continue',
        rules: ['disk-space', 'alarms'],
      };
}

/** True when leases cannot be renewed, so that their age says nothing about their holders. */
export const isEtcdOut = ({ etcd }: KubernetesEvidence): boolean =>
  etcd !== undefined && findOutage(etcd) !== undefined;

/** Reports an etcd that takes no writes, with the remedy of etcd's own triage. */
export function judgeEtcd({ etcd }: Pick<KubernetesEvidence, 'etcd'>): readonly Verdict[] {
  const outage = etcd && findOutage(etcd);
  if (etcd === undefined || outage === undefined) {
    return [];
  }
  const { title, why, rules } = outage;
  const isRemedy = ({ severity, rule }: Finding): boolean =>
    severity === 'critical' && (rules?.includes(rule) ?? true);
  const found = judgeCluster(etcd).find(isRemedy);
  // Only etcd's own triage examines all members and files, which a repair of a member must rest on.
  const remedy =
    (rules !== undefined || etcd.sqlStore !== undefined) && found?.commands !== undefined
      ? { next: found.next, commands: found.commands }
      : { next: 'the triage of etcd has the cause and the repair', commands: [etcdscopeCommand('triage')] };
  const evidence = [found?.title === title ? '' : found?.title, found?.evidence].filter(Boolean).join('; ');
  return [{ severity: 'critical', subject: wholeCluster, title, why, evidence, ...remedy }];
}
