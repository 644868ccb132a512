import { findConfiguration } from '../../../kubernetes/encryption/find-configuration.js';
import type { HostEncryption } from '../evidence.js';
import type { HostReader } from './host-reader.js';

/** Reads the names of the keys that the API server of this host encrypts and decrypts with, not the keys. */
export async function readEncryptionKeys(host: HostReader): Promise<HostEncryption | undefined> {
  const found = await findConfiguration(host.files);
  if (found.origin.kind === 'no-flag') {
    return { path: undefined, keys: [] };
  }
  if (found.origin.kind === 'unreadable' && found.origin.fault === 'forbidden' && found.origin.path !== '') {
    host.forbidden.add(found.origin.path);
  }
  if (found.text === undefined) {
    return undefined;
  }
  const { makeKeyring } = await import('../../../kubernetes/encryption/open-keyring.js');
  const { origin, entries } = makeKeyring(found, { host: host.files, nowMs: Date.now });
  const keys = entries.flatMap((entry) => entry.keys).filter(({ provider }) => provider !== 'identity');
  return origin.kind === 'host' ? { path: origin.path, keys } : undefined;
}
