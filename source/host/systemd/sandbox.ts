/** Works out how a service sees the file system. Source: systemd.exec(5), "Sandboxing". */

import type { HostFiles } from '../host-files.js';
import { isWithin, resolveLinks } from '../resolve-links.js';
import { splitWords } from '../shell-words.js';
import { collectValues, parseServiceSettings, replaceSpecifiers } from './service-unit.js';

/**
 * The earlier kind wins if a path has two rules. `bound`: systemd creates or mounts it for the service. `replaced`:
 * an empty directory hides it.
 */
const kinds = ['inaccessible', 'bound', 'replaced', 'read-only', 'writable'] as const;
type Kind = (typeof kinds)[number];

export interface PathRule {
  readonly key: string;
  /** The value of the setting, or one word of a list. */
  readonly word: string;
  /** Without symbolic links. */
  readonly path: string;
  readonly kind: Kind;
  /** True if systemd starts nothing while the path is missing. */
  readonly mustExist?: boolean;
}

type ReadWords = (key: string) => readonly string[];

export const pathLists: Readonly<Record<string, Kind>> = {
  ReadWritePaths: 'writable',
  ReadOnlyPaths: 'read-only',
  InaccessiblePaths: 'inaccessible',
};

/**
 * @param texts the unit and its drop-ins, in order
 * @returns undefined if the service has another root directory, or a path has an unknown specifier
 */
export async function readSandbox(
  host: HostFiles,
  unitName: string,
  texts: readonly string[],
): Promise<readonly PathRule[] | undefined> {
  const settings = texts
    .flatMap(parseServiceSettings)
    // Before systemd 231, the lists were named ReadWriteDirectories and so on.
    .map(([key, value]) => [key.replace(/Directories$/u, 'Paths'), value] as const);
  const read: ReadWords = (key) =>
    collectValues(settings, key).flatMap((value) =>
      splitWords(replaceSpecifiers(value, unitName, undefined), new Map()),
    );
  if (isPrivileged(read('ExecStart')[0] ?? '')) {
    return [];
  }
  const rules = [...listProtections(read), ...listPaths(read), ...listMounts(read)];
  if (
    [...read('RootDirectory'), ...read('RootImage')].length > 0 ||
    rules.some(({ path }) => path.includes('%'))
  ) {
    return undefined;
  }
  const valid = rules.filter(({ path }) => path.startsWith('/'));
  return Promise.all(valid.map(async (rule) => ({ ...rule, path: await resolveLinks(host, rule.path) })));
}

/** A command with `+` runs outside the sandbox. */
const isPrivileged = (command: string): boolean => /^[-@:]*\+/u.test(command);

const isOn = (word = ''): boolean => /^(?:1|y|yes|t|true|on)$/iu.test(word);

const homes = ['/home', '/root', '/run/user'];
const system = ['/usr', '/boot', '/efi'];
const temporary = ['/tmp', '/var/tmp'];

const protections: Readonly<Record<string, Partial<Record<Kind, readonly string[]>>>> = {
  'ProtectSystem=yes': { 'read-only': system },
  'ProtectSystem=full': { 'read-only': [...system, '/etc'] },
  'ProtectSystem=strict': { 'read-only': ['/'], writable: ['/dev', '/proc', '/sys', ...homes] },
  'ProtectHome=yes': { inaccessible: homes },
  'ProtectHome=read-only': { 'read-only': homes },
  'ProtectHome=tmpfs': { replaced: homes },
  'PrivateTmp=yes': { replaced: temporary },
  'PrivateTmp=disconnected': { replaced: temporary },
  'DynamicUser=yes': {
    'read-only': ['/', ...homes],
    writable: ['/dev', '/proc', '/sys'],
    replaced: temporary,
  },
};

function listProtections(read: ReadWords): readonly PathRule[] {
  return ['ProtectSystem', 'ProtectHome', 'PrivateTmp', 'DynamicUser'].flatMap((key) => {
    const word = read(key).at(-1) ?? '';
    const paths = protections[`${key}=${isOn(word) ? 'yes' : word}`];
    return kinds.flatMap((kind) => (paths?.[kind] ?? []).map((path) => ({ key, word, path, kind })));
  });
}

function listPaths(read: ReadWords): readonly PathRule[] {
  const mayBeCreated = read('ExecStartPre').some(isPrivileged) || isOn(read('PermissionsStartOnly').at(-1));
  return Object.entries(pathLists).flatMap(([key, kind]) =>
    read(key).map((word) => ({
      key,
      word,
      kind,
      path: word.replace(/^-?\+?/u, ''),
      mustExist: !word.startsWith('-') && !mayBeCreated,
    })),
  );
}

const ownDirectories = {
  StateDirectory: '/var/lib',
  RuntimeDirectory: '/run',
  CacheDirectory: '/var/cache',
  LogsDirectory: '/var/log',
  ConfigurationDirectory: '/etc',
};

function listMounts(read: ReadWords): readonly PathRule[] {
  const list = (key: string, kind: Kind, findPath: (fields: readonly string[]) => string | undefined) =>
    read(key).map((word) => ({ key, word, kind, path: findPath(word.replace(/^-/u, '').split(':')) ?? '' }));
  return [
    ...Object.entries(ownDirectories).flatMap(([key, parent]) =>
      list(key, 'bound', ([name]) => `${parent}/${name}`),
    ),
    ...list('BindPaths', 'bound', ([source, target]) => target ?? source),
    ...list('BindReadOnlyPaths', 'read-only', ([source, target]) => target ?? source),
    ...list('TemporaryFileSystem', 'replaced', ([path]) => path),
  ];
}

/**
 * Finds the rule that keeps the service from using a path. The innermost rule decides. But nothing opens a path below
 * an inaccessible directory, and only a mount shows a path below a replaced directory.
 * @param path without symbolic links
 */
export function findDenyingRule(
  rules: readonly PathRule[],
  path: string,
  isWritten: boolean,
): PathRule | undefined {
  const holding = rules
    .filter((rule) => isWithin(path, rule.path))
    .sort(
      (one, other) =>
        other.path.length - one.path.length || kinds.indexOf(one.kind) - kinds.indexOf(other.kind),
    );
  const mount = holding.find(
    ({ kind, key }) => kind === 'bound' || kind === 'replaced' || key === 'BindReadOnlyPaths',
  );
  return (
    holding.find(({ kind }) => kind === 'inaccessible') ??
    (mount?.kind === 'replaced' ? mount : undefined) ??
    (isWritten && holding[0]?.kind === 'read-only' ? holding[0] : undefined)
  );
}
