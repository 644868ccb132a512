/** A cloned machine has the data of a member that runs on another host, and its files lead to that member's cluster. */

import { readFile } from 'node:fs/promises';
import type { HostFiles } from '../../../host/host-files.js';
import { findUrlHost } from '../../../host/network/address-syntax.js';
import { sendGet } from '../../../host/network/http-get.js';
import { leadsElsewhere, leadsHere } from '../../../host/network/local-address.js';
import { scaleTimeout } from '../../../host/probe-budget.js';
import { findValue } from '../../../host/probe-result.js';
import type { HostEtcd } from '../../distributions/installation.js';
import { type MetricsReading, readMetricsPage } from '../../metrics/reading.js';
import { formatEndpointUrl, parseEndpointUrl } from '../endpoint.js';
import { readHostData } from '../members/read-members.js';
import { isSeenRunning } from './taken-address.js';

export interface OriginalSearch {
  readonly host: HostFiles;
  readonly etcd: HostEtcd;
  /** The endpoint that this host's files give for its member. */
  readonly endpoint: string;
  /** The paths of the client certificate and its key. */
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly acceptsConnections: (endpoint: string) => Promise<boolean>;
}

interface Original {
  /** `unknown`: a server at the member's address does not say what it is. `absent`: the member does not run there. */
  readonly state: 'running' | 'unknown' | 'absent';
  readonly url: string;
  /** False if the member is known to be a cluster of its own. */
  readonly hasPeers: boolean;
}

const timeoutMs = 2_000;
const pageLengthMax = 8 * 1024 * 1024;

/**
 * Says what is at the member's address, if this host may be a clone. Behind NAT, that address is not on this
 * host either, but it leads to the local process. The metrics tell the two apart by the time of the start.
 * A clone that is a cluster of its own and responds is no danger, because nothing takes the place of its only member.
 */
export async function findOriginal(search: OriginalSearch): Promise<Original | undefined> {
  const { host, etcd } = search;
  const own = parseEndpointUrl(search.endpoint);
  const data = await readHostData(host, etcd);
  const { memberId, members = [] } = findValue(data) ?? {};
  const [peerUrl] = members.find(({ id }) => id === memberId)?.peerUrls ?? etcd.peerUrls;
  const listedUrls = members.flatMap(({ peerUrls }) => peerUrls);
  if (own === undefined || peerUrl === undefined || !(await lacksAddresses(peerUrl, listedUrls))) {
    return undefined;
  }
  const url = formatEndpointUrl({ ...own, host: findUrlHost(peerUrl) });
  const isEndpointLocal = await leadsHere(own.host);
  const localUrl = isEndpointLocal ? search.endpoint : formatEndpointUrl({ ...own, host: '127.0.0.1' });
  const [remote, local] = await Promise.all([probeServer(url, search), probeServer(localUrl, search)]);
  // A member that runs may have a network namespace of its own.
  if (local === 'closed' && (await isSeenRunning(etcd, host))) {
    return undefined;
  }
  const hasPeers = members.length !== 1;
  const ofLocal = typeof local === 'string' ? undefined : local;
  if (remote === 'closed' || (remote !== 'unknown' && data.known && remote.memberId !== memberId)) {
    return hasPeers && !ofLocal?.peers.some(({ isConnected }) => isConnected)
      ? { state: 'absent', url, hasPeers }
      : undefined;
  }
  if (ofLocal !== undefined && isEndpointLocal && !hasPeers) {
    return undefined;
  }
  if (remote === 'unknown') {
    return { state: 'unknown', url, hasPeers };
  }
  const isSameProcess = ofLocal !== undefined && ofLocal.startedAtMs === remote.startedAtMs;
  return isSameProcess ? undefined : { state: 'running', url, hasPeers };
}

/** The host of another member is no clone, even if it has a copy of this member's data. */
const lacksAddresses = async (ownUrl: string, listedUrls: readonly string[]): Promise<boolean> =>
  (await leadsElsewhere(findUrlHost(ownUrl))) &&
  !(await Promise.all(listedUrls.map((url) => leadsHere(findUrlHost(url))))).includes(true);

/** The server is not verified, because its certificate may lack the address. The request has no secret. */
async function probeServer(
  url: string,
  search: OriginalSearch,
): Promise<MetricsReading | 'closed' | 'unknown'> {
  if (!(await search.acceptsConnections(url))) {
    return 'closed';
  }
  const [cert, key] = await Promise.all(
    [search.cert, search.key].map((path) =>
      path === undefined ? path : readFile(path).catch(() => undefined),
    ),
  );
  const signal = AbortSignal.timeout(scaleTimeout(timeoutMs));
  const options = { cert, key, rejectUnauthorized: false, signal };
  const result = await sendGet(new URL('/metrics', url), options, pageLengthMax);
  if ('body' in result) {
    return readMetricsPage(result.body, 0) ?? 'unknown';
  }
  return result.step === 'lookup' || result.step === 'connect' ? 'closed' : 'unknown';
}
