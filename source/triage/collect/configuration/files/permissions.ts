/** Finds files that etcd's user may not use. It decides as the kernel does, by their owner and mode. */

import type { Stats } from 'node:fs';
import { posix } from 'node:path';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { locateWal } from '../../../../../node-core/shared/wal-location.js';
import { readEnvironment } from '../../../../base/current-run.js';
import { listAncestors } from '../../../../base/files/real-path.js';
import { readAccounts, readGroups } from '../../../../etcd/connect/discovery/accounts.js';
import { isKeptData } from '../../../../etcd/files/kept-data.js';
import { listNames, statFile } from '../../../../host/host-files.js';
import { readOutput } from '../../../../host/programs.js';
import { isWithin, resolveLinks } from '../../../../host/resolve-links.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { hostCause, type Member, type Results, resolvePaths } from '../member.js';

interface EtcdUser {
  /** As the unit or manifest names it. */
  readonly name: string;
  readonly uid: number;
  /** `unknown` for a container, whose image has the groups. Only what no group would allow counts as denied then. */
  readonly gids: readonly number[] | 'unknown';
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
  const { user: name, container } = etcd;
  if (name === undefined && container?.uid && container.state !== 'running') {
    return { name: String(container.uid), uid: container.uid, gids: 'unknown' };
  }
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
  if (member.etcd.installation.kind === 'container') {
    return [];
  }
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
  if (user.gids === 'unknown') {
    return hasBits(3) || hasBits(0);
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

async function nameOwner({ host }: Member, { uid }: Stats): Promise<string> {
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

export async function checkOwner(member: Member): Promise<Results> {
  const { dataDirectory, walDirectory } = member.etcd;
  const user = await findEtcdUser(member);
  if (typeof user !== 'object' || dataDirectory === undefined) {
    return typeof user === 'string' ? [user] : [];
  }
  const denials: Denial[] = [];
  for (const [path, needed] of await listNeededAccess(member, dataDirectory)) {
    // This user may not see what is below a directory that is denied.
    const denial = await findDenial(member, user, path, needed).catch((error: unknown) =>
      denials.length > 0 ? undefined : Promise.reject(error),
    );
    denials.push(...(denial === undefined ? [] : [denial]));
  }
  const roots = await resolvePaths(member, [dataDirectory, walDirectory]);
  const isInside = ({ path }: Denial) => roots.some((root) => isWithin(path, root));
  const [inside, above] = [denials.filter(isInside), denials.find((denial) => !isInside(denial))];
  const [first] = inside;
  return [
    first && (await reportData(member, user, first, inside, roots)),
    await (above ? reportParent(member, user, above) : checkCreation(member, user, dataDirectory)),
  ];
}

/** etcd writes a test file into each directory, and opens the database and the WAL for writing. */
async function listNeededAccess(
  { host, walDirectory }: Member,
  data: string,
): Promise<readonly (readonly [string, number])[]> {
  const wal = locateWal(data, walDirectory);
  const segments = await listNames(host, wal, /\.wal$/u);
  return [
    ...[data, `${data}/member`, `${data}/member/snap`, wal].map(
      (path) => [path, read | write | enter] as const,
    ),
    [`${data}/member/snap/db`, read | write],
    ...segments.map(
      (name, index) => [`${wal}/${name}`, index === segments.length - 1 ? read | write : read] as const,
    ),
  ];
}

async function reportData(
  member: Member,
  user: EtcdUser,
  first: Denial,
  denials: readonly Denial[],
  roots: readonly string[],
): Promise<StartCause> {
  const isForeign = ({ stats }: Denial) => stats.uid !== user.uid;
  const lacksMode = ({ stats }: Denial) => (stats.mode & 0o700) < (stats.isDirectory() ? 0o700 : 0o600);
  // A denied directory hides the denials below it, such as in a WAL directory within the data directory.
  const affected = roots.filter((root) =>
    denials.some(({ path }) => isWithin(path, root) || isWithin(root, path)),
  );
  const own = (await Promise.all(affected.map((root) => listOwnTrees(member, root, roots)))).flat();
  const trees = [...new Set(own)].filter(
    (tree) => !own.some((other) => other !== tree && isWithin(tree, other)),
  );
  const hidden = trees
    .flatMap((path) => listAncestors(path).slice(1).toReversed())
    .filter((parent) => denials.some(({ path }) => isWithin(parent, path)));
  const separatePaths = [...new Set([...denials.map(({ path }) => path), ...hidden])].filter(
    (path) => !trees.some((tree) => isWithin(path, tree)),
  );
  const what = roots.includes(first.path) ? 'its data directory' : first.path;
  return hostCause('wrong-owner', {
    title: isForeign(first)
      ? `${what} belongs to ${await nameOwner(member, first.stats)}, and etcd runs as ${user.name}`
      : `the mode of ${what} keeps etcd out`,
    evidence: [await describeDenial(member, first), describeUser(member, user)],
    details: {
      kind: 'denied-data',
      user: user.name,
      trees,
      separatePaths,
      hasWrongOwner: denials.some(isForeign),
      hasWrongMode: denials.some(lacksMode),
      hasWal: member.hasWal === true,
    },
  });
}

/** Returns the paths to change recursively: the directory, or only etcd's entries if it also has other files. */
async function listOwnTrees(
  member: Member,
  directory: string,
  roots: readonly string[],
): Promise<readonly string[]> {
  const paths = (await listNames(member.host, directory)).map((name) => posix.join(directory, name));
  if (paths.length === 0) {
    const exists = (await statOnHost(member, directory).catch(() => true)) !== undefined;
    return exists && directory.includes('etcd') ? [directory] : [];
  }
  const isUsed = (path: string) => /\/(?:member|fixtures|[\da-f-]+\.(?:wal|tmp))$/u.test(path);
  const isOwn = (path: string) =>
    isUsed(path) ||
    roots.includes(path) ||
    isKeptData(path) ||
    /(?:\/lost\+found|\.(?:wal|tmp|broken))$/u.test(path);
  return paths.every(isOwn) ? [directory] : paths.filter(isUsed);
}

async function reportParent(member: Member, user: EtcdUser, denial: Denial): Promise<StartCause> {
  return hostCause('wrong-owner', {
    title: `${user.name} may not enter ${denial.path}`,
    evidence: [
      `${await describeDenial(member, denial)}, and the data is below it`,
      describeUser(member, user),
    ],
    details: { kind: 'denied-parent', user: user.name },
  });
}

/** etcd creates a data directory that is missing. In a pod the kubelet does. */
async function checkCreation(member: Member, user: EtcdUser, data: string): Promise<StartCause | undefined> {
  let existing = data;
  while (existing !== '/' && (await statOnHost(member, existing).catch(() => true)) === undefined) {
    existing = posix.dirname(existing);
  }
  const isCreated = existing !== data && member.view.hasAllFiles && member.launch?.mounts === undefined;
  const denial = isCreated ? await findDenial(member, user, existing, write | enter) : undefined;
  return denial === undefined
    ? undefined
    : hostCause('wrong-owner', {
        title: `${user.name} may not create the data directory`,
        evidence: [
          `${data} does not exist, and ${await describeDenial(member, denial)}`,
          describeUser(member, user),
        ],
        details: { kind: 'denied-creation', user: user.name, path: data },
      });
}
