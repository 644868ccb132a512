import { type EtcdVersion, etcdVersions, findEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';

/**
 * Starts a real etcd: the preferred version if it is installed, or else another one. It syncs its
 * log, so that its writes are as durable as those of node-core.
 */
export function startRealEtcd(
  preferred: EtcdVersion,
  flags: readonly string[] = [],
  members: 1 | 3 = 1,
): Promise<RunningEtcd> {
  const version = [preferred, ...etcdVersions].find((candidate) => findEtcd(candidate) !== undefined);
  if (version === undefined) {
    throw new Error('no real etcd on this machine');
  }
  return startEtcd({ version, flags, members, syncs: true });
}
