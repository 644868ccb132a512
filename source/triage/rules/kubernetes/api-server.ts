import { clockTime, formatAge, minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { findValue } from '../../../host/probe-result.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { listFacts } from '../../evidence/facts.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';
import { findClusterTime, findOldLeases } from '../../evidence/kubernetes/cluster-time.js';
import { findOutage } from '../../evidence/kubernetes/endpoint/state.js';
import { isEtcdOut } from '../../evidence/kubernetes/etcd-outage.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import {
  findHostname,
  findOwnNodeName,
  hasJustStarted,
  isHostApiServerDown,
  leaseTakeoverMs,
} from '../../evidence/kubernetes/host-state.js';
import { formatNames, thisHost } from '../../evidence/kubernetes/names.js';
import { findRemovedNodes } from '../../evidence/kubernetes/node-lifecycle.js';
import { buildLastingTitle } from '../../evidence/title.js';
import {
  type Codes,
  defineRule,
  type KubernetesVerdict,
  reportOk,
  reportUnknown,
  type Verdict,
} from '../rule.js';
import { describeLastLogLine, showKubelet, showProgram } from '../steps/host-commands.js';
import { isControllerDown } from './controllers.js';
import { judgeEndpoint } from './endpoint.js';
import { hostApiServerCodes, judgeFailingLists, judgeHostApiServer } from './host/api-server.js';
import { compareEtcdServers, judgeOtherEtcds } from './host/etcd-servers.js';
import { accessCodes, judgeAccess } from './host/kubeconfigs.js';
import { findInManifest, judgeKubeletAccess } from './kubelet-access.js';
import { readinessTopic } from './reading.js';
import { judgeThrottling } from './throttling.js';

