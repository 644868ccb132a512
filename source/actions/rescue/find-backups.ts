import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findMember } from '../../etcd/connect/discovery/discover.js';
import { listSnapshots } from '../../etcd/snapshots/list-snapshots.js';
import { findOwnDirectory } from '../../triage/host/backups.js';
import { waitAtMost } from '../../triage/host/wait-at-most.js';
import { RescueError } from './errors.js';
import type { LocalMember } from './local-member.js';
import { recallCluster } from './remember-cluster.js';
import { openHost, type RescuePorts } from './situation.js';

export interface FoundBackups {
  /** Absolute paths, newest first. */
  readonly paths: readonly string[];
  /** Sentences about directories that could not be read. Safe text. */
  readonly problems: readonly string[];
}

interface StoredId {
  readonly clusterId: bigint | undefined;
}

/** The log reaches back hours or days, so older backups of a directory cannot serve as its base. */
const perDirectoryMax = 20;
const listingMs = 10_000;

/**
 * Finds the backups that may serve as a base for the member's log: those that the operator names, those that this
 * user has saved of the cluster, and those of the distribution.
 * @param named a snapshot or a directory
 * @throws RescueError if `named` cannot be read
 */
export async function findBackups(
  {
    etcd,
    peerUrls,
    stored,
  }: Pick<LocalMember, 'etcd' | 'peerUrls'> & { readonly stored: StoredId | undefined },
  named: string | undefined,
  ports: Pick<RescuePorts, 'environment' | 'signal'>,
): Promise<FoundBackups> {
  const given = named === undefined ? undefined : await findNamed(resolve(named));
  const host = openHost(ports);
  const own = await findOwnDirectory(host, etcd).catch(() => undefined);
  const directories = [
    given?.isDirectory === true ? given.path : undefined,
    (await recallCluster(peerUrls, ports))?.backups,
    own === undefined ? undefined : await host.actualPath(own),
  ];
  const files: { readonly path: string; readonly savedAtMs: number }[] = [];
  const problems: string[] = [];
  for (const directory of new Set(directories.filter((each) => each !== undefined))) {
    const listing = listSnapshots(directory, ports.signal).catch(explainError);
    const listed = await waitAtMost(listing, `${directory} does not respond`, listingMs);
    if (typeof listed === 'string') {
      problems.push(`backups were not searched: ${safeText(dropPeriod(listed))}`);
      continue;
    }
    const usable = listed.filter(
      (file) =>
        file.isPastMoment !== true &&
        (file.kind === 'compressed' ||
          (file.kind === 'snapshot' && mayBeSame(file.clusterId, stored?.clusterId))),
    );
    files.push(...usable.slice(0, perDirectoryMax));
  }
  const found = files.toSorted((one, other) => other.savedAtMs - one.savedAtMs).map(({ path }) => path);
  return { paths: [...new Set([...(given?.isDirectory === false ? [given.path] : []), ...found])], problems };
}

/** The same for a cluster that is running. @throws RescueError if `named` cannot be read */
export async function findClusterBackups(
  { cluster }: Pick<EtcdClient, 'cluster'>,
  named: string | undefined,
  ports: Pick<RescuePorts, 'environment' | 'signal'>,
): Promise<FoundBackups> {
  const [etcd, list] = await Promise.all([
    waitAtMost(findMember(openHost(ports)), undefined),
    // A learner lists no members.
    cluster.memberList({}, { signal: ports.signal }).catch(() => undefined),
  ]);
  const peerUrls = list?.members.flatMap(({ peerURLs }) => peerURLs) ?? etcd?.peerUrls ?? [];
  return findBackups({ etcd, peerUrls, stored: { clusterId: list?.header?.clusterId } }, named, ports);
}

const mayBeSame = (one: bigint | undefined, other: bigint | undefined): boolean =>
  one === undefined || other === undefined || one === other;

async function findNamed(path: string): Promise<{ readonly path: string; readonly isDirectory: boolean }> {
  try {
    return { path, isDirectory: (await stat(path)).isDirectory() };
  } catch {
    throw new RescueError(`--backups ${path} cannot be read: name a snapshot, or a directory of snapshots`);
  }
}
