import { formatList } from '../../../base/text/format-list.js';
import { findFailure } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findMeasuredMembers } from '../../evidence/cluster/measured-members.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { chainFacts } from '../../evidence/facts.js';
import { findLocalOf } from '../../evidence/host/own-member.js';
import { buildSubject, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';

export const metricsRule = defineRule({
  id: 'metrics',
  subject: 'processes',
  codes: {},
  judge: judgeMetrics,
});

/** Says once that metrics are missing. The rules that need them then say nothing about that member. */
function judgeMetrics(evidence: ClusterEvidence): readonly Verdict<never>[] {
  const refused = evidence.members.filter(
    ({ metrics }) => !metrics.known && metrics.why.reason !== 'not-asked',
  );
  if (refused.length === 0) {
    return findMeasuredMembers(evidence).length === 0 ? [] : [reportOk('metrics read')];
  }
  const names = refused.map(memberLabel);
  const remote = refused.filter((member) => findLocalOf(evidence, member) === undefined).map(memberLabel);
  const reasons = new Set(refused.map(({ metrics }) => findFailure(metrics) ?? ''));
  return [
    {
      ...reportUnknown(
        `metrics of ${formatList(names)}`,
        chainFacts(
          [...reasons],
          '. So disks, the network between members, open files and memory are not judged',
        ),
        remote.length === 0
          ? ''
          : `run etcdscope on the host of ${formatList(remote)}: the files of etcd there may name another metrics URL`,
      ),
      ...buildSubject(names),
    },
  ];
}
