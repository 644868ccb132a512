import type { HostStore } from '../../../../etcd/backup-store/host-stores.js';
import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../../etcd/distributions/registry.js';
import { toDirectoryPrefix } from '../../../../etcd/s3/location.js';
import { openHost } from '../../../../host/host-files.js';
import type { StoreEvidence } from '../../../evidence/backups/stores.js';
import { StoreMemory } from './store-memory.js';

/** An S3 location that gets backups of the cluster. */
export interface KnownStore extends Pick<StoreEvidence, 'name' | 'uploader' | 'isMain' | 'contents'> {
  /** Undefined unless this host's files name it. */
  readonly ofHost: HostStore | undefined;
  /** True if the operator has given its URL, now or to `snapshot save`. */
  readonly isGiven: boolean;
}

interface StoreSources {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The member on this host. */
  readonly etcd: HostEtcd | undefined;
  /** URLs that the operator has given. */
  readonly urls: readonly (string | undefined)[];
  /** The cluster whose backups count, as hex digits. */
  readonly clusterId: string | undefined;
}

export const nameStore = (url: string): string => toDirectoryPrefix(url.replace(/^s3:/iu, 's3:'));

/** Lists the stores that get backups of a cluster, each with its last result. It asks none of them, and never rejects. */
export async function listKnownStores(sources: StoreSources): Promise<readonly KnownStore[]> {
  const { environment, etcd, urls, clusterId } = sources;
  const ofHost = await findStoresOf(etcd, environment).catch(() => []);
  const given = urls.flatMap((url) => (url ? nameStore(url) : []));
  const memory = new StoreMemory(environment);
  const stores = [...new Set([...ofHost.map(({ name }) => name), ...given])].map(async (name) => {
    const own = ofHost.find((each) => each.name === name);
    const last = await memory.readContents(name);
    // Several clusters may save to one URL.
    const isOfCluster = own !== undefined || clusterId === undefined || last?.clusterId === clusterId;
    return {
      name,
      uploader: own?.uploader ?? 'operator',
      isMain: own?.isMain ?? true,
      contents: isOfCluster ? last : undefined,
      ofHost: own,
      isGiven: given.includes(name),
    } as const;
  });
  return Promise.all(stores);
}

/** Names the cluster's stores that a search for backups leaves out, because the operator's `given` path is not in them. */
export async function listOtherStores(
  sources: Omit<StoreSources, 'clusterId'>,
  given: string | undefined,
): Promise<readonly string[]> {
  return (await listKnownStores({ ...sources, clusterId: undefined }))
    .flatMap(({ name, isMain, contents }) => (isMain ? (contents?.url ?? name) : []))
    .filter((name) => !nameStore(given ?? '').startsWith(name));
}

async function findStoresOf(
  etcd: HostEtcd | undefined,
  environment: StoreSources['environment'],
): Promise<readonly HostStore[]> {
  const { uploader } = distributionOf(etcd?.installation);
  if (uploader === undefined) {
    return [];
  }
  const { findHostStores } = await import('../../../../etcd/backup-store/host-stores.js');
  return findHostStores(openHost(environment), uploader);
}
