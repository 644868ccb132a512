import type { CertificateRefusal } from '../../evidence/peers/evidence.js';

/** Each has the error codes of Node, and the messages of Go and etcd. */
const reasons: readonly (readonly [CertificateRefusal['reason'], RegExp])[] = [
  ['authority', /UNKNOWN_CA|_ISSUER|SELF_SIGNED|SIGNATURE|unknown (?:certificate )?authority/u],
  ['expired', /_EXPIRED|NOT_YET_VALID|certificate has expired|expired certificate/u],
  ['address', /ALTNAME|certificate is (?:not )?valid for|any IP SANs|any of DNSNames|legacy Common Name/u],
  ['usage', /INVALID_PURPOSE|incompatible key usage/u],
  ['name', /(?:certificate|CommonName) authentication failed/u],
  ['missing', /CERTIFICATE_REQUIRED|certificate required|didn't provide a certificate/u],
  ['unknown', /CERT|bad certificate|x509: |serial \w+ revoked/u],
];

/** Reads an error of a handshake. An alert comes from the other side. Undefined if it is not about a certificate. */
export function readRefusal(error: string): CertificateRefusal | undefined {
  const [reason] = reasons.find(([, pattern]) => pattern.test(error)) ?? [];
  return reason && { by: /_ALERT_|remote error: /u.test(error) ? 'peer' : 'this-host', reason };
}
