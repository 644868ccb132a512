import type { HostFiles } from '../../../host/host-files.js';
import { findUrlHost, isLoopbackUrl } from '../../../host/network/address-syntax.js';
import type { HostEtcd } from '../../distributions/installation.js';
import { distributionOf, supervisorOf } from '../../distributions/registry.js';
import { parseInitialCluster } from '../members/member-urls.js';
import { ignoreUnreadable } from './optional-files.js';
import { listEtcdUnits } from './places/service.js';

/**
 * Spares a host with one member the search for processes and containers.
 * @param etcd the member that this host's files describe
 */
export async function mayHaveLocalPeers(host: HostFiles, etcd: HostEtcd): Promise<boolean> {
  if (distributionOf(etcd.installation).isManaged) {
    return false;
  }
  const hosts = [...parseInitialCluster(etcd).values()].map(([url = '']) =>
    isLoopbackUrl(url) ? 'localhost' : findUrlHost(url),
  );
  if (new Set(hosts).size < hosts.length) {
    return true;
  }
  const units = supervisorOf(etcd).etcdUnit === undefined ? [] : await ignoreUnreadable(listEtcdUnits(host));
  return units !== undefined && units.length > 1;
}
