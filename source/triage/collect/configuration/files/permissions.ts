/** Decides what etcd's user may do with a file, as the kernel does by its owner and mode. */

import type { Stats } from 'node:fs';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { readEnvironment } from '../../../../base/current-run.js';
import { listAncestors } from '../../../../base/files/real-path.js';
import { readAccounts, readGroups } from '../../../../etcd/connect/discovery/accounts.js';
import { statFile } from '../../../../host/host-files.js';
import { readOutput } from '../../../../host/programs.js';
import { isWithin, resolveLinks } from '../../../../host/resolve-links.js';
import type { Member } from '../member.js';
import { resolvePaths } from './volumes.js';

export interface EtcdUser {
  /** As the unit or manifest names it. */
  readonly name: string;
  readonly uid: number;
  readonly gids: readonly number[];
}

/** The bits of a file mode. `enter` is the execute bit of a directory. */
export const [read, write, enter] = [4, 2, 1];

/** A file that etcd's user may not use. */
export interface Denial {
  readonly path: string;
  readonly stats: Stats;
  /** True for a directory on the way to the file that was asked for. */
  readonly isParent: boolean;
}

/** @returns undefined when modes do not limit etcd, and a text when its user is not known */
export async function findEtcdUser(member: Member): Promise<EtcdUser | string | undefined> {
  const { host, etcd, launch, isManaged } = member;
  const { user: name } = etcd;
  if (name === undefined || name === 'root' || name === '0' || isManaged) {
    return undefined;
  }
  if (launch?.canOverrideModes) {
    return `owners of files: ${launch.files[0]} sets or overrides them at each start`;
  }
  // A container has the accounts of its image.
  const isPod = launch?.mounts !== undefined;
  const account = (isPod ? [] : await readAccounts(host)).find(
    (each) => each.name === name || String(each.uid) === name,
  );
  const uid = account?.uid ?? Number(name);
  if (Number.isNaN(uid)) {
    return `owners of files: /etc/passwd has no user ${name}, as which etcd runs`;
  }
  const groups = isPod ? [] : await readGroups(host);
  const given = (launch?.groups ?? []).map(
    (group) => groups.find((each) => each.name === group)?.gid ?? Number(group),
  );
  const joined = groups
    .filter(({ members }) => members.includes(account?.name ?? name))
    .map(({ gid }) => gid);
  return uid === 0
    ? undefined
    : { name, uid, gids: [...given, ...joined, ...(account ? [account.gid] : [])] };
}

/** Undefined when the file does not exist. Rejects when this process may not see it. */
export function statOnHost({ host }: Member, path: string): Promise<Stats | undefined> {
  return statFile(host, path).catch((error: unknown) =>
    ['ENOENT', 'ENOTDIR'].includes(errorCode(error) ?? '') ? undefined : Promise.reject(error),
  );
}

/** Checks the parents from the top, then the file. A file that does not exist denies nothing. */
export async function findDenial(
  member: Member,
  user: EtcdUser,
  path: string,
  needed: number,
): Promise<Denial | undefined> {
  const resolved = await resolveLinks(member.host, path);
  for (const each of [...(await listParents(member, resolved)), resolved]) {
    const stats = await statOnHost(member, each);
    const isParent = each !== resolved;
    if (stats !== undefined && !(await isAllowed(member, user, each, stats, isParent ? enter : needed))) {
      return { path: each, stats, isParent };
    }
  }
  return undefined;
}

/** The runtime mounts a volume as root, so the directories above it do not matter. */
async function listParents(member: Member, path: string): Promise<readonly string[]> {
  const parents = listAncestors(path).slice(1, -1).toReversed();
  const volumes = member.launch?.mounts?.flatMap(({ outside }) => outside ?? []);
  const tops = volumes && (await resolvePaths(member, volumes));
  return parents.filter((parent) => tops?.some((top) => isWithin(parent, top)) ?? true);
}

async function isAllowed(
  { host }: Member,
  user: EtcdUser,
  path: string,
  stats: Stats,
  needed: number,
): Promise<boolean> {
  const hasBits = (shift: number): boolean => ((stats.mode >> shift) & needed) === needed;
  if (stats.uid === user.uid) {
    return hasBits(6);
  }
  if (user.gids.includes(stats.gid)) {
    return hasBits(3);
  }
  // With an ACL, the group's bits are the most that any entry grants.
  return hasBits(0) || (hasBits(3) && (await hasAcl(await host.actualPath(path))));
}

/** Node cannot read extended attributes. `ls` marks a file that has an ACL with a plus. */
const hasAcl = async (path: string): Promise<boolean> =>
  (await readOutput(['ls', '-ldnL', '--', path], readEnvironment(), 2_000))?.[10] === '+';

export async function nameOwner({ host }: Member, { uid }: Stats): Promise<string> {
  return (await readAccounts(host)).find((account) => account.uid === uid)?.name ?? `user ${uid}`;
}

export async function describeDenial(member: Member, { path, stats }: Denial): Promise<string> {
  return `${path} belongs to ${await nameOwner(member, stats)}, with mode ${(stats.mode & 0o777).toString(8).padStart(3, '0')}`;
}

/** `etcd runs as nobody (FILE:LINE)` */
export function describeUser({ sources }: Member, { name }: EtcdUser): string {
  const line = sources.lines.findLast(({ text }) => /^\s*User\s*=|\brunAsUser\b/u.test(text));
  return `etcd runs as ${name}${line === undefined ? '' : ` (${line.path}:${line.number})`}`;
}
