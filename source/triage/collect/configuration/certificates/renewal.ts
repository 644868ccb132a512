import type { X509Certificate } from 'node:crypto';
import { distributionOf } from '../../../../etcd/distributions/registry.js';
import {
  installVerified,
  keyPlaceholder,
  replaceWithRepair,
  signAuthority,
  signAuthorityAgain,
} from '../../../../etcd/distributions/steps/certificate-commands.js';
import { isExpired } from '../../../../host/credentials/certificates.js';
import { findCertificateDirectory } from '../../../../host/credentials/directory.js';
import { canSignAgain } from '../../../../host/credentials/keys.js';
import { findKeyPath, pairPath } from '../../../../host/credentials/kubeadm.js';
import { includesFile } from '../../../../host/resolve-links.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import type { Correction } from '../../../evidence/start/cause.js';
import { buildStep, joinAdvice } from '../../../rules/advice.js';
import type { Member } from '../member.js';

export type Renewal = Pick<Correction, 'next' | 'commands'>;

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

/** @param next the advice where `repair` cannot replace the certificate */
export const describeReissue = async (member: Member, flag: string, next: string): Promise<Renewal> =>
  (await canKubeadmSign(member, flag)) ? replaceWithRepair('the certificate') : { next };

/** @param issued the path of a certificate that the CA has signed */
export async function describeAuthorityRenewal(
  { host, nowMs }: Member,
  { path, certificates }: { readonly path: string; readonly certificates: readonly X509Certificate[] },
  issued: string,
): Promise<Renewal> {
  const [check, spread] = ["check this host's clock", 'copy it to all members and clients'];
  const [only, ...others] = certificates;
  if (only === undefined || others.length > 0 || only.issuer !== only.subject || !isExpired(only, nowMs)) {
    return {
      next: `${check}; if it is right, issue the CA certificate again with the same key, for all members and clients`,
    };
  }
  if (await canSignAgain(host, path)) {
    return joinAdvice(
      check,
      buildStep('sign the CA certificate again with its key', ...signAuthorityAgain(path)),
      spread,
    );
  }
  const [expired, renewed] = ['expired-ca.crt', 'renewed-ca.crt'];
  return joinAdvice(
    check,
    buildStep(
      `the CA's key was not found at ${findKeyPath(path)}. Copy the CA certificate, and take the copy to the host that has the key`,
      hostCommand('cp', path, expired),
    ),
    buildStep(
      `there, sign it again, with the path of the key in place of ${keyPlaceholder}`,
      signAuthority(expired, keyPlaceholder, renewed),
    ),
    buildStep(
      `bring ${renewed} here, and install it`,
      // openssl signs with any key. Only a certificate of the CA shows that the key was the right one.
      installVerified(renewed, path, ['-no_check_time', '-CAfile', renewed, issued]),
    ),
    spread,
  );
}
