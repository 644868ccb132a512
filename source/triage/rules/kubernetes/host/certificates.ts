import { calendarDay, formatCount } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import type { Renewal } from '../../../../etcd/distributions/distribution.js';
import { controlPlaneOf, distributionOf } from '../../../../etcd/distributions/registry.js';
import { wordRenewal } from '../../../../etcd/distributions/renewal.js';
import { replaceWithRepair } from '../../../../etcd/distributions/steps/certificate-commands.js';
import { validityTraits } from '../../../evidence/configuration/validity.js';
import type {
  HostCertificate,
  HostEvidence,
  KubernetesEvidence,
} from '../../../evidence/kubernetes/evidence.js';
import { formatNames, thisHost } from '../../../evidence/kubernetes/names.js';
import type { Advice } from '../../../result/finding.js';
import {
  authorityRenewal,
  customRenewal,
  type DateProblem,
  describeTimeLeft,
  listDateProblems,
  remarkOnUnused,
  suggestRenewal,
} from '../../configuration/certificate-dates.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../../rule.js';
import { renewAuthorities, renewKubelet } from '../../steps/kubeadm-commands.js';

const codes = {
  'kube-certificate-expired': {
    severities: ['warning', 'critical'],
    when: "A certificate that Kubernetes uses has expired. For an administrator's certificate, it is only a warning.",
    traits: validityTraits.expired,
  },
  'kube-certificate-expiring': {
    severities: ['warning', 'critical'],
    when: "A certificate of Kubernetes expires soon. For an administrator's certificate, it is only a warning.",
    threshold: 'The limits of [`certificate-file-expiring`](#certificate-file-expiring) apply.',
    traits: validityTraits.expiring,
  },
  'kube-certificate-not-yet-valid': {
    severities: ['warning', 'critical'],
    when: "A certificate of Kubernetes is not valid yet. For an administrator's certificate, it is only a warning.",
    traits: validityTraits.early,
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const hostCertificatesRule = defineRule({
  id: 'host-certificates',
  link: 'api-server',
  scope: 'host',
  subject: 'TLS',
  section: 'master',
  traits: ['independent', 'follows-certificate', 'follows-clock', 'blames-no-file'],
  codes,
  judge: judgeHostCertificates,
});

/** Judges the certificates of the control plane and the kubelet in this host's files. */
function judgeHostCertificates({ host, probedAtMs }: KubernetesEvidence): readonly Verdict<Code>[] {
  if (host === undefined) {
    return [];
  }
  const certificates = host.certificates.filter(({ isUnused }) => !isUnused);
  const verdicts = listDateProblems(certificates, probedAtMs, findRole).map((problem) =>
    reportDates(problem, host),
  );
  const valid = `${formatCount(certificates.length, 'certificate')} of Kubernetes ${describeTimeLeft(certificates, probedAtMs)}`;
  return [
    ...verdicts,
    ...judgeForbidden(host),
    ...(verdicts.length === 0 && certificates.length > 0 ? [reportOk(valid, thisHost)] : []),
    ...remarkOnUnused(host.certificates, probedAtMs),
  ];
}

type Role = 'authority' | 'kubelet' | 'custom' | 'usual';

function findRole({ isAuthority, isCustom, path }: HostCertificate): Role {
  if (isAuthority) {
    return 'authority';
  }
  if (isCustom) {
    return 'custom';
  }
  return path.includes('kubelet-client-current') || path.endsWith('/kubelet.conf') ? 'kubelet' : 'usual';
}

function reportDates(problem: DateProblem<HostCertificate>, host: HostEvidence): Verdict<Code> {
  const { group, state, severity, text } = problem;
  const users = [...new Set(group.map(({ user }) => user))];
  const isOnlyAdmins = group.every(({ path }) => path.includes('admin'));
  const path = group.length === 1 ? safeText(group[0].path) : undefined;
  return {
    code: `kube-certificate-${state}`,
    severity: isOnlyAdmins ? 'warning' : severity,
    subject: thisHost,
    // A certificate that is still valid cannot be the cause of another finding.
    ...(state === 'expiring' && { link: 'none' }),
    path,
    title: `${path ?? `${group.length} certificates of Kubernetes`} ${text}`,
    why: `a certificate is rejected outside its validity period, which breaks ${formatNames(users)}`,
    evidence: [formatNames(group.map(describe)), 'by this machine’s clock'],
    ...advise(problem, host),
  };
}

function advise({ group, state }: DateProblem<HostCertificate>, host: HostEvidence): Advice {
  const role = findRole(group[0]);
  const isEarly = state === 'not-yet-valid';
  // The kubelet renews its certificate by itself until it expires.
  const isReplaced = role === 'usual' ? !isEarly : role === 'kubelet' && state === 'expired';
  if (isReplaced && host.node?.hasAuthorityKey) {
    return replaceWithRepair('the certificates of one master at a time');
  }
  if (role === 'kubelet' && distributionOf(host).canIssueCertificates) {
    return renewKubelet(host.node);
  }
  if (!isEarly && group.every(({ canSignAgain }) => canSignAgain)) {
    return renewAuthorities(group.map(({ path }) => path));
  }
  return suggestRenewal(
    findRenewal(role, host),
    group.length,
    role === 'usual' ? 'on one master at a time, ' : '',
  );
}

const describe = ({ path, validToMs }: HostCertificate): string =>
  `${safeText(path)} until ${calendarDay(validToMs)}`;

function findRenewal(role: Role, host: HostEvidence): Renewal {
  switch (role) {
    case 'authority':
      return authorityRenewal;
    case 'custom':
      return customRenewal;
    case 'kubelet':
      return {
        ...wordRenewal(
          (it) =>
            `the kubelet renews ${it} as long as the API server and the controller manager work. Read the kubelet’s log to find out why the renewal failed`,
        ),
        command: 'journalctl -u kubelet -n 100',
      };
    case 'usual':
      return controlPlaneOf(host).renewal ?? distributionOf(host).renewal;
  }
}

function judgeForbidden({ forbidden }: HostEvidence): readonly Verdict<Code>[] {
  const title = `${formatCount(forbidden.length, 'file')} of Kubernetes on this host`;
  const reason = `this user may not read ${formatNames(forbidden.map(safeText))}`;
  return forbidden.length === 0 ? [] : [reportUnknown(title, reason, 'run etcdscope with sudo', thisHost)];
}
