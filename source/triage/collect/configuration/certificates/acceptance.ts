/** Judges a loadable certificate as etcd's peers and clients would. etcd keeps running while they refuse it. */

import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { allowsUsage, isSignedBy } from '../../../../../node-core/shared/trust/chain.js';
import { coversHost } from '../../../../../node-core/shared/trust/names.js';
import { formatList } from '../../../../base/text/format-list.js';
import { calendarDay, clockTime, formatDay } from '../../../../base/text/quantities.js';
import { distributionOf } from '../../../../etcd/distributions/registry.js';
import { isExpired, validityOf } from '../../../../host/credentials/certificates.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import { canSignAgain } from '../../../../host/credentials/keys.js';
import { findKeyPath, pairPath } from '../../../../host/credentials/kubeadm.js';
import { findValidityState } from '../../../../host/credentials/validity.js';
import { isWildcard } from '../../../../host/network/address-syntax.js';
import { type FlagUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { includesFile } from '../../../../host/resolve-links.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import type {
  CertificateDetails,
  CertificateRole,
  PairFault,
} from '../../../evidence/configuration/details.js';
import { formatValidity } from '../../../evidence/configuration/validity.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import {
  configurationCause,
  hasPeers,
  isEnabled,
  listUrls,
  type Member,
  type Results,
  readOwnEntry,
} from '../member.js';

/** A certificate that the member presents, as loaded from the file of a flag. */
export interface Identity {
  readonly flag: string;
  readonly path: string;
  readonly leaf: X509Certificate;
  readonly chain: readonly X509Certificate[];
  /** Says why its key was not read. */
  readonly unchecked?: string;
}

export interface Authorities {
  readonly path: string;
  readonly certificates: readonly X509Certificate[];
}

/** A certificate of the member, and the role in which the member shows it. */
interface Subject extends Identity {
  readonly member: Member;
  readonly role: CertificateRole;
}

export async function checkAcceptance(subject: Subject, trusted: Authorities | undefined): Promise<Results> {
  const causes = [
    await checkValidity(subject),
    trusted && (await checkAuthority(subject, trusted)),
    await checkUsages(subject),
    await checkNames(subject),
  ].filter((cause) => cause !== undefined);
  // Nobody verifies the peer certificate of a single member.
  const isVerified = causes.length === 0 || subject.role === 'server' || (await hasPeers(subject.member));
  return [...(isVerified ? causes : []), subject.unchecked];
}

/** Says why a certificate is not valid now. Undefined when it is. */
function describeInvalidity(certificate: X509Certificate, nowMs: number): string | undefined {
  const validity = validityOf(certificate);
  return {
    valid: undefined,
    expired: `expired on ${formatDay(validity.validToMs, nowMs)}`,
    'not-yet-valid': `is not valid before ${formatDay(validity.validFromMs, nowMs)}`,
  }[findValidityState(validity, nowMs)];
}

async function checkValidity({ member, role, leaf, path, flag }: Subject): Promise<StartCause | undefined> {
  const { nowMs } = member;
  const invalidity = describeInvalidity(leaf, nowMs);
  if (invalidity === undefined) {
    return undefined;
  }
  const isEarly = findValidityState(validityOf(leaf), nowMs) === 'not-yet-valid';
  const evidence = [
    `${path} is valid from ${formatValidity(validityOf(leaf), nowMs)}`,
    `this host's clock says ${calendarDay(nowMs)} ${clockTime(nowMs)}`,
  ];
  return configurationCause('certificate-expired', {
    title: `its ${role} certificate ${invalidity}`,
    path,
    evidence,
    details: isEarly
      ? { kind: 'future-certificate' }
      : await examinePair(member, flag, { kind: 'expired-certificate' }),
  });
}

/**
 * Members trust the same CA for peers. Clients may trust a different CA than the CA of their own
 * certificates, except with kubeadm.
 */
async function checkAuthority(subject: Subject, trusted: Authorities): Promise<StartCause | undefined> {
  const { member, role, chain, leaf, path } = subject;
  const { certificates } = trusted;
  const setting = describeSetting(
    member.sources,
    role === 'peer' ? 'peer-trusted-ca-file' : 'trusted-ca-file',
  );
  const report = (atFault: string, title: string, detail: string, kind: 'empty-ca' | 'other-ca') =>
    configurationCause('certificate-authority', {
      title,
      path: atFault,
      evidence: [detail, setting],
      details: kind === 'other-ca' ? { kind, role } : { kind },
    });
  if (certificates.length === 0) {
    return report(trusted.path, `${trusted.path} holds no certificate`, 'etcd trusts nobody', 'empty-ca');
  }
  const issuers = certificates.filter((each) => isSignedBy(chain, [each]));
  const [issuer] = issuers;
  if (issuer === undefined) {
    return role === 'server' && !distributionOf(member.etcd.installation).hasStrictCertificates
      ? undefined
      : report(
          path,
          `its ${role} certificate is from another CA`,
          `${path} was issued by ${leaf.issuer.replaceAll('\n', ', ')}, and no CA in ${trusted.path} signed it`,
          'other-ca',
        );
  }
  if (issuers.some((each) => describeInvalidity(each, member.nowMs) === undefined)) {
    return undefined;
  }
  return configurationCause('certificate-expired', {
    title: `the CA of its ${role} certificate ${describeInvalidity(issuer, member.nowMs)}`,
    path: trusted.path,
    evidence: [`${trusted.path} is valid from ${formatValidity(validityOf(issuer), member.nowMs)}`, setting],
    details: await examineAuthority(member, trusted, path),
  });
}

