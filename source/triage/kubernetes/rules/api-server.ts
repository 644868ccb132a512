import { clockTime, duration } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { reportOk, reportUnknown, type Verdict, wholeCluster } from '../../finding.js';
import { hostCommand } from '../../typed-command.js';
import { findClusterTime, findOldLeases } from '../cluster-time.js';
import type { KubernetesEvidence } from '../evidence.js';
import { formatNames, type KubernetesVerdict, thisHost } from '../finding.js';
import { describeLastLogLine, showProgram } from '../host-commands.js';
import { isEtcdOut } from './etcd.js';
import { isHostApiServerDown, judgeFailingLists, judgeHostApiServer } from './host-api-server.js';
import { readinessTopic } from './reading.js';

const program = 'kube-apiserver';

/** Judges whether an API server runs. Everything else in Kubernetes needs one. */
export function judgeApiServer(evidence: KubernetesEvidence): readonly KubernetesVerdict[] {
  const own = judgeHostApiServer(evidence);
  const all = judgeLeases(evidence);
  return own.length === 0
    ? [...all, ...reportUnasked(evidence), ...judgeFailingLists(evidence)]
    : [...own, ...all.filter(({ severity }) => severity !== 'ok')];
}

/** Leases show that an API server writes, and not that it serves. */
function reportUnasked({ etcd, hostApiServer }: KubernetesEvidence): readonly KubernetesVerdict[] {
  const readiness = hostApiServer?.readiness;
  if (readiness === undefined) {
    const why = 'an API server can renew its lease and still fail requests; on a master, kube triage asks it';
    return etcd === undefined
      ? []
      : [{ ...reportOk('/readyz was not asked: this host is not known as a master of the cluster'), why }];
  }
  // A server that lets nobody in may be broken, so the cluster is not called healthy then.
  return readiness.kind === 'unchecked' && readiness.isDenied
    ? [
        reportUnknown(
          readinessTopic,
          safeText(readiness.reason),
          'run with sudo, or see whether the kubeconfigs of this host have expired',
          thisHost,
        ),
      ]
    : [];
}

function judgeLeases(evidence: KubernetesEvidence): readonly Verdict[] {
  const { aliveApiServers, systemLeases, nodeLeases } = evidence;
  const { judgedAtMs, halt } = findClusterTime(evidence);
  const kind = evidence.hostApiServer?.readiness.kind;
  const isRunning = kind === 'ready' || kind === 'not-ready' || kind === 'untrusted';
  if (isEtcdOut(evidence)) {
    return halt === undefined ? [] : [reportUnwritten(evidence, judgedAtMs)];
  }
  if (halt === 'stopped') {
    return [isRunning ? reportUnwritten(evidence, judgedAtMs) : reportStopped(evidence, judgedAtMs)];
  }
  if (halt === 'cut-off') {
    return [reportCutOff(evidence, judgedAtMs)];
  }
  const alive = aliveApiServers.items.length;
  if (alive === 0 && systemLeases.items.length + nodeLeases.items.length === 0) {
    const why = aliveApiServers.problem ?? 'etcd holds no lease of one';
    return [reportUnknown('whether an API server runs', safeText(why))];
  }
  const silent = judgeSilentServers(evidence);
  return silent.length > 0
    ? silent
    : [
        reportOk(
          `${alive > 1 ? `${alive} API servers` : 'API server'}${kind === 'ready' ? ', ready on this host' : ''}, last write ${describeLastWrite(evidence)}`,
        ),
      ];
}

function describeLastWrite({ systemLeases, nodeLeases, probedAtMs }: KubernetesEvidence): string {
  const ages = [...systemLeases.items, ...nodeLeases.items]
    .map(({ renewedAtMs }) => probedAtMs - renewedAtMs)
    .filter((ageMs) => ageMs >= 0);
  return ages.length === 0 ? 'just now' : `${duration(Math.min(...ages))} ago`;
}

