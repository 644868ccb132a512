/** Finds the certificates of etcd and its clients that must be signed again, and what a signing of each would need. */

import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { isSignedBy } from '../../../../../node-core/shared/trust/chain.js';
import { coversHost } from '../../../../../node-core/shared/trust/names.js';
import { findMemberSetup } from '../../../../etcd/connect/discovery/discover.js';
import type { CertificateProfile } from '../../../../etcd/distributions/steps/host-effect.js';
import { isExpired, readCertificates, validityOf } from '../../../../host/credentials/certificates.js';
import { listBlocks, parseChain } from '../../../../host/credentials/go-pem.js';
import { findMatchingKey, hasKey } from '../../../../host/credentials/keys.js';
import { findKeyPath } from '../../../../host/credentials/kubeadm.js';
import { isRenewalDue } from '../../../../host/credentials/validity.js';
import { readText } from '../../../../host/host-files.js';
import { findFlagPath } from '../../../../host/host-path.js';
import { isWildcard } from '../../../../host/network/address-syntax.js';
import { parseUrls } from '../../../../host/network/flag-urls.js';
import { includesFile, resolveLinks } from '../../../../host/resolve-links.js';
import { findHostEtcd, findLocal } from '../../../../triage/evidence/host/own-member.js';
import { readKubernetesHost } from '../../../../triage/probe-kubernetes.js';
import type { RemedyContext } from '../../remedy.js';
import { readProfile } from '../kubeadm/profiles.js';

interface Pair {
  readonly path: string;
  readonly key: string;
  /** The program that loads the certificate. Undefined for a client certificate that only the operator uses. */
  readonly program?: string;
  /** The hosts of the URLs at which etcd presents it. */
  readonly hosts?: readonly string[];
}

/** A signing that changes only the dates of a certificate, and adds `addedHosts`. */
export interface Reissue {
  readonly path: string;
  readonly key: string;
  readonly programs: readonly string[];
  readonly addedHosts: readonly string[];
  /** In openssl's syntax. */
  readonly extensions: readonly string[];
  readonly profile: CertificateProfile;
  readonly issuer: string;
  /** Undefined if the CA's key is not in the directory of the CA. */
  readonly issuerKey: string | undefined;
}

/** A certificate that openssl cannot sign again, even with the CA's key. */
interface Obstacle {
  readonly path: string;
  /** Follows "because". */
  readonly obstacle: string;
}

/** @param managed the files that kubeadm renews */
export async function listReissues(
  managed: readonly string[],
  context: RemedyContext,
): Promise<readonly (Reissue | Obstacle)[]> {
  const resolve = (path: string) => resolveLinks(context.host, path);
  const { pairs, authorities } = await listFiles(context);
  const skipped = await Promise.all(managed.map(resolve));
  const targets = await Promise.all(pairs.map(({ path }) => resolve(path)));
  const groups = [...Map.groupBy(pairs, (_, index) => targets[index] ?? '')];
  const found = groups.map(([target, uses]) =>
    skipped.includes(target) ? undefined : examineCertificate(uses, authorities, context),
  );
  return (await Promise.all(found)).filter((each) => each !== undefined);
}

const urlFlags: Readonly<Record<string, readonly string[]>> = {
  '': ['advertise-client-urls', 'listen-client-urls'],
  'peer-': ['initial-advertise-peer-urls', 'listen-peer-urls'],
};

async function listFiles({ host, etcd }: RemedyContext) {
  const member = findHostEtcd(etcd);
  const setup = member && (await findMemberSetup(host, member));
  const { apiServer } = (await readKubernetesHost(host)) ?? {};
  const listPair = (program: string, path: string | undefined, key: string | undefined): readonly Pair[] =>
    path && key ? [{ path, key, program }] : [];
  const listHosts = (role: string): readonly string[] =>
    (urlFlags[role] ?? [])
      .flatMap((flag) => parseUrls(flag, setup?.settings.get(flag) ?? ''))
      .flatMap((url) => (url.scheme === 'https' && url.host !== '' && !isWildcard(url.host) ? url.host : []));
  const found = etcd.certificateFiles?.certificates ?? [];
  return {
    pairs: [
      ...['', 'client-', 'peer-', 'peer-client-'].flatMap((role) =>
        listPair('etcd', findFlagPath(setup, `${role}cert-file`), findFlagPath(setup, `${role}key-file`)).map(
          (pair) => ({ ...pair, hosts: listHosts(role) }),
        ),
      ),
      ...listPair(
        'kube-apiserver',
        findFlagPath(apiServer, 'etcd-certfile'),
        findFlagPath(apiServer, 'etcd-keyfile'),
      ),
      ...found.flatMap(({ path, key }): readonly Pair[] => (key === undefined ? [] : [{ path, key }])),
    ],
    authorities: [
      findFlagPath(setup, 'trusted-ca-file'),
      findFlagPath(setup, 'peer-trusted-ca-file'),
      findFlagPath(apiServer, 'etcd-cafile'),
    ].flatMap((path) => path || []),
  };
}

