/** Finds the member whose data a rescue or a rejoin replaces. */

import { realpath, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { locateWal } from '../../../node-core/shared/wal-location.js';
import { safeText } from '../../base/text/safe-text.js';
import type { HostEtcd } from '../../etcd/distributions/installation.js';
import { distributionOf } from '../../etcd/distributions/registry.js';
import { expandPlace } from '../../host/expand-place.js';
import type { HostFiles } from '../../host/host-files.js';
import { readStoredCluster, type StoredCluster } from '../../host/member-data/stored-cluster.js';
import { message } from '../../messages/message.js';
import { withoutCluster } from '../../messages/typed-command.js';
import { RescueError } from './errors.js';
import { findOwnership, type Ownership } from './ownership.js';
import { type DataDirectories, isSwapInterrupted } from './swap.js';

/** Settings that the operator gives in place of the settings in this host's files. */
export interface MemberOptions {
  readonly dataDirectory?: string | undefined;
  readonly walDirectory?: string | undefined;
  readonly name?: string | undefined;
  readonly peerUrls?: readonly string[] | undefined;
}

export interface LocalMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** Absolute, and without symbolic links. */
  readonly directories: DataDirectories;
  readonly ownership: Ownership;
  /** Undefined when this host's files describe no member with this data directory. */
  readonly etcd: HostEtcd | undefined;
  /** The cluster in its data. Undefined when it has no data, or none that can be read. */
  readonly stored: StoredCluster | undefined;
  /** The reason why its data cannot be read. */
  readonly damage: string | undefined;
}

/** etcd's own defaults. */
const defaultName = 'default';
const defaultPeerUrl = 'http://localhost:2380';

/** Follows symbolic links, so that renames stay on the disk that has the data. */
const toRealPath = (path: string): Promise<string> => realpath(path).catch(() => resolve(path));

/**
 * Returns this host's member, unless `dataDirectory` names another directory than its own. Its settings, above all its
 * `--wal-dir`, must not be used for other data.
 */
export async function findConfiguredMember(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  dataDirectory: string | undefined,
): Promise<{ readonly etcd: HostEtcd; readonly directories: DataDirectories } | undefined> {
  if (etcd?.dataDirectory === undefined) {
    return undefined;
  }
  const locate = async (path: string): Promise<string> => toRealPath(await host.actualPath(path));
  const data = await locate(etcd.dataDirectory);
  if (dataDirectory !== undefined && (await toRealPath(dataDirectory)) !== data) {
    return undefined;
  }
  const wal = etcd.walDirectory === undefined ? undefined : await locate(etcd.walDirectory);
  return { etcd, directories: { data, wal: wal === locateWal(data) ? undefined : wal } };
}

/**
 * True if a distribution manages the data directory, which may belong to another of its clusters, such as kops' `events`.
 * @param dataDirectory undefined for the directory of this host's member
 */
export async function isManagedData(
  host: HostFiles,
  etcd: HostEtcd,
  dataDirectory: string | undefined,
): Promise<boolean> {
  const { isManaged, dataPlaces = [] } = distributionOf(etcd.installation);
  if (!isManaged || dataDirectory === undefined) {
    return isManaged;
  }
  const found = await Promise.all(dataPlaces.map((place) => expandPlace(host, place)));
  const paths = [etcd.dataDirectory ?? [], ...found]
    .flat()
    .map((path) => host.actualPath(path).then(toRealPath));
  return (await Promise.all(paths)).includes(await toRealPath(dataDirectory));
}

export async function isHostSwapInterrupted(host: HostFiles, etcd: HostEtcd): Promise<boolean> {
  const configured = await findConfiguredMember(host, etcd, undefined);
  return configured !== undefined && isSwapInterrupted(configured.directories);
}

/** @throws RescueError if the member is not known, or its directories cannot be swapped */
export async function findLocalMember(
  host: HostFiles,
  hostEtcd: HostEtcd | undefined,
  options: MemberOptions,
): Promise<LocalMember> {
  const configured = await findConfiguredMember(host, hostEtcd, options.dataDirectory);
  const etcd = options.dataDirectory === undefined ? hostEtcd : configured?.etcd;
  const directories = await chooseDirectories(configured?.directories, options);
  const { stored, damage } = await readStoredCluster(directories.data, directories.wal).then(
    (cluster) => ({ stored: cluster, damage: undefined }),
    (error: unknown) => ({ stored: undefined, damage: safeText(errorMessage(error)) }),
  );
  // Only the WAL says which member this is, unless the cluster has no other member.
  const isAlone = stored?.memberId === undefined && stored?.members.length === 1;
  const own = stored?.members.find(({ id }) => isAlone || id === stored.memberId);
  const peerUrls = [options.peerUrls, etcd?.peerUrls, own?.peerUrls, etcd && [defaultPeerUrl]].find(
    (urls) => urls !== undefined && urls.length > 0,
  );
  if (peerUrls === undefined) {
    throw new RescueError(
      safeText(
        `the peer URL of the member in ${directories.data} is not known: give --initial-advertise-peer-urls and --name to the rescue or rejoin command`,
      ),
    );
  }
  return {
    name: options.name ?? etcd?.name ?? (own?.name || defaultName),
    peerUrls,
    directories,
    ownership: await findOwnership(host, etcd?.user, directories.data),
    etcd,
    stored,
    damage,
  };
}

async function chooseDirectories(
  configured: DataDirectories | undefined,
  { dataDirectory, walDirectory }: MemberOptions,
): Promise<DataDirectories> {
  const data =
    configured?.data ?? (dataDirectory === undefined ? undefined : await toRealPath(dataDirectory));
  if (data === undefined) {
    throw new RescueError(
      "this host's files name no data directory of etcd: run this as root on the host of a member, or give --data-dir to the rescue or rejoin command",
    );
  }
  const member = join(data, 'member');
  const given = walDirectory === undefined ? configured?.wal : await toRealPath(walDirectory);
  const wal = given === locateWal(data) ? undefined : given;
  if (wal !== undefined && (wal === data || `${wal}/`.startsWith(`${member}/`))) {
    throw new RescueError(
      message`--wal-dir ${safeText(wal)} cannot be replaced apart from ${safeText(member)}: use ${withoutCluster('snapshot', 'restore', 'SNAPSHOT')}`,
    );
  }
  if (await isApart(data, member)) {
    throw new RescueError(
      message`${safeText(member)} is a symlink or a mount point, which cannot be renamed with its data: use ${withoutCluster('snapshot', 'restore', 'SNAPSHOT')}`,
    );
  }
  return { data, wal };
}

async function isApart(parent: string, path: string): Promise<boolean> {
  const [outer, inner] = await Promise.all([parent, path].map((each) => stat(each).catch(() => undefined)));
  return inner !== undefined && (inner.dev !== outer?.dev || (await toRealPath(path)) !== path);
}
