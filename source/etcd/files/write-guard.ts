import { existsSync, type Stats, statfsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { freemem, tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { readEnvironment } from '../../base/current-run.js';
import { measureFreeSpace } from '../../base/files/free-space.js';
import { identify, listAncestors, resolveLinks } from '../../base/files/real-path.js';
import { safeText } from '../../base/text/safe-text.js';
import { type HostFiles, hungDiskCode, openHost } from '../../host/host-files.js';
import { type DiskUse, findShortage } from './reserve.js';
import { findRunningMembers, locateMemberFiles, type MemberDirectories } from './running-members.js';

/** A file could not be written. `message` is a sentence, and `reason` the clause in it that says why. */
export class WriteError extends ExpectedError {
  override readonly name = 'WriteError';
  readonly reason: string;
  readonly advice: string;

  constructor(subject: string, reason: string, advice: string) {
    super(safeText(`${subject} cannot be written: ${reason}; ${advice}`));
    this.reason = reason;
    this.advice = advice;
  }
}

/** Both methods measure the disk again, because etcd and other programs also write to it. They throw WriteError. */
export interface WriteGuard {
  /** Refuses a file whose size is known before any of it is written. */
  requireRoom(bytes: number): void;
  /** Refuses a write that would take from etcd's reserve. `fileBytes` is the size of the file after it. */
  requireGrowth(bytes: number, fileBytes: number): void;
}

export interface GuardOptions {
  /** Names the file in messages, in place of its path. */
  readonly subject?: string;
  /** The operator's alternative to freeing space. */
  readonly advice?: string;
  /** True if the writer opens the path, and so writes to the target of a symbolic link. */
  readonly followsLink?: boolean;
  /**
   * Set for the data of a member. A stopped member needs no reserve against its own repair. `in-place` also allows a
   * path among the member's files, for a caller that has made sure that the member is stopped.
   */
  readonly memberData?: 'new' | 'in-place';
  /** This host, if the caller has opened it already. Its configuration is then not read a second time. */
  readonly host?: HostFiles | undefined;
}

/** @param path a file or a directory, which need not exist @throws WriteError if it belongs to a member */
export async function guardPath(path: string, options: GuardOptions = {}): Promise<WriteGuard> {
  const { subject = path, advice = 'name a file on another disk', memberData } = options;
  const target = await resolveLinks(path);
  // A new file replaces a symbolic link at the end of its path, so both ends of the link count.
  const entry = join(await resolveLinks(dirname(path)), basename(path));
  const members = await findHostMembers(options.host ?? openHost(readEnvironment()), [target, entry]);
  for (const each of memberData === 'in-place' ? [] : new Set([target, entry])) {
    if (await isMemberFile(each, members)) {
      throw new WriteError(
        subject,
        'it is among the files of an etcd member',
        "choose a place outside etcd's directories",
      );
    }
  }
  const isDirectory = (await stat(target).catch(() => undefined))?.isDirectory() === true;
  const disk = await findExisting(isDirectory || options.followsLink ? target : dirname(entry));
  const others = memberData === undefined ? members : await dropRepaired(members, target);
  const etcd = await findDiskUse(disk.stats.dev, others);
  const check = (bytes: number, fileBytes: number): void => {
    const space = measureFreeSpace(statfsSync(disk.path), freemem());
    const shortage = findShortage(space, { bytes, fileBytes, isRoot: process.geteuid?.() === 0 }, etcd);
    if (shortage !== undefined) {
      throw new WriteError(subject, shortage, `free some space there, or ${advice}`);
    }
  };
  return {
    requireRoom: (bytes) => check(bytes, bytes),
    requireGrowth: etcd === undefined ? () => undefined : check,
  };
}

/** @param subject names the file in messages, such as `a copy of x.db` */
export const describeTemporary = (subject: string) => ({
  subject: `${subject} in ${tmpdir()}`,
  advice: 'set TMPDIR to a directory with more room',
});

export const guardTemporary = (subject: string): Promise<WriteGuard> =>
  guardPath(tmpdir(), describeTemporary(subject));

/** Runs the checks for a plan. @returns the refusal as a sentence, or undefined */
export async function checkFileWrite(
  path: string,
  bytes: number,
  options?: GuardOptions,
): Promise<string | undefined> {
  try {
    (await guardPath(path, options)).requireRoom(bytes);
    return undefined;
  } catch (error) {
    if (error instanceof WriteError) {
      return error.message;
    }
    throw error;
  }
}

/** Leaves out a stopped member if the path is its data or WAL directory, or lies inside either. */
async function dropRepaired(members: readonly HostMember[], path: string): Promise<readonly HostMember[]> {
  const others: HostMember[] = [];
  for (const member of members) {
    const { database, wal, isRunning } = member;
    const own = database === undefined ? [wal] : [wal, database, dirname(dirname(database))];
    const resolved = await Promise.all(own.map((each) => resolveLinks(each)));
    if (isRunning || !listAncestors(path).some((directory) => resolved.includes(directory))) {
      others.push(member);
    }
  }
  return others;
}

async function findDiskUse(device: number, members: readonly HostMember[]): Promise<DiskUse | undefined> {
  const uses: DiskUse[] = [];
  for (const { database, wal } of members) {
    for (const directory of [wal, database ?? wal]) {
      const { dev, uid } = (await findExisting(directory)).stats;
      uses.push(...(dev === device ? [{ holdsWal: directory === wal, isRoot: uid === 0 }] : []));
    }
  }
  return uses.length === 0
    ? undefined
    : { holdsWal: uses.some((use) => use.holdsWal), isRoot: uses.every((use) => use.isRoot) };
}

/** Finds the nearest directory on the way to the root that exists and that this user can see. */
const findExisting = (path: string): Promise<{ readonly path: string; readonly stats: Stats }> =>
  stat(path).then(
    (stats) => ({ path, stats }),
    (error: unknown) => (dirname(path) === path ? Promise.reject(error) : findExisting(dirname(path))),
  );

/** Returns true for a path in a member's `member/` or WAL directory. Other files in a data directory do no harm. */
async function isMemberFile(realPath: string, members: readonly MemberDirectories[]): Promise<boolean> {
  const directories = (await Promise.all(members.map(listOwnDirectories))).flat();
  const owned = new Set(await Promise.all(directories.map(identify)));
  const above = await Promise.all(listAncestors(realPath).map(identify));
  return above.some((id) => id !== undefined && owned.has(id)) || looksLikeMemberFile(realPath);
}

async function listOwnDirectories({ database, wal }: MemberDirectories): Promise<readonly string[]> {
  // An empty --wal-dir is waiting for a restore.
  const hasWal = findSegments(await readdir(wal).catch(() => [])).length > 0;
  const own = [database, hasWal ? wal : undefined].filter((path) => path !== undefined);
  return [...own, ...own.map((path) => dirname(path)).filter((path) => basename(path) === 'member')];
}

/** Recognizes the files of a member that is neither configured nor seen running. */
async function looksLikeMemberFile(path: string): Promise<boolean> {
  const names = await readdir(dirname(path)).catch((): string[] => []);
  const segments = findSegments(names);
  return (
    (path.endsWith('/snap/db') && names.includes('db')) ||
    segments.some(({ file }) => file === basename(path)) ||
    (segments.length > 0 && names.every((name) => /\.(?:wal|tmp|broken)$|^lost\+found$/u.test(name)))
  );
}

interface HostMember extends MemberDirectories {
  /** False if no process was seen. The member may still run, for example outside this container. */
  readonly isRunning: boolean;
}

/**
 * Finds the members that a write to a path could harm: members that run on this host, the member that the
 * host's files configure, and any member whose data directory contains the path. Connection flags and
 * contexts have no effect on this.
 */
async function findHostMembers(
  host: HostFiles,
  realPaths: readonly string[],
): Promise<readonly HostMember[]> {
  const procs = new Set(['/proc', await host.actualPath('/proc')]);
  const [configured, ...running] = await Promise.all([
    unlessHanging(findConfigured(host)),
    ...[...procs].map((proc) => unlessHanging(findRunningMembers(proc).then(({ members }) => members))),
  ]);
  const enclosing = [...new Set(realPaths.flatMap(listAncestors))]
    .map((directory) => locateMemberFiles(directory))
    .filter(({ database, wal }) => existsSync(database) || existsSync(wal));
  return [
    ...running.flat().map((member) => ({ ...member, isRunning: true })),
    ...[...configured, ...enclosing].map((member) => ({ ...member, isRunning: false })),
  ];
}

const hangingMs = 20_000;

/** A member whose disk hangs must not stop a report or a snapshot on another disk. A write to that disk hangs by itself. */
function unlessHanging(search: Promise<readonly MemberDirectories[]>): Promise<readonly MemberDirectories[]> {
  const responding = search.catch((error) =>
    errorCode(error) === hungDiskCode ? [] : Promise.reject(error),
  );
  return Promise.race([responding, setTimeout(hangingMs, [], { ref: false })]);
}

async function findConfigured(host: HostFiles): Promise<readonly MemberDirectories[]> {
  // Most readers of a snapshot write no file, and should not load the discovery.
  const { findMember } = await import('../connect/discovery/discover.js');
  const { dataDirectory, walDirectory } = (await findMember(host)) ?? {};
  if (dataDirectory === undefined || !(await host.exists(dataDirectory))) {
    return [];
  }
  const { database, wal } = locateMemberFiles(dataDirectory, walDirectory);
  return [{ database: await host.actualPath(database), wal: await host.actualPath(wal) }];
}
