/** Finds settings that etcd ignores: keys of its configuration file, and mistakes in naming its directories. */

import { posix } from 'node:path';
import { findNearestWord } from '../../../../base/text/nearest-word.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { type IgnoredKey, listIgnoredKeys } from '../../../../etcd/distributions/ignored-keys.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { isLoopbackUrl } from '../../../../host/network/address-syntax.js';
import { includesFile } from '../../../../host/resolve-links.js';
import {
  describeSetting,
  findKeptComment,
  locateKey,
  variableName,
} from '../../../../host/setting-sources.js';
import { settingsFromArguments } from '../../../../host/settings.js';
import { parseEnvironmentFile } from '../../../../host/systemd/environment-file.js';
import { readUnitActivity } from '../../../../host/units.js';
import { loadYamlFile } from '../../../../host/yaml/yaml-file.js';
import { textOf } from '../../../../host/yaml/yaml-value.js';
import type { DirectoryMistake, KeyName } from '../../../evidence/configuration/details.js';
import { isProtection } from '../../../evidence/configuration/ignored-keys.js';
import { type Facts, listFacts } from '../../../evidence/facts.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { configurationCause, hasName, hasPeers, type Member } from '../member.js';

async function readIgnoredKeys({
  host,
  sources,
  isManaged,
  readVersion,
}: Member): Promise<readonly IgnoredKey[]> {
  return sources.configFile === undefined || isManaged
    ? []
    : listIgnoredKeys((await loadYamlFile(host, sources.configFile)).document, readVersion);
}

/** The value is left out, because it may be a secret. */
const describeKey = ({ sources }: Member, { key, section }: KeyName): string =>
  `${key} in ${locateKey(sources, key, section)}`;

/** Returns a remark for each key, or a cause if the key keeps others from reaching a member that runs. */
export async function checkIgnoredKeys(member: Member): Promise<readonly StartCause[]> {
  // Protections come first, because a title names only the first keys.
  const keys = (await readIgnoredKeys(member)).toSorted(
    (one, other) => Number(isProtection(other)) - Number(isProtection(one)),
  );
  const reports = keys.map(async ({ value: _, ...ignored }) => {
    const { key, nearest } = ignored;
    const unsetFlag = nearest && !member.settings.has(nearest.flag) ? nearest.flag : undefined;
    const harm = await describeUnreachableUrl(member, unsetFlag);
    return configurationCause('ignored-key', {
      title: `etcd ignores the key ${key}`,
      evidence: listFacts(describeKey(member, ignored), harm),
      details: {
        kind: 'ignored-key',
        key: ignored,
        isDuplicate: nearest !== undefined && unsetFlag === undefined,
        movesData: movesData(member, unsetFlag),
      },
      ...(harm === undefined && { remark: { unsetFlag, key: safeText(key) } }),
    });
  });
  return Promise.all(reports);
}

/** The default data directory is named after the member. */
const movesData = ({ settings }: Member, flag: string | undefined): boolean =>
  flag === 'data-dir' || flag === 'wal-dir' || (flag === 'name' && !settings.has('data-dir'));

const advertisingFlags = new Map([
  ['listen-client-urls', 'advertise-client-urls'],
  ['listen-peer-urls', 'initial-advertise-peer-urls'],
]);

async function isRunning({ isServing, host, etcd }: Member): Promise<boolean> {
  const { etcdUnit } = supervisorOf(etcd);
  return isServing ?? (etcdUnit !== undefined && (await readUnitActivity(host, etcdUnit))?.isActive === true);
}

async function describeUnreachableUrl(member: Member, unsetFlag = ''): Promise<string | undefined> {
  const flag = advertisingFlags.get(unsetFlag) ?? '';
  const isRemote = member.settings
    .get(flag)
    ?.split(',')
    .some((url) => !isLoopbackUrl(url));
  return isRemote &&
    (await isRunning(member)) &&
    (unsetFlag === 'listen-client-urls' || (await hasPeers(member)))
    ? `without ${unsetFlag}, etcd listens only on localhost, but ${describeSetting(member.sources, flag)} has another address`
    : undefined;
}

const directoryFlags = ['data-dir', 'wal-dir'] as const;
type Flag = (typeof directoryFlags)[number];

interface Mistake {
  /** The directory that was meant, as etcd would see it. */
  readonly meant: string;
  readonly title: string;
  readonly place: string;
  readonly details: DirectoryMistake;
  /** True if only data in that directory shows that the setting is about the flag. */
  readonly isGuess?: boolean;
}

interface Fault extends Mistake {
  readonly evidence: Facts;
  readonly dataIn: 'meant' | 'both' | 'neither';
}

/**
 * Finds a data or WAL directory that the settings name in a way that etcd does not get. The member then looks empty.
 * Both directories make one cause, because etcd must not start after only one correction.
 * @param needsData true if a mistake counts only when it hides data
 */
export async function checkIgnoredDirectories(
  member: Member,
  needsData = member.isServing,
): Promise<StartCause | undefined> {
  const found = await Promise.all(
    (member.isLiteral ? directoryFlags : []).map((flag) => findFault(member, flag)),
  );
  const faults = found
    .filter((fault) => fault !== undefined)
    .filter(({ dataIn }) => !needsData || dataIn !== 'neither');
  const [first] = faults;
  return (
    first &&
    configurationCause('ignored-directory', {
      title: first.title,
      evidence: faults.flatMap(({ evidence }) => evidence),
      details: {
        kind: 'ignored-directories',
        mistakes: faults.map(({ details }) => details),
        meant: first.meant,
        hasDataInBoth: faults.some(({ dataIn }) => dataIn === 'both'),
      },
      ...(faults.every(({ dataIn }) => dataIn === 'meant') && { leadsToData: true }),
    })
  );
}

