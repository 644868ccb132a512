/** Finds data that etcd's user may not use. */

import { posix } from 'node:path';
import { locateWal } from '../../../../../node-core/shared/wal-location.js';
import { listAncestors } from '../../../../base/files/real-path.js';
import { isKeptData } from '../../../../etcd/files/kept-data.js';
import { listNames } from '../../../../host/host-files.js';
import { isWithin } from '../../../../host/resolve-links.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import type { Member } from '../member.js';
import { hostCause, type Results } from '../result.js';
import {
  type Denial,
  describeDenial,
  describeUser,
  type EtcdUser,
  enter,
  findDenial,
  findEtcdUser,
  nameOwner,
  read,
  statOnHost,
  write,
} from './permissions.js';
import { resolvePaths } from './volumes.js';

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
        details: { kind: 'denied-creation', user: user.name },
      });
}
