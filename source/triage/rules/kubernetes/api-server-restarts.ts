/** Finds an API server that is ready now, but only until its next restart. */

import { formatAge, minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findValue } from '../../../host/probe-result.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { findOwnNodeName } from '../../evidence/kubernetes/host-state.js';
import { thisHost } from '../../evidence/kubernetes/names.js';
import type { Verdict } from '../rule.js';
import { showKubelet, showProgram } from '../steps/host-commands.js';
import { isControllerDown } from './controllers.js';
import { findInManifest } from './kubelet-access.js';

type RestartVerdict = Verdict<'api-server-denies-probes' | 'api-server-unhealthy'>;

export function judgeRestarts(evidence: KubernetesEvidence): readonly RestartVerdict[] {
  const isReady = evidence.hostApiServer?.readiness.kind === 'ready';
  const verdict = isReady ? (judgeProbes(evidence) ?? judgeLoop(evidence)) : undefined;
  return verdict === undefined ? [] : [verdict];
}

function judgeProbes({ host, hostApiServer }: KubernetesEvidence): RestartVerdict | undefined {
  const { readiness, hasAnonymousProbe, deadProbe } = hostApiServer ?? {};
  const common = { code: 'api-server-denies-probes', severity: 'critical', subject: thisHost } as const;
  if (deadProbe !== undefined) {
    return {
      ...common,
      title: 'the kubelet probes the API server of this host at a wrong port',
      why: 'the kubelet keeps restarting the API server, and the controllers then lose their leases',
      evidence: `its ${deadProbe.name} asks ${safeText(deadProbe.endpoint)}, where nothing listens`,
      next: 'set the port of the probes in its manifest to --secure-port. If a sidecar should serve that port, read the sidecar’s log',
      commands: findInManifest('port[:=]', host),
      traits: ['outlasts-start'],
    };
  }
  return readiness?.kind === 'ready' && readiness.needsCredentials && hasAnonymousProbe
    ? {
        ...common,
        title: 'the API server of this host denies the kubelet’s probes',
        why: 'its pod never becomes ready, and the kubelet restarts it every few minutes',
        evidence:
          '/readyz responds only to requests with credentials, and the probes in its manifest have none',
        next: 'allow anonymous requests again, at least for /livez and /readyz. Check --anonymous-auth, --authentication-config and the ClusterRoleBinding system:public-info-viewer',
        commands: findInManifest('anonymous-auth|authentication-config', host),
      }
    : undefined;
}

/** kubeadm's startup probe gives up after 250 s. */
const runMaxMs = 5 * minuteMs;

/**
 * Operators restart an API server too. So restarts count only if the kubelet calls the pod not ready, and a controller
 * is down that has lost its lease. An etcd that has only just returned explains them, and they are then over.
 */
function judgeLoop(evidence: KubernetesEvidence): RestartVerdict | undefined {
  const { hostApiServer, controlPlanePods = [], components = [], etcd, host, probedAtMs } = evidence;
  const { keepsRestarting, startedAtMs = 0 } = hostApiServer?.log ?? {};
  const runMs = probedAtMs - startedAtMs;
  const etcdUptimeMs = findValue(etcd && findMemberOnHost(etcd)?.metrics)?.uptimeMs ?? Infinity;
  const pod = controlPlanePods.find(
    ({ program, node }) => program === 'kube-apiserver' && node === findOwnNodeName(evidence),
  );
  const victim = components.find(
    ({ program, lostLeaseAtMs }) => lostLeaseAtMs !== undefined && isControllerDown(program, evidence),
  );
  const isLooping = keepsRestarting && runMs < runMaxMs && etcdUptimeMs > runMs + runMaxMs;
  return isLooping && pod?.isReady === false && victim !== undefined
    ? {
        code: 'api-server-unhealthy',
        severity: 'critical',
        subject: thisHost,
        title: 'the API server of this host keeps restarting',
        why: 'requests fail during each restart, and the controllers exit when they cannot renew their leases',
        evidence: [
          `it serves now, but started again ${formatAge(runMs)} ago`,
          'the kubelet calls its pod not ready',
          `${victim.program} has lost its lease`,
        ],
        next: 'check the probes in its manifest, and find in its log and the kubelet’s log why its last run ended',
        commands: [...showProgram(host, 'kube-apiserver'), ...showKubelet(host)],
        // A stalled disk would explain the lost lease, and the failed probes too.
        traits: ['follows-disk-stall'],
      }
    : undefined;
}
