import type { X509Certificate } from 'node:crypto';
import { listCertificates } from '../../../node-core/shared/trust/parse-certificates.js';
import type { HostFiles } from '../host-files.js';
import { canonicalHost } from '../network/address-syntax.js';
import { findValidityState, type Validity } from './validity.js';

/** Empty when the file does not exist, is not readable, or holds no certificate. */
export const readCertificates = async (
  host: HostFiles,
  path: string | undefined,
): Promise<readonly X509Certificate[]> =>
  path === undefined ? [] : host.read(path).then(listCertificates, () => []);

export const validityOf = ({ validFrom, validTo }: X509Certificate): Validity => ({
  validFromMs: Date.parse(validFrom),
  validToMs: Date.parse(validTo),
});

export const isExpired = (certificate: X509Certificate, nowMs: number): boolean =>
  findValidityState(validityOf(certificate), nowMs) === 'expired';

/** Node escapes the characters that separate the parts of a subject. */
export const findCommonName = (certificate: X509Certificate | undefined): string | undefined =>
  /^CN=(.+)$/mu.exec(certificate?.subject ?? '')?.[1]?.replaceAll(/\\(.)/gu, '$1');

/** `CN=etcd-ca,O=example`: the parts in the order of the certificate. */
export const formatIssuer = ({ issuer = '' }: X509Certificate): string => issuer.replaceAll('\n', ',');

/** The DNS names and addresses among a certificate's SANs. */
export const listAlternativeNames = (certificate: X509Certificate | undefined): readonly string[] =>
  [...(certificate?.subjectAltName ?? '').matchAll(/(?:^|, )(?:DNS|IP Address):([\w.:*-]+)/gu)].map(
    ([, name = '']) => canonicalHost(name.toLowerCase()),
  );