const codes = {
  'api-server-stopped': {
    severities: ['critical'],
    when: 'No API server keeps its lease in etcd.',
    traits: ['symptom', 'about-program', 'follows-restart'],
  },
  'api-server-cut-off': {
    severities: ['critical'],
    when: 'An API server is running, but the nodes and controllers cannot use it.',
    threshold: 'No node or controller has renewed a lease for 60 s.',
    traits: ['symptom', 'follows-restart'],
  },
  'api-server-instance-down': {
    severities: ['warning'],
    when: 'One of several API servers has stopped renewing its lease. With an external etcd, a master that you have removed is reported too.',
    threshold:
      'The lease has not been renewed for 60 s. The finding ends after an hour, when Kubernetes removes the lease.',
    traits: ['follows-restart'],
  },
  'leases-not-renewed': {
    severities: ['critical'],
    when: 'No lease is being renewed, although an API server may be running.',
    traits: ['symptom', 'follows-restart'],
  },
  'api-server-uses-other-etcd': {
    severities: ['critical'],
    when: "This host's API server is ready, but writes to another etcd.",
    traits: ['blames-no-file'],
  },
  'readyz-not-checked': {
    severities: ['remark'],
    when: 'This host is not known as a master, so `/readyz` was not requested.',
  },
  'api-server-throttles': {
    severities: ['warning', 'critical'],
    when: 'The API server throttles requests that use `admin.conf` or your own kubeconfig. It is critical for `admin.conf`.',
    threshold: 'A list request gets HTTP 429 three times in a row.',
    traits: ['stops-no-program', 'blames-no-file'],
  },
  ...hostApiServerCodes,
  ...accessCodes,
  'api-server-denies-probes': {
    severities: ['critical'],
    when: "The kubelet's probes of the API server fail, because they lack the credentials for `/readyz`, or because they use a closed port.",
    traits: ['follows-restart'],
  },
  'api-server-cannot-reach-kubelet': {
    severities: ['warning'],
    when: 'The API server cannot forward a request to a kubelet.',
    traits: ['follows-restart'],
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const apiServerRule = defineRule({
  id: 'api-server',
  link: 'api-server',
  provesLink: true,
  scope: 'host',
  subject: 'API',
  section: 'api-server',
  codes,
  judge: judgeApiServer,
});

const program = 'kube-apiserver';

/** Judges whether an API server runs. Everything else in Kubernetes depends on it. */
function judgeApiServer(evidence: KubernetesEvidence): readonly KubernetesVerdict<Code>[] {
  const own = [...judgeHostApiServer(evidence), ...judgeAccess(evidence)];
  const all = [...judgeEndpoint(evidence), ...judgeLeases(evidence)];
  return own.length === 0
    ? [
        ...judgeRestarts(evidence),
        ...all,
        ...reportReadyzUnchecked(evidence),
        ...judgeThrottling(evidence),
        ...judgeKubeletAccess(evidence),
        ...judgeOtherEtcds(evidence),
        ...judgeFailingLists(evidence),
      ]
    : [...own, ...all.filter(({ severity }) => severity !== 'ok')];
}

/** Reports that `/readyz` was not checked. Leases show only that an API server writes, not that it serves requests. */
function reportReadyzUnchecked({
  etcd,
  host,
  hostApiServer,
}: KubernetesEvidence): readonly KubernetesVerdict<Code>[] {
  const readiness = hostApiServer?.readiness;
  if (readiness === undefined) {
    const title = '/readyz was not checked: this host is not known as a master of the cluster';
    const why =
      'an API server can renew its lease and still fail requests; run kube triage on a master to check /readyz';
    return etcd === undefined ? [] : [{ ...reportOk(title), code: 'readyz-not-checked', why }];
  }
  const sudo = host?.forbidden.length === 0 ? '' : 'run with sudo, or ';
  const next = `${sudo}check whether the kubeconfigs of this host have expired`;
  // A server that denies every client may be broken, so the cluster is not called healthy.
  return readiness.kind === 'unchecked' && readiness.isDenied
    ? [reportUnknown(readinessTopic, safeText(readiness.reason), next, thisHost)]
    : [];
}

function judgeLeases(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const { aliveApiServers, systemLeases, nodeLeases } = evidence;
  const { judgedAtMs, halt } = findClusterTime(evidence);
  const kind = evidence.hostApiServer?.readiness.kind;
  const isRunning = kind === 'ready' || kind === 'not-ready' || kind === 'untrusted' || kind === 'blocked';
  if (isEtcdOut(evidence)) {
    return halt === undefined ? [] : [reportStaleLeases(evidence, judgedAtMs)];
  }
  if (halt !== undefined && kind === 'ready' && hasJustStarted(evidence, 'kubelet', leaseTakeoverMs)) {
    const reason = 'this host has just started, and no lease was renewed yet';
    return [reportUnknown('whether the components reach the API server', reason, 'check again in a minute')];
  }
  if (halt === 'stopped') {
    const report = isRunning ? reportStaleLeases : reportStopped;
    return [judgeMove(evidence, judgedAtMs) ?? report(evidence, judgedAtMs)];
  }
  if (halt === 'cut-off') {
    return [reportCutOff(evidence, judgedAtMs)];
  }
  const alive = aliveApiServers.items.length;
  if (alive === 0 && systemLeases.items.length + nodeLeases.items.length === 0) {
    const why = aliveApiServers.problem ?? 'etcd holds no lease of an API server';
    return [reportUnknown('whether an API server runs', safeText(why))];
  }
  const servers = `${alive > 1 ? `${alive} API servers` : 'API server'}${kind === 'ready' ? ', ready on this host' : ''}`;
  return [judgeSilentServers(evidence) ?? reportOk(`${servers}, last write ${describeLastWrite(evidence)}`)];
}

function describeLastWrite({ systemLeases, nodeLeases, probedAtMs }: KubernetesEvidence): string {
  const ages = [...systemLeases.items, ...nodeLeases.items]
    .map(({ renewedAtMs }) => probedAtMs - renewedAtMs)
    .filter((ageMs) => ageMs >= 0);
  return ages.length === 0 ? 'just now' : `${formatAge(Math.min(...ages))} ago`;
}

/** `/readyz` checks etcd, so a ready API server that writes nothing here writes elsewhere. */
function judgeMove(evidence: KubernetesEvidence, writtenAtMs: number): Verdict<Code> | undefined {
  const servers =
    evidence.hostApiServer?.readiness.kind === 'ready' ? compareEtcdServers(evidence) : undefined;
  return (
    servers && {
      code: 'api-server-uses-other-etcd',
      severity: 'critical',
      title: 'the API server of this host is ready, but uses another etcd',
      why: 'this etcd has old data, so its backups and all other findings about objects describe the past',
      evidence: listFacts(servers.evidence, `the last lease here was renewed at ${clockTime(writtenAtMs)}`),
      next: 'examine the etcd that --etcd-servers names, with --endpoints. If the cluster was moved on purpose, stop this etcd',
    }
  );
}

/** Reports that all leases are old, although an API server runs or may run. */
function reportStaleLeases(evidence: KubernetesEvidence, writtenAtMs: number): Verdict<Code> {
  const isExplained = isEtcdOut(evidence) || isHostApiServerDown(evidence);
  return {
    code: 'leases-not-renewed',
    severity: 'critical',
    ...buildLastingTitle('no lease has been renewed', formatAge(evidence.probedAtMs - writtenAtMs)),
    why: 'all other findings about objects describe the cluster at the time of the last write',
    evidence: `the last lease was renewed at ${clockTime(writtenAtMs)}`,
    ...(isExplained
      ? { next: 'fix the findings above, which cause this problem' }
      : {
          next: 'the API server of this host is ready. If etcd was just repaired, check again in a minute; otherwise check whether its --etcd-servers flag points to this etcd',
          commands: showProgram(evidence.host, program),
        }),
  };
}

function reportStopped(evidence: KubernetesEvidence, stoppedAtMs: number): Verdict<Code> {
  const { host, probedAtMs } = evidence;
  const sign = evidence.aliveApiServers.problem === undefined ? ['etcd holds no lease of an API server'] : [];
  const place = host?.isMaster === true ? 'on this host' : 'on a master';
  return {
    code: 'api-server-stopped',
    severity: 'critical',
    ...buildLastingTitle('no API server has run', formatAge(probedAtMs - stoppedAtMs)),
    why: 'kubectl does not respond, and no pod is scheduled, replaced or updated; running containers continue. All other findings describe the cluster at the time when the API server stopped',
    evidence: [
      `the last lease was renewed at ${clockTime(stoppedAtMs)}`,
      ...sign,
      ...describeLastLogLine(host, program),
    ],
    next: `${place}, find out why the API server does not run. If there are other masters, check them too`,
    commands: showProgram(host, program),
  };
}

/** Certificates that expired on the same day are the usual cause. */
function reportCutOff(evidence: KubernetesEvidence, cutOffAtMs: number): Verdict<Code> {
  const { host } = evidence;
  return {
    code: 'api-server-cut-off',
    ...(findOutage(evidence) && { link: 'endpoint' }),
    severity: 'critical',
    ...buildLastingTitle(
      'the API server runs, but no node or controller has reached it',
      formatAge(evidence.probedAtMs - cutOffAtMs),
    ),
    why: 'nodes and controllers cannot use the API server, so no pod is scheduled, replaced or updated. All other findings describe the cluster at the time when they lost contact',
    evidence: `the API server renews its own lease in etcd, but all other leases were last renewed at ${clockTime(cutOffAtMs)} or before`,
    next: 'check whether certificates have expired, whether the address that nodes use leads to the API server, and whether a webhook rejects Lease updates. The API server’s log shows the clients that it rejects',
    commands: [
      ...(host === undefined || distributionOf(host).canIssueCertificates
        ? [hostCommand('kubeadm', 'certs', 'check-expiration')]
        : []),
      ...showProgram(evidence.host, program),
    ],
  };
}

/** True if the host has neither a Node nor an etcd member, in a cluster whose other API servers have both. */
function isRemovedMaster(hostname: string, evidence: KubernetesEvidence): boolean {
  const { etcd, systemLeases } = evidence;
  const isRemoved = findRemovedNodes(evidence);
  const members = etcd?.membership.known ? etcd.members.map(({ name }) => name) : [];
  return (
    isRemoved(hostname) &&
    !members.includes(hostname) &&
    systemLeases.items.some(
      (lease) => lease.isApiServer && members.includes(lease.hostname) && !isRemoved(lease.hostname),
    )
  );
}

/** Reports API servers that stopped while others run. The lease of a stopped server stays for an hour. */
function judgeSilentServers(evidence: KubernetesEvidence): Verdict<Code> | undefined {
  const leases = evidence.systemLeases.items.filter(({ isApiServer }) => isApiServer);
  // A server cannot renew its lease while etcd refuses writes, and needs a moment afterwards.
  const ready = evidence.hostApiServer?.readiness.kind === 'ready' ? findHostname(evidence.host) : undefined;
  const hosts = findOldLeases(leases, evidence)
    .filter(({ hostname }) => hostname !== ready && !isRemovedMaster(hostname, evidence))
    .map(({ hostname, name }) => safeText(hostname || name));
  return hosts.length === 0
    ? undefined
    : {
        code: 'api-server-instance-down',
        severity: 'warning',
        title: `the API server on ${formatNames(hosts)} does not run`,
        why: 'requests that are routed to this API server fail, and one more failure may stop the control plane',
        evidence:
          'it stopped renewing its lease within the last hour, while other API servers still renew their leases',
        next: 'on that host, find out why the API server does not run. If it was removed on purpose, this finding disappears within an hour',
        commands: showProgram(evidence.host, program),
      };
}

type RestartVerdict = Verdict<'api-server-denies-probes' | 'api-server-unhealthy'>;

/** Finds an API server that is ready now, but only until its next restart. */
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
