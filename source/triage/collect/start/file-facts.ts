/** Checks log lines against the files of this host's member. */

import { stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { locateWal } from '../../../../node-core/shared/wal-location.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { collectFailedReads } from '../../../host/failed-reads.js';
import { readFileTimes } from '../../../host/file-times.js';
import type { HostFiles } from '../../../host/host-files.js';
import { observeOrDefault } from '../../../host/observe.js';
import { variableName } from '../../../host/setting-sources.js';
import { parseCommandLine } from '../../evidence/configuration/command-line.js';
import { isOfCertificate, type StartCause } from '../../evidence/start/cause.js';
import type { FactChecks, FileFact, Objection, Witness } from '../../evidence/start/witness.js';
import { checkRole } from '../configuration/certificates/check-certificates.js';
import { type Member, readMember } from '../configuration/member.js';
import { clockSlackMs, describeFileChange, findNamedPath } from './changed-files.js';

interface FileFacts {
  readonly checks: FactChecks<FileFact, StartCause>;
  readonly hasValidPeerCertificate: boolean;
}

/** Reads only the facts that the logged causes need. Never rejects. */
export async function readFileFacts(
  host: HostFiles,
  etcd: HostEtcd,
  logged: readonly StartCause[],
  nowMs: number,
): Promise<FileFacts> {
  const needs = (fact: FileFact): boolean => logged.some(({ witness }) => witness?.requires.includes(fact));
  const gap = { probe: 'the comparison of the log with the settings', hides: 'member' } as const;
  const observe = <T>(reading: Promise<T>) => observeOrDefault(gap, reading, undefined);
  // The checks of the configuration report why the settings cannot be read.
  const member =
    logged.length === 0 ? undefined : await observe(readMember(host, etcd, nowMs).catch(() => undefined));
  const [edits = [], dataChangesMs, isValid, fileChanges] = await Promise.all([
    member && needs('same-settings') ? observe(listEdits(member)) : [],
    needs('same-data') ? listDataChanges(host, etcd) : [],
    member && logged.some(isOfCertificate) && observe(hasValidPeerCertificate(member)),
    member && needs('same-files')
      ? observe(Promise.all(logged.map((cause) => describeFileChange(member, cause))))
      : [],
  ]);
  const follows = ({ atMs = Infinity }: Witness, changedAtMs: number) => changedAtMs > atMs + clockSlackMs;
  const outdate = (reason: string): Objection => ({ reason: safeText(reason), isOutdated: true });
  return {
    hasValidPeerCertificate: isValid === true,
    checks: {
      'same-settings': (witness) => {
        const edit = edits.find(({ atMs }) => follows(witness, atMs));
        if (etcd.needsReload) {
          return outdate('that run had the old settings of its unit');
        }
        return edit && outdate(`${edit.path} has changed since`);
      },
      'flag-is-set': ({ line, atMs = Infinity }) => {
        const objection = member && checkNamedFlag(member, line);
        // In a crash loop, the correction follows the last failure at once. The missing flag confirms their order.
        const edit = objection && edits.find((each) => each.atMs > atMs);
        return edit === undefined ? objection : outdate(`${edit.path} has changed since`);
      },
      'same-data': (witness) =>
        dataChangesMs.some((atMs) => follows(witness, atMs))
          ? outdate('its data has changed since')
          : undefined,
      'same-files': (_, claim) => {
        const change = fileChanges?.[logged.indexOf(claim)];
        return change === undefined ? undefined : outdate(change);
      },
      'path-is-data': ({ line }) => member && checkNamedPath(member, line),
    },
  };
}

/** A distribution rewrites the files at each start, and a time in the future says nothing. */
async function listEdits({ host, sources, launch, isManaged, nowMs }: Member) {
  const edits = await Promise.all(
    (isManaged ? [] : [...sources.paths, launch?.program ?? []].flat()).map(async (path) => ({
      path,
      atMs: (await readFileTimes(host, path))?.editedAtMs ?? 0,
    })),
  );
  return edits.filter(({ atMs }) => atMs <= nowMs);
}

/** Lists the times at which the files of the data were last replaced or changed, as by a rescue. */
async function listDataChanges(
  host: HostFiles,
  { dataDirectory, walDirectory }: HostEtcd,
): Promise<readonly number[]> {
  if (dataDirectory === undefined) {
    return [];
  }
  const member = join(dataDirectory, 'member');
  const readChangeTimes = async (directory: string): Promise<readonly number[]> => {
    const actual = await host.actualPath(directory);
    const paths = [actual, ...(await host.list(directory)).map((name) => join(actual, name))];
    return Promise.all(paths.map(async (path) => (await stat(path)).ctimeMs));
  };
  const directories = [member, join(member, 'snap'), locateWal(dataDirectory, walDirectory)];
  const times = await Promise.all(
    directories.map((each) =>
      observeOrDefault({ probe: `reading ${each}`, hides: 'member' }, readChangeTimes(each), []),
    ),
  );
  return times.flat();
}

async function hasValidPeerCertificate(member: Member): Promise<boolean> {
  if (!member.isLiteral || !member.settings.get('peer-cert-file')) {
    return false;
  }
  const { value, failed } = await collectFailedReads(() => checkRole(member, 'peer'));
  return failed.length === 0 && value.every((result) => result === undefined);
}

/** Only a command line that is known completely can lack a flag. */
function checkNamedFlag({ launch }: Member, line: string): Objection | undefined {
  const flag = /(?:not defined:|needs an argument:| for flag) -([\w-]+)/u.exec(line)?.[1];
  const variable = /is shadowed.*\b(ETCD_\w+)|\b(ETCD_\w+)" is shadowed/u.exec(line)?.slice(1).find(Boolean);
  const named = flag === undefined ? variable : variableName(flag);
  if (named === undefined || launch?.isLiteral !== true) {
    return undefined;
  }
  return parseCommandLine(launch.args).flags.some(({ name }) => variableName(name) === named)
    ? undefined
    : { reason: 'the files that start etcd do not set that flag' };
}

/** The operating system has the same errors for every file, such as the file of `--log-outputs`. */
function checkNamedPath({ settings, isLiteral }: Member, line: string): Objection | undefined {
  if (line.includes('open sink "')) {
    return { reason: 'that is a file of --log-outputs, and not its data directory' };
  }
  const path = findNamedPath(line);
  const directories = ['data-dir', 'wal-dir'].flatMap((flag) => settings.get(flag) || []);
  if (path === undefined || !isLiteral || !settings.get('data-dir')) {
    return undefined;
  }
  // etcd also creates the parents of its directories, and a sibling of its wal-dir.
  const isRelated = (directory: string): boolean =>
    !directory.startsWith('/') || path.startsWith(resolve(directory)) || resolve(directory).startsWith(path);
  return directories.some(isRelated) ? undefined : { reason: `${path} is not in its data directory` };
}
