import { isIP } from 'node:net';
import { findLockHolder } from '../../../../node-core/shared/file-lock.js';
import type { HostFiles } from '../../../host/host-files.js';
import { findUrlHost } from '../../../host/network/address-syntax.js';
import { canBind } from '../../../host/network/local-address.js';
import type { HostEtcd } from '../../distributions/installation.js';

/**
 * True if a server at this listen URL of the member must be on another host, which has got this host's old address.
 * A running member disproves that, because it may have a network namespace of its own.
 */
export async function isOfOtherHost(url: string, etcd: HostEtcd, host: HostFiles): Promise<boolean> {
  const address = findUrlHost(url);
  const listened = etcd.settings?.get('listen-client-urls')?.split(',').map(findUrlHost) ?? [];
  return (
    isIP(address) !== 0 &&
    listened.includes(address) &&
    (await host.actualPath('/')) === '/' &&
    !(await canBind(address)) &&
    !(await isSeenRunning(etcd, host))
  );
}

export const isSeenRunning = async ({ dataDirectory }: HostEtcd, host: HostFiles): Promise<boolean> =>
  dataDirectory !== undefined &&
  host
    .actualPath(`${dataDirectory}/member/snap/db`)
    .then((path) => findLockHolder(path) !== undefined)
    .catch(() => false);
