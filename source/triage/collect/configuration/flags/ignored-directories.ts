/** Finds a data or WAL directory that the settings name in a way that etcd does not get. The member then looks empty. */

import { posix } from 'node:path';
import { findNearestWord } from '../../../../base/text/nearest-word.js';
import { includesFile } from '../../../../host/resolve-links.js';
import { describeSetting, findKeptComment, variableName } from '../../../../host/setting-sources.js';
import { settingsFromArguments } from '../../../../host/settings.js';
import { parseEnvironmentFile } from '../../../../host/systemd/environment-file.js';
import { textOf } from '../../../../host/yaml/yaml-value.js';
import type { DirectoryMistake } from '../../../evidence/configuration/details.js';
import type { Facts } from '../../../evidence/facts.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { hasName, type Member } from '../member.js';
import { configurationCause } from '../result.js';
import { describeKey, readIgnoredKeys } from './ignored-keys.js';

const flags = ['data-dir', 'wal-dir'] as const;
type Flag = (typeof flags)[number];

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
 * Both directories make one cause, because etcd must not start after only one correction.
 * @param needsData true if a mistake counts only when it hides data
 */
export async function checkIgnoredDirectories(
  member: Member,
  needsData = member.isServing,
): Promise<StartCause | undefined> {
  const found = await Promise.all((member.isLiteral ? flags : []).map((flag) => findFault(member, flag)));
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
      ? [...listComments(member, flag), ...listVariables(member, flag)]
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

/** Lists variables that are misspelt, or that have `export`, which systemd does not accept. */
function listVariables({ sources, launch }: Member, flag: Flag): readonly Mistake[] {
  const real = variableName(flag);
  const isOverridden = launch === undefined || settingsFromArguments(launch.args).has(flag);
  const assignments = (isOverridden ? [] : sources.lines).flatMap((line) =>
    [...parseEnvironmentFile(line.text, 'shell')].map(([name, meant]) => ({ line, name, meant })),
  );
  const similar = assignments.filter(
    ({ name }) =>
      Math.abs(name.length - real.length) <= 2 && findNearestWord(name, flags.map(variableName)) === real,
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
