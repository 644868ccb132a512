import { X509Certificate } from 'node:crypto';
import { type KubeTree, textAt } from '../../kubernetes/codec/tree.js';
import type { CaBundle } from './evidence.js';

/** A bundle of public authorities has about 150. With more, nothing is said about it. */
const certificatesMax = 200;

/** Reads the field `caBundle`. Undefined when it is empty: the API server then uses the CAs of its image. */
export function readCaBundle(holder: KubeTree | undefined): CaBundle | undefined {
  const pem = Buffer.from(textAt(holder, 'caBundle'), 'base64').toString('latin1');
  const blocks = pem.match(/^-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/gmu) ?? [];
  return pem === '' || blocks.length > certificatesMax ? undefined : blocks.flatMap(readValidity);
}

/** Go skips a certificate that it cannot parse, and uses the others. */
function readValidity(pem: string): CaBundle {
  try {
    const { validFrom, validTo } = new X509Certificate(pem);
    return [{ validFromMs: Date.parse(validFrom), validToMs: Date.parse(validTo) }];
  } catch {
    return [];
  }
}
