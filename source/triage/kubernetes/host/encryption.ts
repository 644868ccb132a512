import {
  findYamlValue,
  itemsOf,
  textOf,
  type YamlValue,
} from '../../../etcd/connect/discovery/yaml/yaml-value.js';
import type { HostEncryption } from '../evidence.js';
import type { HostReader } from './host-reader.js';
import type { ManifestProgram } from './manifest.js';

/** Reads the names of the keys that the API server of this host encrypts and decrypts with, not the keys. */
export async function readEncryptionKeys(
  host: HostReader,
  apiServer: ManifestProgram | undefined,
): Promise<HostEncryption | undefined> {
  if (apiServer === undefined) {
    return undefined;
  }
  const named = apiServer.settings.get('encryption-provider-config');
  if (named === undefined) {
    return { path: undefined, keys: [] };
  }
  const path = apiServer.hostPath(named);
  const file = await host.readYaml(path);
  if (file.kind !== 'yaml') {
    return undefined;
  }
  const providers = itemsOf(findYamlValue(file.value, 'resources')).flatMap((resource) =>
    itemsOf(findYamlValue(resource, 'providers')),
  );
  return { path, keys: providers.flatMap(listKeys) };
}

/** `aescbc: {keys: [{name: key1}]}`, or `kms: {apiVersion: v2, name: plugin}`. */
function listKeys(provider: YamlValue): HostEncryption['keys'] {
  return [...(provider instanceof Map ? provider : [])].flatMap(([name, settings]) => {
    if (name === 'kms') {
      const version = textOf(findYamlValue(settings, 'apiVersion')) ?? 'v1';
      const plugin = textOf(findYamlValue(settings, 'name'));
      return plugin === undefined ? [] : [{ provider: `kms ${version}`, name: plugin }];
    }
    return itemsOf(findYamlValue(settings, 'keys')).flatMap((key) => {
      const keyName = textOf(findYamlValue(key, 'name'));
      return keyName === undefined ? [] : [{ provider: name, name: keyName }];
    });
  });
}
