/** Decides which of kubeadm's certificates and kubeconfigs this host uses, and which of them must be replaced. */

import { listCertificates } from '../../../../../node-core/shared/trust/parse-certificates.js';
import { filterAsync } from '../../../../base/collections.js';
import { findMemberSetup } from '../../../../etcd/connect/discovery/discover.js';
import { distributionOf } from '../../../../etcd/distributions/registry.js';
import { isExpired, validityOf } from '../../../../host/credentials/certificates.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import {
  type KubeadmCredential,
  listKubeadmCredentials,
  readCredential,
  type StoredCredential,
} from '../../../../host/credentials/inventory.js';
import { hasKey, isSameKey } from '../../../../host/credentials/keys.js';
import { isRenewalDue } from '../../../../host/credentials/validity.js';
import { HostReader } from '../../../../host/host-reader.js';
import { findKubeletKubeconfig } from '../../../../host/kubelet/settings.js';
import type { MemberSetup } from '../../../../host/launch.js';
import { includesFile } from '../../../../host/resolve-links.js';
import { findHostEtcd, findLocal } from '../../../../triage/evidence/host/own-member.js';
import { isOfCertificate } from '../../../../triage/evidence/start/cause.js';
import type { KubernetesHost } from '../../../../triage/probe-kubernetes.js';
import type { RemedyContext } from '../../remedy.js';

export interface Credential extends StoredCredential {
  /**
   * `expired` includes a certificate that expires soon. kubeadm can renew an expired file, and must regenerate a broken
   * file.
   */
  readonly state: 'valid' | 'expired' | 'broken';
}

/** Leaves out the files that this host does not use, and kubeconfigs that authenticate without a certificate. */
export async function readCredentials(
  own: KubernetesHost | undefined,
  context: RemedyContext,
): Promise<readonly Credential[]> {
  const defined = listKubeadmCredentials(await findCertificateDirectory(context.host));
  const used = await filterAsync(defined, (each) => isUsed(each, own, context));
  const all = await Promise.all(used.map((each) => judgeCredential(each, context)));
  return all.filter(({ config }) => config?.server === undefined || config.cert !== undefined);
}

/** Reads the files that `readCredentials` leaves out, and that `kubeadm certs renew all` would overwrite too. */
export async function readOtherCredentials(
  used: readonly Credential[],
  context: RemedyContext,
): Promise<readonly Credential[]> {
  const { host } = context;
  const unused = listKubeadmCredentials(await findCertificateDirectory(host)).filter(
    (each) => each.name !== 'kubelet' && !used.some(({ name }) => name === each.name),
  );
  const existing = await filterAsync(unused, ({ path }) => host.exists(path));
  return Promise.all(existing.map((each) => judgeCredential(each, context)));
}

async function isUsed(
  { name, path, authority, program }: KubeadmCredential,
  own: KubernetesHost | undefined,
  { etcd, host }: RemedyContext,
): Promise<boolean> {
  if (name.startsWith('etcd-')) {
    const member = findHostEtcd(etcd);
    const setup =
      member && distributionOf(member.installation).canIssueCertificates
        ? await findMemberSetup(host, member)
        : undefined;
    return includesFile(host, listPaths(setup), program === undefined ? authority : path);
  }
  if (own?.evidence.node === undefined) {
    return false;
  }
  switch (name) {
    case 'admin':
      return own.evidence.isMaster;
    case 'super-admin':
      return host.exists(path);
    case 'kubelet':
      // The kubelet on a host that only runs etcd has no kubeconfig, and a joining kubelet creates its own.
      return (
        (own.evidence.isMaster || (await host.exists(path))) && (await findKubeletKubeconfig(host)) === path
      );
    default:
      return includesFile(host, listPaths(own.programs.get(program ?? '')), path);
  }
}

const listPaths = (program: MemberSetup | undefined): readonly string[] =>
  [...(program?.settings.values() ?? [])].map((value) => program?.hostPath(value) ?? value);

async function judgeCredential(definition: KubeadmCredential, context: RemedyContext): Promise<Credential> {
  const read = await readCredential(new HostReader(context.host), definition);
  const { name, path, identity, certificate, key, config, authorities, isSigned } = read;
  const nowMs = context.etcd.probedAtMs;
  if (certificate === undefined || !hasKey(certificate, key) || (config && config.server === undefined)) {
    return { ...read, state: 'broken' };
  }
  const trustsCluster =
    config === undefined ||
    listCertificates(config.authority ?? '').some(
      (each) =>
        !isExpired(each, nowMs) && authorities.some(({ publicKey }) => isSameKey(publicKey, each.publicKey)),
    );
  const isUsual = isSigned && trustsCluster && certificate.subject.includes(`CN=${identity}`);
  // An unusual file may be intended, so it counts only if triage has found it at fault.
  const rejected = [...listRejectedByEtcd(context), ...(isUsual ? [] : listRejectedByKubernetes(context))];
  if (await includesFile(context.host, rejected, path)) {
    return { ...read, state: 'broken' };
  }
  // kubeadm does not renew the kubelet's certificate. The kubelet renews it as long as it is valid.
  if (name === 'kubelet') {
    return { ...read, state: isExpired(certificate, nowMs) ? 'broken' : 'valid' };
  }
  return { ...read, state: isRenewalDue(validityOf(certificate), nowMs) ? 'expired' : 'valid' };
}

const listRejectedByEtcd = ({ etcd }: RemedyContext): readonly string[] =>
  [...(findLocal(etcd)?.start?.causes ?? []), ...(findLocal(etcd)?.checks?.setup?.causes ?? [])]
    .filter(
      (cause) =>
        isOfCertificate(cause) && cause.id !== 'certificate-expired' && cause.id !== 'certificate-file',
    )
    .flatMap(({ path }) => path ?? []);

const listRejectedByKubernetes = ({ kubernetes }: RemedyContext): readonly string[] =>
  [
    ...(kubernetes?.keyFaults ?? []),
    ...(kubernetes?.kubeconfigs ?? []).filter(({ outcome }) =>
      ['invalid', 'untrusted', 'unauthenticated', 'forbidden'].includes(outcome),
    ),
  ].map(({ path }) => path);
