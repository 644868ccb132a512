import { parseVariables, splitWords, type Variables } from '../shell-words.js';

/** The settings of a `.service` unit that decide how its program runs. */
export interface ServiceUnit {
  /** The command line without its prefix characters; undefined when the unit runs nothing. */
  readonly execStart: string | undefined;
  /** All command lines of a start, in their order. */
  readonly commands: readonly string[];
  /** `Environment=` */
  readonly environment: Variables;
  /** `EnvironmentFile=`, without the `-` that allows it to be missing. */
  readonly environmentFiles: readonly string[];
  /** The environment files that must exist. */
  readonly requiredFiles: readonly string[];
  readonly user: string | undefined;
  /** `Group=` and `SupplementaryGroups=` */
  readonly groups: readonly string[];
  /** True when the owner of files is set before the program starts, or does not matter to it. */
  readonly canOverrideModes: boolean;
  /** `WorkingDirectory=`, which is the root directory by default. `~` is the user's home. */
  readonly workingDirectory: string;
}

/**
 * Parses a unit and its drop-ins, in that order. An empty value resets a list.
 * Source: systemd.syntax(7), systemd.service(5), systemd.exec(5).
 */
export function parseServiceUnit(unitName: string, texts: readonly string[], hostname?: string): ServiceUnit {
  const expand = (text: string): string => replaceSpecifiers(text, unitName, hostname);
  const settings = texts.flatMap(parseServiceSettings);
  const listCommands = (key: string) =>
    collectValues(settings, key).map((line) => expand(line.replace(/^[-@:+!]+/u, '')));
  const assignments = collectValues(settings, 'Environment').flatMap((value) => splitWords(value, new Map()));
  return {
    execStart: listCommands('ExecStart')[0],
    commands: ['ExecStartPre', 'ExecStart', 'ExecStartPost'].flatMap(listCommands),
    environment: parseVariables(assignments.map(expand)),
    environmentFiles: collectValues(settings, 'EnvironmentFile').map((path) =>
      expand(path.replace(/^-/u, '')),
    ),
    requiredFiles: collectValues(settings, 'EnvironmentFile')
      .filter((path) => !path.startsWith('-'))
      .map(expand),
    groups: ['Group', 'SupplementaryGroups'].flatMap((key) =>
      collectValues(settings, key).flatMap((value) => expand(value).split(/\s+/u)),
    ),
    canOverrideModes: Object.entries(modeOverrides).some(([key, pattern]) =>
      collectValues(settings, key).some((value) => pattern.test(value)),
    ),
    user: collectValues(settings, 'User').map(expand).at(-1),
    workingDirectory: expand(collectValues(settings, 'WorkingDirectory').at(-1) ?? '/').replace(/^-/u, ''),
  };
}

const modeOverrides: Readonly<Record<string, RegExp>> = {
  StateDirectory: /./u,
  DynamicUser: /^(?:1|yes|true|on)$/iu,
  AmbientCapabilities: /CAP_DAC_/iu,
  ExecStartPre: /\b(?:chown|chmod|install|setfacl)\b/u,
  ExecStart: /^[-@:]*[+!]/u,
};

type UnitSetting = readonly [key: string, value: string];

export function parseServiceSettings(text: string): readonly UnitSetting[] {
  const settings: UnitSetting[] = [];
  let section = '';
  for (const trimmed of joinLines(text)) {
    const [, key, value] = /^([A-Za-z]+)\s*=\s*(.*)$/u.exec(trimmed) ?? [];
    if (trimmed.startsWith('[')) {
      section = trimmed;
    } else if (section === '[Service]' && key !== undefined && value !== undefined) {
      settings.push([key, value]);
    }
  }
  return settings;
}

/** Joins continued lines. A comment between them is dropped. */
function joinLines(text: string): readonly string[] {
  const lines = text.split(/\r?\n/u).filter((line) => !/^\s*[#;]/u.test(line));
  return lines
    .join('\n')
    .replaceAll(/\\\n/gu, ' ')
    .split('\n')
    .map((line) => line.trim());
}

export function collectValues(settings: readonly UnitSetting[], key: string): readonly string[] {
  const values = settings.filter(([name]) => name === key).map(([, value]) => value);
  return values.slice(values.lastIndexOf('') + 1);
}

/** Replaces the specifiers for the names of the unit and the host, and for the state directory. Others stay. */
export function replaceSpecifiers(text: string, unitName: string, hostname: string | undefined): string {
  const name = unitName.replace(/\.service$/u, '');
  const [prefix, instance] = name.split('@');
  const values: Readonly<Record<string, string | undefined>> = {
    '%%': '%',
    '%n': unitName,
    '%N': name,
    '%p': prefix,
    '%i': instance,
    // systemd escapes a slash as a dash. Other escapes are not undone, so the specifier stays.
    '%I': instance?.includes('\\') ? undefined : instance?.replaceAll('-', '/'),
    '%H': hostname,
    '%l': hostname?.split('.')[0],
    '%S': '/var/lib',
  };
  return text.replaceAll(/%./gu, (specifier) => values[specifier] ?? specifier);
}
