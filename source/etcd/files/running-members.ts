/** Finds the members that run on this host, also in containers and without any configuration file. */

import { constants, readFileSync } from 'node:fs';
import { lstat, readdir, readFile, readlink, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { locateWal } from '../../../node-core/shared/wal-location.js';
import { filterAsync } from '../../base/collections.js';

/** The directories that hold a member's database and its WAL, as this process sees them. */
export interface MemberDirectories {
  readonly database: string | undefined;
  readonly wal: string;
}

export const locateMemberFiles = (data: string, wal = locateWal(data)) => ({
  database: join(data, 'member', 'snap'),
  wal,
});

/** k3s has etcd built in. */
const serverPattern = /etcd|k3s/u;
const databasePattern = /\/db$|\/member\/backend\/[^/]+$/u;
/** Descriptors are reused, so the WAL's descriptors may be anywhere among the connections of a busy server. */
const descriptorsMax = 20_000;
const descriptorsAtOnce = 64;

interface RunningMembers {
  readonly members: readonly MemberDirectories[];
  /** False if a member is left out because its disk hangs: a read of its files would never end. */
  readonly isComplete: boolean;
}

/** @param proc the mount point of the host's `/proc` */
export async function findRunningMembers(proc: string): Promise<RunningMembers> {
  const pids = (await readdir(proc).catch(() => [])).filter((name) => /^\d+$/u.test(name));
  const found = await Promise.all(pids.map((pid) => inspectProcess(join(proc, pid)).catch(() => undefined)));
  const running = found.filter((member) => member !== undefined);
  const { isDiskHung } = await import('../../host/disk-probe.js');
  const members = await filterAsync(
    running,
    async ({ database, wal }) => !(await isDiskHung(database ?? wal, wal)),
  );
  return { members, isComplete: members.length === running.length };
}

async function inspectProcess(directory: string): Promise<MemberDirectories | undefined> {
  // Unlike `cmdline`, these two do not wait for a process whose memory is locked.
  const program = await readlink(join(directory, 'exe')).then(basename, () => undefined);
  // A master has hundreds of processes, and `readFile` takes five trips to the thread pool for each.
  const name = readFileSync(join(directory, 'comm'), 'utf8');
  if (program === undefined) {
    return name === 'etcd\n' ? readFlags(directory) : undefined;
  }
  return serverPattern.test(`${name} ${program}`) || program === basename(process.execPath)
    ? readOpenFiles(directory)
    : undefined;
}

/** Only root sees the open files of another user's process, but everybody sees its arguments. */
async function readFlags(processDirectory: string): Promise<MemberDirectories | undefined> {
  const line = await readFile(join(processDirectory, 'cmdline'), 'utf8');
  const [data, wal] = [/-data-dir[=\0](\/[^\0]*)/u, /-wal-dir[=\0](\/[^\0]*)/u].map(
    (flag) => flag.exec(line)?.[1],
  );
  return data === undefined ? undefined : locateMemberFiles(data, wal);
}

async function readOpenFiles(processDirectory: string): Promise<MemberDirectories | undefined> {
  const found: { database?: string; wal?: string } = {};
  for await (const { link, path } of listOpenFiles(join(processDirectory, 'fd'))) {
    const isWal = findSegments([basename(path)]).length > 0;
    if ((isWal || databasePattern.test(path)) && (await isOpenForWriting(link))) {
      const throughProcess = join(processDirectory, 'root', dirname(path));
      found[isWal ? 'wal' : 'database'] ??= await preferOwnPath(dirname(path), throughProcess);
    }
    if (found.database !== undefined && found.wal !== undefined) {
      break;
    }
  }
  return found.wal === undefined ? undefined : { database: found.database, wal: found.wal };
}

/** Reads the links in batches, because each trip to the thread pool waits for a turn of a busy event loop. */
async function* listOpenFiles(directory: string): AsyncGenerator<{ link: string; path: string }, void> {
  const links = (await readdir(directory)).slice(0, descriptorsMax).map((name) => join(directory, name));
  const read = async (link: string) => ({ link, path: await readlink(link).catch(() => '') });
  while (links.length > 0) {
    yield* await Promise.all(links.splice(0, descriptorsAtOnce).map(read));
  }
}

const isOpenForWriting = (link: string): Promise<boolean> =>
  lstat(link).then(
    ({ mode }) => (mode & constants.S_IWUSR) !== 0,
    () => false,
  );

/** A path through the process ends with it, and says less to the operator. */
async function preferOwnPath(own: string, throughProcess: string): Promise<string> {
  const [one, other] = await Promise.all(
    [own, throughProcess].map((path) => stat(path).catch(() => undefined)),
  );
  return other === undefined || (one?.dev === other.dev && one.ino === other.ino) ? own : throughProcess;
}
