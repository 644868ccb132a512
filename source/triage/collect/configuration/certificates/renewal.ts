import type { X509Certificate } from 'node:crypto';
import { distributionOf } from '../../../../etcd/distributions/registry.js';
import { isExpired } from '../../../../host/credentials/certificates.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import { canSignAgain } from '../../../../host/credentials/keys.js';
import { findKeyPath, pairPath } from '../../../../host/credentials/kubeadm.js';
import { includesFile } from '../../../../host/resolve-links.js';
import type { CertificateDetails, PairFault } from '../../../evidence/configuration/details.js';
import type { Member } from '../member.js';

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
  canKubeadmSign: await canKubeadmSign(member, flag),
});

/** @param issued the path of a certificate that the CA has signed */
export async function examineAuthority(
  { host, nowMs }: Member,
  { path, certificates }: { readonly path: string; readonly certificates: readonly X509Certificate[] },
  issued: string,
): Promise<CertificateDetails> {
  const [only, ...others] = certificates;
  if (only === undefined || others.length > 0 || only.issuer !== only.subject || !isExpired(only, nowMs)) {
    return { kind: 'invalid-ca' };
  }
  return { kind: 'expired-ca', path, issued, hasKey: await canSignAgain(host, path) };
}
