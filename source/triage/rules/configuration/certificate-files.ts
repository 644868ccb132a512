import { listGroups } from '../../../base/collections.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { CertificateFiles, DiskCertificate } from '../../../etcd/connect/discovery/disk-certificates.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { findValidityState } from '../../../host/credentials/validity.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { formatValidity, validityTraits } from '../../evidence/configuration/validity.js';
import { findHostEtcd, findLocal } from '../../evidence/host/own-member.js';
import type { Advice } from '../../result/finding.js';
import { type Codes, defineRule, reportNeutral, reportOk, reportUnknown, type Verdict } from '../rule.js';
import {
  authorityRenewal,
  customRenewal,
  type DateProblem,
  describeTimeLeft,
  listDateProblems,
  remarkOnUnused,
  suggestKubeadmRenewal,
  suggestRenewal,
} from './certificate-dates.js';

const subject = 'this host';
const kubeadmLeaf = /\/(?:etcd\/(?:server|peer|healthcheck-client)|apiserver-etcd-client)\.crt$/u;

const codes = {
  'certificate-file-expiring': {
    severities: ['warning', 'critical'],
    when: 'A certificate file of etcd expires soon.',
    threshold:
      'A certificate counts only in the last 10 % of its lifetime.<br>Warning: it expires within 30 days.<br>Critical: it expires within 7 days.',
    traits: validityTraits.expiring,
  },
  'certificate-file-expired': {
    severities: ['critical'],
    when: 'A certificate file of etcd has expired. In a bundle of CAs, only the CA that has signed the certificates counts.',
    traits: validityTraits.expired,
  },
  'certificate-file-not-yet-valid': {
    severities: ['critical'],
    when: 'A certificate file of etcd is not valid yet.',
    traits: validityTraits.early,
  },
  'certificate-file-unusable': {
    severities: ['warning'],
    when: 'A certificate file that the configuration names cannot be loaded.',
    traits: ['about-certificate', 'about-credentials'],
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const certificateFilesRule = defineRule({
  id: 'certificate-files',
  subject: 'TLS',
  section: 'host',
  codes,
  judge: judgeCertificateFiles,
});

/**
 * Judges the certificate files that this host's etcd and its clients use. Returns nothing when the cluster
 * was not found by this host's files.
 */
function judgeCertificateFiles(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const { certificateFiles, probedAtMs } = evidence;
  if (certificateFiles === undefined) {
    return [];
  }
  // An expired CA is left to the finding about the failed start, because the usual renewal does not renew the CA.
  const isExpiryReported =
    findLocal(evidence)?.start?.causes.some(({ id }) => id === 'certificate-expired') === true;
  const authority = isExpiryReported
    ? findLocal(evidence)?.etcd?.settings?.get('trusted-ca-file')
    : undefined;
  const inUse = certificateFiles.certificates.filter(({ isUnused }) => !isUnused);
  const certificates = inUse.filter(
    (each) => each.path !== authority || findValidityState(each, probedAtMs) !== 'expired',
  );
  const verdicts = [
    ...listDateProblems(findFirstToExpire(certificates), probedAtMs, (each) => findRole(evidence, each)).map(
      (each) => reportDates(evidence, each),
    ),
    ...certificateFiles.problems
      .filter(({ isForbidden }) => !isForbidden)
      .map(({ path, sentence }) => reportUnusableFile(path, sentence)),
    ...judgeForbidden(certificateFiles),
  ];
  return [
    ...(verdicts.length > 0 || authority !== undefined ? verdicts : [summarizeFiles(inUse, probedAtMs)]),
    ...remarkOnUnused(certificateFiles.certificates, probedAtMs),
  ];
}

function reportDates(evidence: ClusterEvidence, problem: DateProblem<DiskCertificate>): Verdict<Code> {
  const { group, state, severity, text } = problem;
  const only = group.length === 1 ? group[0] : undefined;
  return {
    code: `certificate-file-${state}`,
    link: state === 'expiring' ? 'none' : 'member',
    severity,
    subject,
    path: only && safeText(only.path),
    title: `${only === undefined ? `${group.length} certificate files` : safeText(only.path)} ${text}`,
    why: 'a certificate is rejected outside its validity period: the API server cannot connect to etcd, or the members to each other',
    evidence: [...group.map((file) => fileText(file, evidence.probedAtMs)), 'by this machine’s clock'],
    ...advise(evidence, problem),
  };
}

function findRole(
  evidence: ClusterEvidence,
  { isAuthority, key, path }: DiskCertificate,
): 'authority' | 'custom' | 'usual' {
  if (isAuthority && key === undefined) {
    return 'authority';
  }
  const { canIssueCertificates } = distributionOf(findHostEtcd(evidence)?.installation);
  return canIssueCertificates && !kubeadmLeaf.test(path) ? 'custom' : 'usual';
}

function advise(evidence: ClusterEvidence, problem: DateProblem<DiskCertificate>): Advice {
  const { 0: first, length: count } = problem.group;
  const role = findRole(evidence, first);
  if (role !== 'usual') {
    return suggestRenewal(role === 'authority' ? authorityRenewal : customRenewal, count);
  }
  const { renewal, clientRenewal = renewal } = distributionOf(findHostEtcd(evidence)?.installation);
  return (
    suggestKubeadmRenewal(evidence, problem, 'the certificates of one member at a time') ??
    (count === 1 && first.renewal !== undefined
      ? { next: first.renewal }
      : suggestRenewal(clientRenewal, count, 'one member at a time: '))
  );
}

/** Takes from each file the certificate that expires first. */
function findFirstToExpire(certificates: readonly DiskCertificate[]): readonly DiskCertificate[] {
  return listGroups(certificates, ({ path }) => path).map((group) =>
    group.reduce((first, each) => (each.validToMs < first.validToMs ? each : first)),
  );
}

const fileText = (file: DiskCertificate, nowMs: number): string =>
  `${safeText(file.path)} (${safeText(file.subject.replaceAll('\n', ', '))}) ${formatValidity(file, nowMs)}`;

function reportUnusableFile(path: string, sentence: string): Verdict<Code> {
  return {
    severity: 'warning',
    subject,
    code: 'certificate-file-unusable',
    link: 'member',
    path: safeText(path),
    title: `${safeText(path)} cannot be used`,
    why: 'the configuration on this host names this file, and etcd or its clients cannot load it: they fail at the next restart or connection',
    evidence: safeText(sentence),
    next: 'create the file again with the tool that made it, or correct the configuration that names it',
  };
}

function judgeForbidden({ problems }: CertificateFiles): readonly Verdict<Code>[] {
  const forbidden = problems.filter(({ isForbidden }) => isForbidden);
  const [first] = forbidden;
  if (first === undefined) {
    return [];
  }
  const files = formatCount(forbidden.length, 'certificate file');
  return [
    reportUnknown(`${files} of this host`, safeText(first.sentence), 'run etcdscope with sudo', subject),
  ];
}

function summarizeFiles(certificates: readonly DiskCertificate[], nowMs: number): Verdict<Code> {
  const files = new Set(certificates.map(({ path }) => path)).size;
  const valid = `${formatCount(files, 'certificate file')} ${describeTimeLeft(certificates, nowMs)}`;
  return files === 0 ? reportNeutral('no certificate files on this host', subject) : reportOk(valid, subject);
}
