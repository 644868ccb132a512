import { calendarDay, duration, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { etcdCommands, type Renewal } from '../../../etcd/distributions/installation.js';
import { judgeValidity, suggestRenewal } from '../../etcd/rules/validity.js';
import { reportOk, reportUnknown, type Verdict } from '../../finding.js';
import type { HostCertificate, HostEvidence, KubernetesEvidence } from '../evidence.js';
import { formatNames, type KubernetesVerdict, thisHost } from '../finding.js';
import { renewKubelet } from '../kubeadm-commands.js';

/** Certificates that live for days only are renewed by themselves shortly before their end. */
const lastPart = 0.1;

/** Judges the certificates of the control plane and the kubelet in this host's files. */
export function judgeHostCertificates({
  host,
  probedAtMs,
}: KubernetesEvidence): readonly KubernetesVerdict[] {
  if (host === undefined) {
    return [];
  }
  const groups = Map.groupBy(host.certificates, (certificate) =>
    [judge(certificate, probedAtMs)?.text, findRole(certificate)].join(' '),
  );
  const verdicts = [...groups.values()].flatMap((group) => judgeGroup(group, host, probedAtMs));
  return [
    ...verdicts,
    ...judgeForbidden(host),
    ...(verdicts.length === 0 ? summarise(host.certificates, probedAtMs) : []),
  ];
}

function judge(certificate: HostCertificate, nowMs: number): ReturnType<typeof judgeValidity> {
  const { validFromMs, validToMs } = certificate;
  const isInLastPart = validToMs - nowMs < lastPart * (validToMs - validFromMs);
  return validFromMs > nowMs || isInLastPart ? judgeValidity(certificate, nowMs) : undefined;
}

type Role = 'authority' | 'kubelet' | 'usual';

function findRole({ isAuthority, path }: HostCertificate): Role {
  if (isAuthority) {
    return 'authority';
  }
  return path.includes('kubelet-client-current') || path.endsWith('/kubelet.conf') ? 'kubelet' : 'usual';
}

function judgeGroup(
  group: readonly HostCertificate[],
  host: HostEvidence,
  nowMs: number,
): readonly KubernetesVerdict[] {
  const [first] = group;
  const judged = first && judge(first, nowMs);
  if (first === undefined || judged === undefined) {
    return [];
  }
  const users = [...new Set(group.map(({ user }) => user))];
  const plural = judged.text.replace(/^expires/u, 'expire').replace(/^is /u, 'are ');
  const role = findRole(first);
  const isOnlyAdmins = group.every(({ path }) => path.includes('admin'));
  return [
    {
      severity: isOnlyAdmins ? 'warning' : judged.severity,
      subject: thisHost,
      // A certificate that is still valid is the cause of nothing.
      ...(first.validFromMs <= nowMs && nowMs < first.validToMs && { placeOf: 'certificate-requests' }),
      title:
        group.length === 1
          ? `${safeText(first.path)} ${judged.text}`
          : `${group.length} certificates of Kubernetes ${plural}`,
      why: `a certificate is rejected outside its validity period, and this stops working: ${formatNames(users)}`,
      evidence: `${formatNames(group.map(describe))}; by this machine’s clock`,
      ...(role === 'kubelet' && host.kind === 'kubeadm'
        ? renewKubelet(host.node)
        : suggestRenewal(
            findRenewal(role, host),
            group.length,
            role === 'usual' ? 'one master at a time: ' : '',
          )),
    },
  ];
}

const describe = ({ path, validToMs }: HostCertificate): string =>
  `${safeText(path)} until ${calendarDay(validToMs)}`;

function findRenewal(role: Role, host: HostEvidence): Renewal {
  switch (role) {
    case 'authority':
      return {
        text: 'a CA is not renewed but rotated, and then everything that it signed: plan it with the documentation of your installation',
      };
    case 'kubelet':
      return {
        text: 'the kubelet renews it while the API server and the controller manager work: see why it did not in its log',
        command: 'journalctl -u kubelet -n 100',
      };
    case 'usual':
      return findUsualRenewal(host);
  }
}

/** Most installations renew the certificates of Kubernetes and of etcd with one command. */
function findUsualRenewal({ kind }: HostEvidence): Renewal {
  switch (kind) {
    case 'static-pods':
      return { text: 'renew it with the tool that created it, then restart the control plane' };
    case 'openshift':
      return {
        text: 'OpenShift renews it by itself; see why it did not',
        command: 'oc get clusteroperator kube-apiserver kube-controller-manager kube-scheduler',
      };
    case 'kubeadm':
      return etcdCommands({ kind, manifest: '/etc/kubernetes/manifests/etcd.yaml' }).renewal;
    case 'rke2':
      return etcdCommands({ kind, dataDirectory: '/var/lib/rancher/rke2' }).renewal;
    default:
      return etcdCommands({ kind }).renewal;
  }
}

function judgeForbidden({ forbidden }: HostEvidence): readonly Verdict[] {
  return forbidden.length === 0
    ? []
    : [
        reportUnknown(
          `${formatCount(forbidden.length, 'file')} of Kubernetes on this host`,
          `this user may not read ${formatNames(forbidden.map(safeText))}`,
          'run etcdscope with sudo',
          thisHost,
        ),
      ];
}

function summarise(certificates: readonly HostCertificate[], nowMs: number): readonly Verdict[] {
  if (certificates.length === 0) {
    return [];
  }
  const first = Math.min(...certificates.map(({ validToMs }) => validToMs));
  const count = formatCount(certificates.length, 'certificate');
  return [reportOk(`${count} of Kubernetes valid for ${duration(first - nowMs)} or longer`, thisHost)];
}
