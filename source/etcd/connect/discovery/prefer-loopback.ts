import type { HostFiles } from '../../../host/host-files.js';
import { isLocal, leadsHere } from '../../../host/network/local-address.js';
import { findValue } from '../../../host/probe-result.js';
import type { HostEtcd } from '../../distributions/installation.js';
import { formatEndpointUrl, parseEndpointUrl } from '../endpoint.js';
import type { FoundEtcd } from './discover.js';

/**
 * A certificate without a loopback name makes the advertised URL the endpoint. On a cloned machine, that URL leads to
 * the original. A member with peers keeps it, because a server name would apply to their certificates too.
 */
export async function preferLoopback(
  found: FoundEtcd,
  etcd: HostEtcd | undefined,
  host: HostFiles,
): Promise<FoundEtcd> {
  const own = parseEndpointUrl(found.endpoints[0] ?? '');
  if (own?.secure !== true || etcd === undefined || isLocal(own.host)) {
    return found;
  }
  const endpoint = formatEndpointUrl({ ...own, host: '127.0.0.1' });
  const isListening = etcd.clientUrls.includes(endpoint) && (await host.actualPath('/')) === '/';
  if (!isListening || (await leadsHere(own.host))) {
    return found;
  }
  const { readHostData } = await import('../members/read-members.js');
  if (findValue(await readHostData(host, etcd))?.members.length !== 1) {
    return found;
  }
  return {
    ...found,
    endpoints: [endpoint],
    settings: new Map([['tls-server-name', own.host], ...found.settings]),
  };
}
