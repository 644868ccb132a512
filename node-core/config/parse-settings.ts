import { parseGoFlags } from '../shared/go-flags.js';
import { ConfigError } from './errors.js';
import type { Settings } from './setting.js';
import { flagKind, SettingCollector } from './setting-collector.js';

const variablePrefix = 'ETCD_';

/** Reads the command line and `ETCD_*` variables. @throws ConfigError */
export function parseSettings(
  argv: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Settings {
  const collector = new SettingCollector();
  const unknownVariables = parseVariables(environment, collector);
  parseArguments(argv, collector);
  return { ...collector.finish(), origin: 'command-line', unknownVariables };
}

/** Returns the path of the configuration file, if a flag or variable sets one. */
export function configFilePath(settings: Settings): string | undefined {
  return settings.given.get('config-file')?.text || undefined;
}

/**
 * Flags that cannot be set by a variable. Images and packages set `ETCD_VERSION` to their version, which must
 * not mean `--version`. Nobody should allow a takeover by accident.
 */
const typedOnly: ReadonlySet<string> = new Set(['version', 'help', 'take-over']);

function parseVariables(
  environment: Readonly<Record<string, string | undefined>>,
  collector: SettingCollector,
): string[] {
  const unknown: string[] = [];
  for (const [variable, text] of Object.entries(environment)) {
    if (!variable.startsWith(variablePrefix) || text === undefined || text === '') {
      continue;
    }
    const name = variable.slice(variablePrefix.length).toLowerCase().replaceAll('_', '-');
    if (flagKind(name) === undefined || typedOnly.has(name)) {
      if (!collector.noteRemoved(name, variable)) {
        unknown.push(variable);
      }
    } else {
      collector.set(name, { source: variable, text });
    }
  }
  return unknown;
}

function parseArguments(argv: readonly string[], collector: SettingCollector): void {
  const expand = (written: string) => (written === 'h' ? 'help' : written);
  const { flags, rest } = parseGoFlags(argv, (name) => flagKind(expand(name)) !== 'boolean');
  for (const { word, name: written, value } of flags) {
    const name = expand(written);
    const source = `--${name}`;
    if (flagKind(name) === undefined) {
      collector.refuseRemoved(name, source);
      throw new ConfigError(`${word.split('=')[0]} is not a flag of etcd: see --help`);
    }
    if (value === undefined) {
      throw new ConfigError(`${source} needs a value`);
    }
    collector.set(name, { source, text: value });
  }
  if (rest.length > 0) {
    throw new ConfigError(`"${rest[0]}" is not a flag: etcdscope node takes flags only, see --help`);
  }
}
