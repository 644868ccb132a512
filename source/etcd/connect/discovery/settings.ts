import { ConnectionError } from '../connection-error.js';
import { type NamedFile, readNamedText } from '../pem-files.js';
import type { HostFiles } from './host-files.js';
import type { HostPath } from './host-path.js';
import type { Variables } from './shell-words.js';
import { findYamlValue, textOf, type YamlValue } from './yaml/yaml-value.js';

/** The settings of a server: values by the names of flags, without dashes. */
export type Settings = ReadonlyMap<string, string>;

/** Reads `--name=value`, `--name value`, and `--name` alone for `true`, without knowing which flags take a value. */
export function listFlags(args: readonly string[]): (readonly [name: string, value: string])[] {
  return args.flatMap((argument, index) => {
    const [, name, value] = /^--?([a-z][a-z0-9-]*)(?:=(.*))?$/su.exec(argument) ?? [];
    const next = args[index + 1] ?? '-';
    return name === undefined ? [] : [[name, value ?? (next.startsWith('-') ? 'true' : next)] as const];
  });
}

/** The last value of a flag counts. */
export const settingsFromArguments = (args: readonly string[]): Settings => new Map(listFlags(args));

/** Reads etcd's variables as flags: `ETCD_CERT_FILE` is `--cert-file`. */
export function settingsFromVariables(variables: Variables): Settings {
  const settings = new Map<string, string>();
  for (const [name, value] of variables) {
    if (/^ETCD_[A-Z]/u.test(name) && value !== '') {
      settings.set(name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'), value);
    }
  }
  return settings;
}

/**
 * The sections of etcd's configuration file. The prefix and the name of a field make the name of the flag.
 */
const sections = { 'client-transport-security': '', 'peer-transport-security': 'peer-' };

/** Reads etcd's configuration file (`--config-file`). */
export function settingsFromConfiguration(document: YamlValue): Settings {
  const settings = new Map(flattenScalars(document, ''));
  for (const [section, prefix] of Object.entries(sections)) {
    for (const [name, value] of flattenScalars(findYamlValue(document, section), prefix)) {
      settings.set(name, value);
    }
  }
  return settings;
}

/** Lists the text fields of a mapping, by the names of flags. */
export function flattenScalars(
  value: YamlValue | undefined,
  prefix: string,
): readonly (readonly [string, string])[] {
  const entries = value instanceof Map ? [...value] : [];
  return entries.flatMap(([name, inner]) => {
    const text = textOf(inner);
    return text === undefined ? [] : [[`${prefix}${name}`, text] as const];
  });
}

/**
 * Reads a YAML file of the host. Returns null without parsing when the text does not contain `word`.
 * @throws ConnectionError
 */
export async function readYamlFile(host: HostFiles, file: NamedFile, word = ''): Promise<YamlValue> {
  const text = await readNamedText(file, 'file', host.read);
  if (!text.includes(word)) {
    return null;
  }
  // The parser is loaded only on hosts with such a file.
  const { parseYaml: readYaml, YamlError } = await import('./yaml/read-yaml.js');
  try {
    return readYaml(text);
  } catch (error) {
    if (error instanceof YamlError) {
      throw new ConnectionError(
        `file ${file.value} (${file.source}) cannot be parsed, ${error.message}: give --endpoints and the certificates instead.`,
      );
    }
    throw error;
  }
}

/** Returns the settings in the configuration file if there is one, because etcd then ignores all other settings. */
export async function withConfigurationFile(
  settings: Settings,
  host: HostFiles,
  source: string,
  hostPath: HostPath,
): Promise<Settings> {
  const path = settings.get('config-file');
  return path === undefined
    ? settings
    : settingsFromConfiguration(await readYamlFile(host, { value: hostPath(path), source }));
}
