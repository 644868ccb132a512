import { isIP } from 'node:net';
import { lookupInChild } from '../../base/lookup-in-child.js';
import { canonicalHost } from './address-syntax.js';

export const dnsTimeoutMs = 2_000;

/** Returns the canonical addresses of a name. Empty if the lookup fails or is late. */
export async function resolveHost(name: string): Promise<readonly string[]> {
  if (isIP(name) !== 0) {
    return [name];
  }
  return new Promise((resolve) => {
    setTimeout(resolve, dnsTimeoutMs, []).unref();
    lookupInChild(name, { all: true }, (_error, found) =>
      resolve(Array.isArray(found) ? found.map(({ address }) => canonicalHost(address)) : []),
    );
  });
}