async function findFault(member: Member, flag: Flag): Promise<Fault | undefined> {
  const mistakes =
    member.sources.configFile === undefined
      ? [...listComments(member, flag), ...listMarked(member, flag), ...listVariables(member, flag)]
      : await listKeys(member, flag);
  const faults = await Promise.all(mistakes.map((mistake) => compareDirectories(member, flag, mistake)));
  return faults.find((fault) => fault !== undefined);
}

/** Undefined if the member has always lived with the mistake, so that its data is where etcd looks. */
async function compareDirectories(member: Member, flag: Flag, mistake: Mistake): Promise<Fault | undefined> {
  const { host, etcd, view } = member;
  const meant = member.hostPath(mistake.meant);
  const used = flag === 'data-dir' ? etcd.dataDirectory : member.walDirectory;
  if (used === undefined || !meant.startsWith('/') || (await includesFile(host, [meant], used))) {
    return undefined;
  }
  const [isInMeant, isInUsed] = await Promise.all([meant, used].map((path) => hasData(member, flag, path)));
  const report = (dataIn: Fault['dataIn'], detail: string): Fault => ({
    ...mistake,
    dataIn,
    evidence: [mistake.place, `etcd uses "${used}" as its ${flag} in place of ${meant}${detail}`],
  });
  // A start that fails leaves an empty database behind, but no WAL.
  if (isInMeant) {
    return isInUsed === false || member.hasWal === false
      ? report('meant', `, which has ${flag === 'data-dir' ? 'a database' : 'a WAL'}`)
      : report('both', ', and both have data');
  }
  const isEmpty = isInUsed === false && (view.hasAllFiles || (await host.exists(meant)));
  return isEmpty && !mistake.isGuess ? report('neither', '') : undefined;
}

const hasData = ({ host }: Member, flag: Flag, directory: string): Promise<boolean | undefined> =>
  flag === 'data-dir'
    ? hasName(host, posix.join(directory, 'member/snap'), /^db$/u)
    : hasName(host, directory, /\.wal$/u);

async function listKeys(member: Member, flag: Flag): Promise<readonly Mistake[]> {
  const keys = member.settings.has(flag) ? [] : await readIgnoredKeys(member);
  return keys.flatMap(({ value, ...ignored }) => {
    const { key, nearest = { key: flag, flag } } = ignored;
    const text = textOf(value);
    // The default data directory is named after the member.
    const isName = flag === 'data-dir' && nearest.flag === 'name' && !member.settings.has('name');
    return text === undefined ||
      !(isName || nearest.flag === flag) ||
      !(ignored.nearest || text.includes('/'))
      ? []
      : {
          meant: isName ? `${text}.etcd` : text,
          title: `etcd ignores the key ${key}`,
          place: describeKey(member, ignored),
          details: { kind: 'key', key: { ...ignored, nearest } },
          isGuess: isName || ignored.nearest === undefined,
        };
  });
}

function listComments({ settings, sources }: Member, flag: Flag): readonly Mistake[] {
  const value = settings.get(flag) ?? '';
  const comment = findKeptComment(sources, value);
  return comment === undefined
    ? []
    : [
        {
          meant: value.slice(0, -comment.length).trimEnd(),
          title: `systemd makes a comment part of its ${flag}`,
          place: describeSetting(sources, flag),
          details: { kind: 'comment', comment },
        },
      ];
}

/** systemd takes the byte-order mark of an environment file as a part of the first name, and ignores that line. */
function listMarked({ settings, sources }: Member, flag: Flag): readonly Mistake[] {
  const name = variableName(flag);
  const marked = settings.has(flag) ? [] : sources.lines.filter(({ text }) => text.startsWith('\uFEFF'));
  return marked.flatMap(({ path, number, text }) => {
    const meant = parseEnvironmentFile(text.slice(1), 'systemd').get(name);
    return meant === undefined
      ? []
      : {
          meant,
          title: `a byte-order mark hides the variable ${name}`,
          place: `${name} in ${path}:${number}`,
          details: { kind: 'byte-order-mark', path },
        };
  });
}

/** Lists variables that are misspelt, or that have `export`, which systemd does not accept. */
function listVariables({ sources, launch }: Member, flag: Flag): readonly Mistake[] {
  const real = variableName(flag);
  const isOverridden = launch === undefined || settingsFromArguments(launch.args).has(flag);
  const assignments = (isOverridden ? [] : sources.lines).flatMap((line) =>
    [...parseEnvironmentFile(line.text, 'shell')].map(([name, meant]) => ({ line, name, meant })),
  );
  const similar = assignments.filter(
    ({ name }) =>
      Math.abs(name.length - real.length) <= 2 &&
      findNearestWord(name, directoryFlags.map(variableName)) === real,
  );
  // Beside a correct line, a similar variable is meant for another program.
  return similar.some(({ name, line }) => name === real && !/^\s*export\s/u.test(line.text))
    ? []
    : similar.map(({ line, name, meant }) => ({
        meant,
        title: name === real ? `systemd ignores "export ${name}"` : `etcd ignores the variable ${name}`,
        place: `${name} in ${line.path}:${line.number}`,
        details: { kind: 'variable', real },
      }));
}
