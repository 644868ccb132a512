import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { listAncestors } from '../../base/files/real-path.js';
import { type HostFiles, machineHostFiles } from '../connect/discovery/host-files.js';
import { findRunningMembers, locateMemberFiles, type MemberDirectories } from './running-members.js';

export interface HostMember extends MemberDirectories {
  /** False if no process was seen. The member may still run, for example outside this container. */
  readonly isRunning: boolean;
}

/**
 * Finds the members that a write to a path could harm: those that run on this host, the one that the host's files
 * configure, and one whose data directory contains the path. No connection flag or context has a say in this.
 */
export async function findHostMembers(...realPaths: readonly string[]): Promise<readonly HostMember[]> {
  const host = machineHostFiles(process.env['ETCDSCOPE_ROOT'] || '/');
  const procs = new Set(['/proc', await host.actualPath('/proc')]);
  const [configured, ...running] = await Promise.all([
    unlessHanging(findConfigured(host)),
    ...[...procs].map((proc) => unlessHanging(findRunningMembers(proc))),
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
  const responding = search.then(async (members) => {
    await Promise.allSettled(members.map(({ wal }) => readdir(wal)));
    return members;
  });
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
