/** Reads the old data that `rescue` and `rejoin` keep in the data directory. */

import { basename } from 'node:path';
import { type HostFiles, listNames } from '../../host/host-files.js';
import type { StoredCluster } from '../../host/member-data/stored-cluster.js';
import type { HostEtcd } from '../distributions/installation.js';

export interface KeptData {
  readonly action: 'rescue' | 'rejoin';
  /** The name of its directory. */
  readonly name: string;
  /** Wall time in milliseconds. */
  readonly atMs: number;
}

const keptName = /^before-(rescue|rejoin)-(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ)$/u;

export const isKeptData = (path: string): boolean => keptName.test(basename(path));

/** Returns the oldest first. */
export async function listKeptData(
  host: HostFiles,
  dataDirectory: string | undefined,
): Promise<readonly KeptData[]> {
  const names = dataDirectory === undefined ? [] : await listNames(host, dataDirectory, keptName);
  const describe = (name: string): KeptData => ({
    action: name.startsWith('before-rescue') ? 'rescue' : 'rejoin',
    name,
    atMs: Date.parse(name.replace(keptName, '$2-$3-$4:$5:$6')),
  });
  return names.map(describe).sort((a, b) => a.atMs - b.atMs);
}

const locateKept = (etcd: HostEtcd, { name }: KeptData): HostEtcd => ({
  ...etcd,
  dataDirectory: `${etcd.dataDirectory}/${name}`,
  walDirectory: etcd.walDirectory && `${etcd.walDirectory}/${name}`,
});

/** Reads the cluster in the old data that the last rescue has kept. Undefined once the operator has removed that data. */
export async function readClusterBeforeRescue(
  host: HostFiles,
  etcd: HostEtcd,
): Promise<StoredCluster | undefined> {
  const kept = (await listKeptData(host, etcd.dataDirectory)).findLast(({ action }) => action === 'rescue');
  const stored =
    kept &&
    (await (await import('../connect/members/read-members.js')).readHostData(host, locateKept(etcd, kept)));
  return stored?.known === true ? stored.value : undefined;
}

/** Reads the cluster that this host's member left with its last rescue or rejoin, and the time of that. */
export async function readLeftCluster(
  host: HostFiles,
  etcd: HostEtcd,
): Promise<(KeptData & { readonly clusterId: bigint }) | undefined> {
  const kept = (await listKeptData(host, etcd.dataDirectory)).at(-1);
  const ids =
    kept &&
    (await (await import('../../host/member-data/stored-ids.js')).readIds(host, locateKept(etcd, kept)));
  return kept && ids && { ...kept, clusterId: ids.clusterId };
}