/** Old leases, although an API server runs or may run. */
function reportUnwritten(evidence: KubernetesEvidence, writtenAtMs: number): Verdict {
  const isExplained = isEtcdOut(evidence) || isHostApiServerDown(evidence);
  return {
    severity: 'critical',
    subject: wholeCluster,
    title: `no lease has been renewed for ${duration(Math.max(0, evidence.probedAtMs - writtenAtMs))}`,
    why: 'all other findings about objects describe the time of the last write',
    evidence: `the last one was renewed at ${clockTime(writtenAtMs)}`,
    ...(isExplained
      ? { next: 'this follows from the findings above' }
      : {
          next: 'the API server of this host is ready. If etcd was just repaired, check again in a minute; otherwise see whether --etcd-servers leads to this etcd',
          commands: showProgram(evidence.host, program),
        }),
  };
}

function reportStopped(evidence: KubernetesEvidence, stoppedAtMs: number): Verdict {
  const { host, probedAtMs } = evidence;
  const pod = host?.staticPods.find((each) => each.program === program);
  const sign = evidence.aliveApiServers.problem === undefined ? ['etcd holds no lease of an API server'] : [];
  const isFoundHere = pod !== undefined && pod.state.kind !== 'there';
  const isToldAbove = isHostApiServerDown(evidence);
  const place = host?.isMaster === true ? 'on this host' : 'on a master';
  return {
    severity: 'critical',
    subject: wholeCluster,
    title: `no API server has run for ${duration(Math.max(0, probedAtMs - stoppedAtMs))}`,
    why: 'kubectl does not respond, and no pod is scheduled, replaced or updated; running containers continue. All other findings describe the time when it stopped',
    evidence: [
      `the last lease was renewed at ${clockTime(stoppedAtMs)}`,
      ...sign,
      ...(isToldAbove ? [] : describeLastLogLine(host, program)),
    ].join('; '),
    ...(isToldAbove
      ? { next: 'this follows from the findings above; check the other masters, too, if there are any' }
      : {
          next: isFoundHere
            ? `first do what the finding about ${program} on this host says, then see whether it starts`
            : `${place}, see why it does not run`,
          commands: showProgram(host, program),
        }),
  };
}

/** Certificates that expired on the same day are the usual cause. */
function reportCutOff(evidence: KubernetesEvidence, cutOffAtMs: number): Verdict {
  const kind = evidence.host?.kind;
  return {
    severity: 'critical',
    subject: wholeCluster,
    title: `the API server runs, but no node or controller has reached it for ${duration(evidence.probedAtMs - cutOffAtMs)}`,
    why: 'neither nodes nor controllers can work with it: no pod is scheduled, replaced or updated. All other findings describe the time when that began',
    evidence: `it renews its own lease in etcd, and all other leases were last renewed at ${clockTime(cutOffAtMs)} or before`,
    next: 'see whether certificates expired, whether the address that nodes use leads to it, and whether a webhook rejects Lease updates; its log shows the rejected clients',
    commands: [
      ...(kind === undefined || kind === 'kubeadm'
        ? [hostCommand('kubeadm', 'certs', 'check-expiration')]
        : []),
      ...showProgram(evidence.host, program),
    ],
  };
}

/** Reports API servers that stopped while others run. Each keeps a lease for an hour after its end. */
function judgeSilentServers(evidence: KubernetesEvidence): readonly Verdict[] {
  const leases = evidence.systemLeases.items.filter(({ isApiServer }) => isApiServer);
  const hosts = findOldLeases(leases, evidence).map(({ hostname, name }) => safeText(hostname || name));
  return hosts.length === 0
    ? []
    : [
        {
          severity: 'warning',
          subject: wholeCluster,
          title: `the API server on ${formatNames(hosts)} does not run`,
          why: 'clients that are sent to it fail, and the next failure may stop the control plane',
          evidence: 'it stopped renewing its lease within the last hour, while others continue',
          next: 'on that host, see why; if it was removed on purpose, this goes away within an hour',
          commands: showProgram(evidence.host, program),
        },
      ];
}
