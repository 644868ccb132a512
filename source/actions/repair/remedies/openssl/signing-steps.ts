/** Renews the certificates of etcd and its clients that kubeadm does not manage, if the key of their CA is on this host. */

import type { X509Certificate } from 'node:crypto';
import { isSignedBy } from '../../../../node-core/shared/trust/chain.js';
import { dayMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findMemberSetup } from '../../../etcd/connect/discovery/discover.js';
import { runsPrograms } from '../../../etcd/distributions/steps/host-effect.js';
import { isExpired, readCertificates, validityOf } from '../../../host/credentials/certificates.js';
import { listBlocks, parseChain } from '../../../host/credentials/go-pem.js';
import { hasKey } from '../../../host/credentials/keys.js';
import { findKeyPath } from '../../../host/credentials/kubeadm.js';
import { isRenewalDue } from '../../../host/credentials/validity.js';
import { readText } from '../../../host/host-files.js';
import { findFlagPath } from '../../../host/host-path.js';
import { resolveLinks } from '../../../host/resolve-links.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { findHostEtcd } from '../../../triage/etcd/host.js';
import { readKubernetesHost } from '../../../triage/kubernetes/host/read-host.js';
import type { RemedyContext, RemedyStep } from '../remedy.js';
import { addLinkTargets } from './kubeadm/issue-steps.js';
import { readProfile } from './kubeadm/profiles.js';

interface Pair {
  readonly path: string;
  readonly key: string;
  /** The program that loads the certificate. Undefined for a client certificate that only the operator uses. */
  readonly program?: string;
}

export interface Signing {
  readonly step: RemedyStep;
  readonly programs: readonly string[];
}

/** @param managed the files that kubeadm renews */
export async function planSignings(
  managed: readonly string[],
  context: RemedyContext,
): Promise<readonly Signing[]> {
  const resolve = (path: string) => resolveLinks(context.host, path);
  const { pairs, authorities } = await listFiles(context);
  const skipped = await Promise.all(managed.map(resolve));
  const targets = await Promise.all(pairs.map(({ path }) => resolve(path)));
  const signings: Signing[] = [];
  for (const [target, group] of Map.groupBy(pairs, (_, index) => targets[index] ?? '')) {
    const step = group[0] && !skipped.includes(target) && (await planStep(group[0], authorities, context));
    signings.push(...(step ? [{ step, programs: group.flatMap(({ program }) => program ?? []) }] : []));
  }
  return signings;
}

async function listFiles({ host, etcd }: RemedyContext) {
  const member = findHostEtcd(etcd);
  const setup = member && (await findMemberSetup(host, member));
  const { apiServer } = (await readKubernetesHost(host)) ?? {};
  const listPair = (program: string, path: string | undefined, key: string | undefined): readonly Pair[] =>
    path && key ? [{ path, key, program }] : [];
  const found = etcd.certificateFiles?.certificates ?? [];
  return {
    pairs: [
      ...['', 'client-', 'peer-', 'peer-client-'].flatMap((role) =>
        listPair('etcd', findFlagPath(setup, `${role}cert-file`), findFlagPath(setup, `${role}key-file`)),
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
 * Before OpenSSL 3, a request takes no extensions from a certificate, so they are arguments. The file is written last,
 * and in place, so that it keeps its owner and its mode.
 */
const signScript = [
  'file=$1 key=$2 ca=$3 ca_key=$4 days=$5 && shift 5 &&',
  String.raw`new=$(printf "%s\n" "$@" | { openssl x509 -x509toreq -in "$file" -signkey "$key" |`,
  'openssl x509 -req -sha256 -CA "$ca" -CAkey "$ca_key" -set_serial "0x$(openssl rand -hex 16)" -days "$days"',
  '-extfile /dev/fd/3; } 3<&0) && echo "$new" > "$file"',
].join(' ');

/** Undefined unless the certificate has expired or expires soon, and signing it again would change only its dates. */
async function planStep(
  { path, key }: Pair,
  authorities: readonly string[],
  context: RemedyContext,
): Promise<RemedyStep | undefined> {
  const { host, etcd } = context;
  // A chain or a key in the same file would be lost.
  const blocks = listBlocks(Buffer.from(await readText(host, path)));
  const [leaf] = blocks.length === 1 ? parseChain(blocks) : [];
  if (leaf === undefined || leaf.ca || !isRenewalDue(validityOf(leaf), etcd.probedAtMs)) {
    return undefined;
  }
  const extensions = listExtensions(leaf);
  const issuer = await findIssuer(leaf, authorities, context);
  if (extensions === undefined || issuer === undefined || !hasKey(leaf, await readText(host, key))) {
    return undefined;
  }
  const profile = await readProfile({ path, authorities: [] }, leaf, context);
  const args = [path, key, issuer, findKeyPath(issuer), String(profile.lifetimeMs / dayMs), ...extensions];
  return {
    text: safeText(`Sign ${path} again with the key of ${issuer}`),
    command: hostCommand('sh', '-c', signScript, 'sh', ...args),
    changes: await addLinkTargets([path], context),
    effects: [
      ...runsPrograms('openssl'),
      { kind: 'writes-certificates', files: [{ path, before: profile, after: profile }] },
    ],
  };
}

/** openssl signs with the first certificate of a file. */
async function findIssuer(
  leaf: X509Certificate,
  paths: readonly string[],
  { host, etcd }: RemedyContext,
): Promise<string | undefined> {
  for (const path of paths) {
    const [authority] = await readCertificates(host, path);
    const isIssuer =
      authority?.ca && isSignedBy([leaf], [authority]) && !isExpired(authority, etcd.probedAtMs);
    if (isIssuer && hasKey(authority, await readText(host, findKeyPath(path)))) {
      return path;
    }
  }
  return undefined;
}

/** The extensions that etcd and Kubernetes check, in openssl's syntax. Undefined if a SAN is no plain name or address. */
function listExtensions({ subjectAltName, keyUsage }: X509Certificate): readonly string[] | undefined {
  const names = subjectAltName?.split(', ').map((name) => name.replace(/^IP Address:/u, 'IP:'));
  return names?.some((name) => !/^(?:DNS|IP):[\w.:*-]+$/u.test(name))
    ? undefined
    : [
        'basicConstraints=CA:FALSE',
        // Node's `keyUsage` is the extended key usage.
        ...(keyUsage === undefined ? [] : [`extendedKeyUsage=${keyUsage.join()}`]),
        ...(names === undefined ? [] : [`subjectAltName=${names.join()}`]),
      ];
}
