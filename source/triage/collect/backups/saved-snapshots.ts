/**
 * Remembers the snapshots that this user has saved outside of `--dir`. They belong to no backup job, so their age
 * neither raises a warning nor ends one.
 */

import { realpath, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import type { Environment } from '../../../etcd/connect/flags.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import { compareClusters } from '../../../etcd/identity/compare-clusters.js';
import { inspectFile, type ListedSnapshot, withFileSource } from '../../../etcd/snapshots/listed-file.js';
import { readSnapshotFacts } from '../../../etcd/snapshots/snapshot-facts.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { withFile } from '../../../host/read-file.js';
import { createOwnerCheck, type Owner } from './backup-directories.js';
import { type SavedSnapshot, StoreMemory } from './stores/store-memory.js';

/** For each cluster. The older snapshots serve if the newest is removed or damaged. */
const rememberedMax = 10;
const endingBytes = 32;

/** Never rejects: the snapshot is saved, whether or not the home directory can be written. */
export async function rememberSnapshot(
  environment: Environment,
  clusterId: bigint,
  file: string,
): Promise<void> {
  try {
    const memory = new StoreMemory(environment);
    const path = await realpath(file);
    const saved = { path, savedAtMs: (await stat(path)).mtimeMs, ending: await readEnding(path) };
    const earlier = (await memory.readOwnSnapshots(clusterId)).filter((each) => each.path !== path);
    await memory.saveOwnSnapshots(clusterId, saved, earlier.slice(0, rememberedMax - 1));
  } catch {
    // Only the memory of the file is lost.
  }
}

/** A snapshot ends with its SHA-256, and an encrypted snapshot with a tag, so no other file has this ending. */
const readEnding = (path: string): Promise<string> =>
  withFileSource(path, async ({ size, read }) => {
    const end = await read(Math.max(0, size - endingBytes), endingBytes);
    return `${size}:${Buffer.from(end).toString('hex')}`;
  });

export interface SnapshotSearch {
  readonly owner: Owner;
  /** The peer URLs of this host's member. They identify the cluster if its id is unknown. */
  readonly peerUrls: readonly string[];
  readonly countMax?: number | undefined;
}

/** Lists the cluster's snapshots that are still as they were saved, newest first. Never rejects. */
export async function listSavedSnapshots(
  environment: Environment,
  { owner, peerUrls, countMax = Infinity }: SnapshotSearch,
): Promise<readonly ListedSnapshot[]> {
  const isOwn = createOwnerCheck(owner);
  const found: ListedSnapshot[] = [];
  // In sequence, because each file system that hangs blocks one of Node's few threads.
  for (const { clusterId, ...saved } of await listCandidates(new StoreMemory(environment), owner)) {
    const file = found.length < countMax ? await inspectUnchanged(saved).catch(() => undefined) : undefined;
    if (file?.kind !== 'snapshot' && file?.kind !== 'encrypted') {
      continue;
    }
    const isOfCluster =
      owner.cluster.clusterId === undefined
        ? await hasPeerUrl(file.path, peerUrls)
        : await isOwn({ ...file, clusterId });
    found.push(...(isOfCluster ? [{ ...file, savedAtMs: saved.savedAtMs }] : []));
  }
  return found;
}

/** Returns the snapshots of the cluster and of the clusters that it was rescued from, newest first. */
async function listCandidates(memory: StoreMemory, { cluster, rescues }: Owner) {
  const isRelated = (clusterId: bigint): boolean =>
    cluster.clusterId === undefined ||
    cluster.clusterId === clusterId ||
    compareClusters({ clusterId }, cluster, rescues).rescuedRevision !== undefined;
  const lists = (await memory.listSnapshotClusters())
    .filter(isRelated)
    .map(async (clusterId) =>
      (await memory.readOwnSnapshots(clusterId)).map((saved) => ({ ...saved, clusterId })),
    );
  return (await Promise.all(lists)).flat().toSorted((a, b) => b.savedAtMs - a.savedAtMs);
}

async function inspectUnchanged({ path, savedAtMs, ending }: SavedSnapshot) {
  const isUnchanged =
    (await stat(path)).mtimeMs === savedAtMs && (ending === undefined || ending === (await readEnding(path)));
  return isUnchanged ? inspectFile(path, basename(path)) : undefined;
}

/** Loopback URLs do not count, because many clusters have them. */
async function hasPeerUrl(path: string, peerUrls: readonly string[]): Promise<boolean> {
  const facts = await withFile(path, (database) => readSnapshotFacts({ database })).catch(() => undefined);
  return sharesUrl(facts?.peerUrls.filter((url) => !isLoopbackUrl(url)) ?? [], peerUrls);
}