async function checkUsages({ member, role, leaf, path, flag }: Subject): Promise<StartCause | undefined> {
  const { settings } = member;
  const isVerifiedAsClient =
    role === 'peer' &&
    !settings.get('peer-client-cert-file') &&
    (Boolean(settings.get('peer-trusted-ca-file')) || isEnabled(member, 'peer-client-cert-auth'));
  const needed = isVerifiedAsClient ? (['serverAuth', 'clientAuth'] as const) : (['serverAuth'] as const);
  const lacking = needed.filter((name) => !allowsUsage(leaf, name));
  return lacking.length === 0
    ? undefined
    : configurationCause('certificate-usage', {
        title: `its ${role} certificate is not valid for ${formatList(lacking)}`,
        path,
        evidence: `the extended key usage of ${path} lacks it`,
        details: await examinePair(member, flag, { kind: 'lacking-usages', needed }),
      });
}

async function checkNames({ member, role, leaf, path, flag }: Subject): Promise<StartCause | undefined> {
  const lacking =
    role === 'peer' ? await listLackingPeerUrls(member, leaf) : listLackingClientUrls(member, leaf);
  const [first] = lacking;
  if (first === undefined) {
    return undefined;
  }
  const hosts = [...new Set(lacking.map(({ host }) => host))];
  const names =
    leaf.subjectAltName?.replaceAll(/DNS:|IP Address:/gu, '').slice(0, 300) ?? 'no name (it has no SANs)';
  return configurationCause('certificate-names', {
    title: `its ${role} certificate lacks ${formatList(hosts)}`,
    path,
    evidence: [
      `${path} is valid for ${names}`,
      `${describeSetting(member.sources, first.flag)} has ${first.host}`,
    ],
    details: await examinePair(member, flag, { kind: 'lacking-names', needed: hosts }),
  });
}

const isSecureHost = ({ scheme, host }: FlagUrl): boolean =>
  scheme === 'https' && host !== '' && !isWildcard(host);

async function listLackingPeerUrls(member: Member, leaf: X509Certificate): Promise<readonly FlagUrl[]> {
  const advertised = listUrls(member, 'initial-advertise-peer-urls').filter(isSecureHost);
  // Peers try each URL. With DNS discovery they may verify the domain instead.
  if (
    advertised.length === 0 ||
    advertised.some((url) => coversHost(leaf, url.host)) ||
    member.settings.has('discovery-srv')
  ) {
    return [];
  }
  // After the first start, peers use the URL in the member list, and the flag may be out of date.
  const listening = listUrls(member, 'listen-peer-urls').map(({ host }) => host);
  const isReachable = ({ host }: FlagUrl) =>
    isIP(host) === 0 || listening.includes(host) || listening.some(isWildcard);
  const listed = parseUrls('', (await readOwnEntry(member))?.peerUrls.join() ?? '');
  return listed.some((url) => coversHost(leaf, url.host) && isReachable(url)) ? [] : advertised;
}

/** Clients may use any name of the host, so a certificate with DNS names is wrong only where the clients are known. */
function listLackingClientUrls(member: Member, leaf: X509Certificate): readonly FlagUrl[] {
  const advertised = listUrls(member, 'advertise-client-urls');
  const listening = listUrls(member, 'listen-client-urls');
  const urls = [...advertised, ...(member.isServing === true ? [] : listening)].filter(isSecureHost);
  const mayHaveOtherName =
    leaf.subjectAltName !== undefined &&
    (leaf.subjectAltName.includes('DNS:') || listening.some(({ host }) => isWildcard(host)));
  const mayBeCorrect = mayHaveOtherName && !distributionOf(member.etcd.installation).hasStrictCertificates;
  return mayBeCorrect || urls.some((url) => coversHost(leaf, url.host)) ? [] : urls;
}

/** True if the flag names one of kubeadm's usual pairs, and kubeadm can sign it on this host. */
async function canKubeadmSign({ etcd, settings, hostPath, host }: Member, flag: string): Promise<boolean> {
  const prefix = flag.startsWith('peer-') ? 'peer-' : '';
  const directory = await findCertificateDirectory(host);
  const etcdCa = pairPath(directory, 'etcd-ca');
  const usual = pairPath(directory, prefix === '' ? 'etcd-server' : 'etcd-peer');
  const isUsual = (suffix: string, path: string) =>
    includesFile(host, [hostPath(settings.get(`${prefix}${suffix}`) ?? '')], path);
  const isKubeadms =
    distributionOf(etcd.installation).canIssueCertificates === true &&
    /^(?:peer-)?(?:cert|key)-file$/u.test(flag) &&
    (await isUsual('cert-file', usual)) &&
    (await isUsual('key-file', findKeyPath(usual))) &&
    (await isUsual('trusted-ca-file', etcdCa));
  return isKubeadms && (await host.exists(etcdCa)) && (await host.exists(findKeyPath(etcdCa)));
}

export const examinePair = async (
  member: Member,
  flag: string,
  fault: PairFault,
): Promise<CertificateDetails> => ({
  ...fault,
  role: flag.startsWith('peer-') ? 'peer' : 'server',
  canKubeadmSign: await canKubeadmSign(member, flag),
});

/** @param issued the path of a certificate that the CA has signed */
export async function examineAuthority(
  { host, nowMs }: Member,
  { path, certificates }: Authorities,
  issued: string,
): Promise<CertificateDetails> {
  const [only, ...others] = certificates;
  if (only === undefined || others.length > 0 || only.issuer !== only.subject || !isExpired(only, nowMs)) {
    return { kind: 'invalid-ca' };
  }
  return { kind: 'expired-ca', path, issued, hasKey: await canSignAgain(host, path) };
}
