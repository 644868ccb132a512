import { existsSync } from 'node:fs';
import type { KvApi } from '../../etcd/client/api.js';
import { findApiServer } from '../../etcd/connect/discovery/api-server.js';
import { ignoreUnreadable } from '../../etcd/connect/discovery/optional-files.js';
import type { HostFiles } from '../../host/host-files.js';
import { readBootstrapConfiguration } from './bootstrap-data.js';
import { ConfigurationError, parseConfiguration } from './configuration.js';
import { createKeyring } from './create-keyring.js';
import { type FoundConfiguration, findConfiguration } from './find-configuration.js';
import type { GivenKeys } from './given-keys.js';
import type { Keyring, KeyringOrigin } from './keyring.js';
import { createKmsDecipher } from './kms/decipher.js';

export interface KeySources {
  readonly given: GivenKeys | undefined;
  readonly host: HostFiles;
  readonly kv: Pick<KvApi, 'range'>;
  nowMs(): number;
}

/** The configuration that each keyring was made from. */
const made = new WeakMap<Keyring, string>();

/**
 * Opens the given keys, else this host's. Rejects only with an EtcdError.
 * @param earlier is returned while the configuration is the same, because it has the data keys of its KMS plugins
 */
export async function openKeyring(sources: KeySources, earlier?: Keyring): Promise<Keyring> {
  const found = await readSource(sources);
  const identity = JSON.stringify([found.origin, found.text]);
  const keyring =
    earlier !== undefined && made.get(earlier) === identity ? earlier : makeKeyring(found, sources);
  made.set(keyring, identity);
  return keyring;
}

async function readSource({ given, host, kv }: KeySources): Promise<FoundConfiguration> {
  if (given === undefined) {
    return findConfiguration(host);
  }
  const { kind, path } = given;
  try {
    const text = kind === 'given' ? given.text : await readBootstrapConfiguration(kv, given.text.trim());
    return text === undefined
      ? { origin: { kind: 'no-flag', evidence: "the cluster's bootstrap data" } }
      : { origin: { kind, path }, text };
  } catch (error) {
    return { origin: describeInvalid(error, path, `file ${path} (--token-file) cannot be used`) };
  }
}

export function makeKeyring(
  { origin, text, hostPath }: FoundConfiguration,
  { host, nowMs }: Pick<KeySources, 'host' | 'nowMs'>,
): Keyring {
  if (text === undefined || !('path' in origin)) {
    return createKeyring(origin);
  }
  const findSocket = async (path: string): Promise<string> => {
    // A given file may be a copy of this host's, or name a plugin that was started for the purpose.
    if (hostPath === undefined && existsSync(path)) {
      return path;
    }
    const map = hostPath ?? (await ignoreUnreadable(findApiServer(host)))?.hostPath;
    return map === undefined ? path : host.actualPath(map(path)).catch(() => path);
  };
  try {
    return createKeyring(origin, parseConfiguration(text), (provider) =>
      createKmsDecipher(provider, { findSocket, nowMs }),
    );
  } catch (error) {
    const file = origin.kind === 'token' ? 'the EncryptionConfiguration in the bootstrap data' : origin.path;
    return createKeyring(describeInvalid(error, origin.path, `${file} cannot be used`));
  }
}

function describeInvalid(error: unknown, path: string, subject: string): KeyringOrigin {
  if (error instanceof ConfigurationError) {
    return { kind: 'unreadable', path, fault: 'invalid', problem: `${subject}, ${error.message}` };
  }
  throw error;
}