/**
 * Undefined unless the certificate has expired, expires soon, or lacks an address.
 * @param uses the settings that name one file
 */
async function examineCertificate(
  uses: readonly Pair[],
  authorities: readonly string[],
  context: RemedyContext,
): Promise<Reissue | Obstacle | undefined> {
  const { host, etcd } = context;
  const { path = '', key = '' } = uses[0] ?? {};
  const blocks = listBlocks(Buffer.from(await readText(host, path)));
  const [leaf] = parseChain(blocks);
  if (leaf === undefined) {
    return undefined;
  }
  const addedHosts = await listLackedHosts(leaf, uses, context);
  if (addedHosts.length === 0 && !isRenewalDue(validityOf(leaf), etcd.probedAtMs)) {
    return undefined;
  }
  const extensions = listExtensions(leaf, addedHosts);
  if (leaf.ca || blocks.length > 1) {
    return {
      path,
      obstacle: leaf.ca ? 'it is a CA' : 'the file also holds a chain or a key, which would be lost',
    };
  }
  if (extensions === undefined) {
    return { path, obstacle: 'one of its SANs is neither a DNS name nor an address' };
  }
  if (!hasKey(leaf, await readText(host, key))) {
    return { path, obstacle: `${key} does not hold its key` };
  }
  const issuer = await findIssuer(leaf, authorities, context);
  if (issuer === undefined) {
    return {
      path,
      obstacle: 'no trusted CA file of this host begins with a valid certificate of its issuer',
    };
  }
  const profile = await readProfile({ path, authorities: [] }, leaf, context);
  const programs = uses.flatMap(({ program }) => program ?? []);
  return { path, key, programs, addedHosts, extensions, profile, ...issuer };
}

/** The certificates of this host that triage has found to lack an address. A log may also blame a peer's certificate. */
export const listMisnamed = ({ etcd }: RemedyContext): readonly string[] =>
  [...(findLocal(etcd)?.start?.causes ?? []), ...(findLocal(etcd)?.checks?.setup?.causes ?? [])].flatMap(
    ({ id, path }) => (id === 'certificate-names' ? (path ?? []) : []),
  );

/** A certificate need not name every listener, so hosts are added only if triage has found it at fault. */
async function listLackedHosts(
  leaf: X509Certificate,
  uses: readonly Pair[],
  context: RemedyContext,
): Promise<readonly string[]> {
  const hosts = new Set(uses.flatMap((each) => each.hosts ?? []));
  return (await includesFile(context.host, listMisnamed(context), uses[0]?.path ?? ''))
    ? [...hosts].filter((each) => !coversHost(leaf, each))
    : [];
}

/** openssl signs with the first certificate of a file. Prefers a file whose key is on this host. */
async function findIssuer(
  leaf: X509Certificate,
  paths: readonly string[],
  { host, etcd }: RemedyContext,
): Promise<Pick<Reissue, 'issuer' | 'issuerKey'> | undefined> {
  const found = [];
  for (const issuer of new Set(paths)) {
    const [authority] = await readCertificates(host, issuer);
    if (authority?.ca && isSignedBy([leaf], [authority]) && !isExpired(authority, etcd.probedAtMs)) {
      const usual = findKeyPath(issuer);
      const isUsual = hasKey(authority, await readText(host, usual));
      found.push({ issuer, issuerKey: isUsual ? usual : await findMatchingKey(host, authority, [issuer]) });
    }
  }
  return found.find(({ issuerKey }) => issuerKey !== undefined) ?? found[0];
}

/** The extensions that etcd and Kubernetes check, in openssl's syntax. Undefined if a SAN is no plain name or address. */
function listExtensions(
  { subjectAltName, keyUsage }: X509Certificate,
  addedHosts: readonly string[],
): readonly string[] | undefined {
  const names = [
    ...(subjectAltName?.split(', ').map((name) => name.replace(/^IP Address:/u, 'IP:')) ?? []),
    ...addedHosts.map((each) => `${isIP(each) === 0 ? 'DNS' : 'IP'}:${each}`),
  ];
  return names.some((name) => !/^(?:DNS|IP):[\w.:*-]+$/u.test(name))
    ? undefined
    : [
        'basicConstraints=CA:FALSE',
        // Node's `keyUsage` is the extended key usage.
        ...(keyUsage === undefined ? [] : [`extendedKeyUsage=${keyUsage.join()}`]),
        ...(names.length === 0 ? [] : [`subjectAltName=${names.join()}`]),
      ];
}
