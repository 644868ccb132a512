/** The backup store of kops' etcd-manager, as a shell on the host reaches it. */

import { posix } from 'node:path';
import type { ManagerSettings } from './installation.js';
import { toWord } from './procedures/script.js';

export interface ManagerStore {
  /** Without a final slash. */
  readonly url: string;
  /** The `S3_ENDPOINT` of etcd-manager. Undefined for AWS. */
  readonly server?: string | undefined;
}

const omitLogin = (url: string): string => url.replace(/(?<=:\/\/)[^/]*@/u, '');

export function findManagerStore(
  { backupStore, storeServer, cluster: own }: ManagerSettings,
  cluster: string,
): ManagerStore {
  const name = own?.name ?? 'main';
  const url = omitLogin(backupStore ?? `STATE-STORE/CLUSTER/backups/etcd/${name}`)
    // The pod has the host's files at /rootfs.
    .replace(/^(?:file:\/\/)?(?:\/rootfs)?\//u, 'file:///')
    .replace(/\/?(?:\?.*)?$/su, '');
  return {
    url: cluster === name ? url : url.replace(/[^/]*$/u, cluster),
    server: storeServer
      ? omitLogin(storeServer.includes('://') ? storeServer : `https://${storeServer}`)
      : undefined,
  };
}

/** Returns a path or a URL. kops has its own schemes for some S3 servers, such as `do://`. */
export const locateInStore = ({ url, server }: ManagerStore, name: string): string =>
  `${url.replace(/^file:\/\//u, '').replace(/^(?!gs:|azureblob:)\w+:/u, server === undefined ? '$&' : 's3:')}/${name}`;

/**
 * Returns the command that writes a file of the store. Undefined if no program is known for the store.
 * @param from a shell word for another file of the store. Without it, the command reads its standard input
 */
export function formatStoreCopy(store: ManagerStore, name: string, from?: string): string | undefined {
  const target = locateInStore(store, name);
  const operands = `${from ?? '-'} ${toWord(target)}`;
  if (target.startsWith('s3://')) {
    return `aws s3 cp ${operands}${store.server === undefined ? '' : ` ${toWord(`--endpoint-url=${store.server}`)}`}`;
  }
  if (target.startsWith('gs://')) {
    return `gcloud storage cp ${operands}`;
  }
  return posix.isAbsolute(target) ? `install -D -m 600 ${from ?? '/dev/stdin'} ${toWord(target)}` : undefined;
}

/** Returns the `--cluster-name` of a cluster's manager. */
export const nameManager = (cluster = 'main'): string => (cluster === 'main' ? 'etcd' : `etcd-${cluster}`);

export const locateManagerLog = (cluster?: string): string => `/var/log/${nameManager(cluster)}.log`;

/** The leading etcd-manager logs this while its store lacks control/etcd-cluster-created. */
export const noMarkerMessage = 'detected that there is no existing cluster';

/** An etcd cluster with its own etcd-manager. */
export interface ManagedCluster {
  readonly log: string;
  readonly store: ManagerStore;
}

/** The examined cluster comes first. Only some installations have `cilium`. */
export const listManagedClusters = (settings: ManagerSettings): readonly ManagedCluster[] =>
  (settings.cluster ? [settings.cluster.name] : ['main', 'events', 'cilium']).map((name) => ({
    log: locateManagerLog(name),
    store: findManagerStore(settings, name),
  }));
