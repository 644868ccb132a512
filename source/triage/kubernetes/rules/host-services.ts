import { findDownMember } from '../../etcd/host-member.js';
import { defineRule, type Verdict } from '../../finding.js';
import type { KubernetesEvidence } from '../evidence.js';
import { thisHost } from '../finding.js';
import { showKubelet } from '../host-commands.js';

const codes = ['host-kubelet-down', 'host-runtime-down'] as const;

export const hostServicesRule = defineRule('host-services', 'nodes', codes, judgeHostServices);

/** The lease of a node stays fresh for 40 s after its kubelet has stopped, and indefinitely if only the runtime has stopped. */
function judgeHostServices(evidence: KubernetesEvidence): readonly Verdict<(typeof codes)[number]>[] {
  const { downServices = [], etcd, host } = evidence;
  // etcd's triage has the same finding if etcd is down because of it.
  const ofEtcd = (etcd && findDownMember(etcd))?.causes.map(({ id }) => id) ?? [];
  return downServices
    .filter(({ id }) => !ofEtcd.includes(id))
    .map((cause) => ({
      code: cause.id.startsWith('runtime-') ? 'host-runtime-down' : 'host-kubelet-down',
      severity: 'critical',
      subject: thisHost,
      title: `on this host, ${cause.title}`,
      why: 'no pod starts on this host, and no container is restarted, including the control plane; running containers continue',
      evidence: cause.evidence,
      next: 'next' in cause ? cause.next : '',
      commands:
        ('commands' in cause && cause.commands) || (cause.id === 'runtime-down' ? [] : showKubelet(host)),
    }));
}
