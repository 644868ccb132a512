import type { X509Certificate } from 'node:crypto';
import { loadCrypto } from '../lazy-builtins.js';

/** Go finds a block only at the start of a line, so a byte-order mark hides the first block. */
const certificateBlock = /^-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/gmu;

export function parseCertificate(block: string): X509Certificate | undefined {
  try {
    return new (loadCrypto().X509Certificate)(block);
  } catch {
    return undefined;
  }
}

/** Parses a PEM text. The holder's own certificate comes first. Empty if a certificate is damaged. */
export function listCertificates(pem: Buffer | string): readonly X509Certificate[] {
  const parsed = (String(pem).match(certificateBlock) ?? []).map(parseCertificate);
  return parsed.every((each) => each !== undefined) ? parsed : [];
}
