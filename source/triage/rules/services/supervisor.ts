import { formatList } from '../../../base/text/format-list.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { findLocal } from '../../evidence/host/own-member.js';
import { defineRule, reportOk, type Verdict } from '../rule.js';
import { describeCorrection } from '../start/correction.js';

const subject = 'this host';

export const supervisorRule = defineRule({
  id: 'supervisor',
  link: 'host',
  subject: 'processes',
  section: 'host',
  codes: {
    'supervisor-down': {
      severities: ['warning'],
      when: 'The kubelet or the container runtime is stopped, frozen or unresponsive.',
    },
  },
  judge: judgeSupervisor,
});

/** Judges the services that restart etcd. A container keeps running without them. */
function judgeSupervisor(evidence: ClusterEvidence): readonly Verdict<'supervisor-down'>[] {
  const { running = [], causes = [] } = findValue(findLocal(evidence)?.checks?.services) ?? {};
  if (causes.length === 0) {
    return running.length === 0
      ? []
      : [reportOk(`${formatList(running)} ${running.length === 1 ? 'runs' : 'run'}`, subject)];
  }
  const reported = findDownMember(evidence)?.causes ?? [];
  return causes
    .filter(({ id }) => !reported.some((each) => each.id === id))
    .map((cause) => ({
      severity: 'warning',
      code: 'supervisor-down',
      cause: cause.id,
      subject,
      title: cause.title,
      titleParts: cause.titleParts,
      why: 'nothing restarts etcd on this host if it stops, and no pod starts here',
      evidence: cause.evidence,
      ...describeCorrection(cause, findLocal(evidence)?.etcd),
    }));
}
