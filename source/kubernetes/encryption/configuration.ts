/** Parses an EncryptionConfiguration, and refuses what an API server refuses. No message quotes a secret. */

import { parseGoDuration } from '../../../node-core/shared/duration.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { parseYaml, YamlError } from '../../host/yaml/read-yaml.js';
import { findYamlValue, itemsOf, textOf, type YamlValue } from '../../host/yaml/yaml-value.js';
import type { ConfiguredKey } from './keyring.js';
import { listCoveringNames, normalizeResource } from './resource-names.js';

export interface LocalKey {
  readonly provider: 'aescbc' | 'aesgcm' | 'secretbox';
  readonly name: string;
  readonly secret: Buffer;
}

export interface KmsProvider {
  readonly provider: 'kms v1' | 'kms v2';
  readonly name: string;
  /** As the API server sees it. An abstract socket begins with `@`. */
  readonly socket: string;
  readonly timeoutMs: number;
}

export type ProviderKey = ConfiguredKey &
  (LocalKey | KmsProvider | { readonly provider: 'identity'; readonly name: '' });

export interface ConfigurationEntry {
  readonly resources: readonly string[];
  readonly keys: readonly ProviderKey[];
}

/** `message` is a clause that says what is wrong, and where in the file. */
export class ConfigurationError extends ExpectedError {
  override readonly name = 'ConfigurationError';
}

function refuse(problem: string): never {
  throw new ConfigurationError(problem);
}

/** @throws ConfigurationError */
export function parseConfiguration(text: string): readonly ConfigurationEntry[] {
  const document = parseDocument(text);
  const kind = findYamlValue(document, 'kind');
  if (kind !== 'EncryptionConfiguration' && kind !== 'EncryptionConfig') {
    refuse('its kind is not EncryptionConfiguration');
  }
  const entries = readList(document, 'resources', '').map(([entry, path]) => ({
    resources: readList(entry, 'resources', `${path}.`).map(
      ([name, at]) => textOf(name) ?? refuse(`${at} is not a name`),
    ),
    keys: readList(entry, 'providers', `${path}.`).flatMap(([provider, at]) => readProvider(provider, at)),
  }));
  checkResources(entries);
  return entries;
}

function parseDocument(text: string): YamlValue {
  try {
    return parseYaml(text);
  } catch (error) {
    if (error instanceof YamlError) {
      // The rest of the message may quote the file.
      refuse(`it is not valid YAML or JSON in line ${error.line}`);
    }
    throw error;
  }
}

/** Returns the items of a list that must not be empty, each with its path. */
function readList(parent: YamlValue, name: string, path: string): readonly (readonly [YamlValue, string])[] {
  const items = itemsOf(findYamlValue(parent, name));
  return items.length === 0
    ? refuse(`${path}${name} is missing or empty`)
    : items.map((item, index) => [item, `${path}${name}[${index}]`]);
}

const readText = (parent: YamlValue, name: string, path: string): string =>
  textOf(findYamlValue(parent, name)) ?? refuse(`${path}.${name} is missing`);

const providerNames = ['aescbc', 'aesgcm', 'secretbox', 'kms', 'identity'] as const;

function readProvider(item: YamlValue, path: string): readonly ProviderKey[] {
  const [provider, other] = providerNames.filter((name) => findYamlValue(item, name) instanceof Map);
  if (provider === undefined || other !== undefined) {
    refuse(`${path} must be exactly one of aescbc, aesgcm, secretbox, kms and identity: {}`);
  }
  const settings = findYamlValue(item, provider) ?? null;
  if (provider === 'identity') {
    return [{ provider, name: '' }];
  }
  if (provider === 'kms') {
    return [readKms(settings, `${path}.kms`)];
  }
  return readList(settings, 'keys', `${path}.${provider}.`).map(([key, at]) => ({
    provider,
    name: readText(key, 'name', at),
    secret: readSecret(readText(key, 'secret', at), provider, `${at}.secret`),
  }));
}

function readSecret(text: string, provider: LocalKey['provider'], path: string): Buffer {
  // Go's decoder skips line ends, and needs the padding.
  const base64 = text.replaceAll(/[\r\n]/gu, '');
  if (base64.length % 4 !== 0 || !/^[A-Za-z\d+/]*={0,2}$/u.test(base64)) {
    refuse(`${path} is not base64`);
  }
  const secret = Buffer.from(base64, 'base64');
  const [lengths, wanted] = provider === 'secretbox' ? [[32], '32'] : [[16, 24, 32], '16, 24 or 32'];
  return lengths.includes(secret.length)
    ? secret
    : refuse(`${path} has ${secret.length} bytes, but ${provider} needs ${wanted}`);
}

function readKms(settings: YamlValue, path: string): KmsProvider {
  const version = textOf(findYamlValue(settings, 'apiVersion')) ?? 'v1';
  if (version !== 'v1' && version !== 'v2') {
    refuse(`${path}.apiVersion is neither v1 nor v2`);
  }
  const name = readText(settings, 'name', path);
  if (version === 'v2' && name.includes(':')) {
    refuse(`${path}.name has a colon, which KMS v2 forbids`);
  }
  const socket =
    /^unix:(?:\/\/[^/]*)?(\/[^\0]+)$/u.exec(readText(settings, 'endpoint', path))?.[1] ??
    refuse(`${path}.endpoint is not of the form unix:///PATH`);
  const timeoutMs =
    Math.max(0, parseGoDuration(textOf(findYamlValue(settings, 'timeout')) ?? '3s') ?? 0) ||
    refuse(`${path}.timeout is not a positive duration, such as 3s`);
  return { provider: `kms ${version}`, name, socket: socket.replace(/^\/@/u, '@'), timeoutMs };
}

function checkResources(entries: readonly ConfigurationEntry[]): void {
  const earlier = new Set<string>();
  for (const [index, { resources }] of entries.entries()) {
    const names = resources.map(normalizeResource);
    const listed = new Set(names);
    for (const [at, name] of names.entries()) {
      const path = `resources[${index}].resources[${at}]`;
      if (resources[at] === '*' || /[A-Z]|^[^*].*\.\*$|\.(events\.k8s\.io|extensions)$/u.test(name)) {
        refuse(`${path} is not a resource that can be encrypted`);
      }
      const isCovered = (other: string) =>
        other.startsWith('*.') && (earlier.has(other) || (other !== name && listed.has(other)));
      if (listCoveringNames(name).some(isCovered)) {
        refuse(`${path} is already covered by a wildcard`);
      }
      earlier.add(name);
    }
  }
}
