/** A cloned machine has the data of a member that runs on another host, and its files lead to that member's cluster. */

import { readFile } from 'node:fs/promises';
import type { HostFiles } from '../../../host/host-files.js';
import { findUrlHost } from '../../../host/network/address-syntax.js';
import { sendGet } from '../../../host/network/http-get.js';
import { leadsElsewhere, leadsHere } from '../../../host/network/local-address.js';
import { scaleTimeout } from '../../../host/probe-budget.js';
import { findValue } from '../../../host/probe-result.js';
import type { HostEtcd } from '../../distributions/installation.js';
import { readMetricsPage } from '../../metrics/reading.js';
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
  readonly url: string;
  /** False if the member is known to be a cluster of its own. */
  readonly hasPeers: boolean;
}

const timeoutMs = 2_000;
const pageLengthMax = 8 * 1024 * 1024;

/**
 * Finds this host's member on another host. Behind NAT, the member's address is not on this
 * host either, but it leads to the local process. The metrics tell the two apart by the time of the start.
 * A clone that is a cluster of its own and responds is no danger, because nothing takes the place of its only member.
 */
export async function findOriginal(search: OriginalSearch): Promise<Original | undefined> {
  const { host, etcd, acceptsConnections } = search;
  const own = parseEndpointUrl(search.endpoint);
  const data = await readHostData(host, etcd);
  const { memberId, members = [] } = findValue(data) ?? {};
  const [peerUrl] = members.find(({ id }) => id === memberId)?.peerUrls ?? etcd.peerUrls;
  if (own === undefined || peerUrl === undefined || !(await leadsElsewhere(findUrlHost(peerUrl)))) {
    return undefined;
  }
  // The host of another member is no clone, even if it has a copy of this member's data.
  const peerHosts = members.flatMap(({ peerUrls }) => peerUrls.map(findUrlHost));
  if ((await Promise.all(peerHosts.map(leadsHere))).includes(true)) {
    return undefined;
  }
  const remoteUrl = formatEndpointUrl({ ...own, host: findUrlHost(peerUrl) });
  const remote = (await acceptsConnections(remoteUrl)) ? await readMetrics(remoteUrl, search) : undefined;
  if (remote === undefined || (data.known && remote.memberId !== memberId)) {
    return undefined;
  }
  const original = { url: remoteUrl, hasPeers: members.length !== 1 };
  const isEndpointLocal = await leadsHere(own.host);
  const localUrl = isEndpointLocal ? search.endpoint : formatEndpointUrl({ ...own, host: '127.0.0.1' });
  if (!(await acceptsConnections(localUrl))) {
    // A member that runs may have a network namespace of its own.
    return (await isSeenRunning(etcd, host)) ? undefined : original;
  }
  const local = await readMetrics(localUrl, search);
  const isSafe =
    local !== undefined &&
    (local.startedAtMs === remote.startedAtMs || (isEndpointLocal && !original.hasPeers));
  return isSafe ? undefined : original;
}

/** The server is not verified, because its certificate may lack the address. The request has no secret. */
async function readMetrics(url: string, paths: Pick<OriginalSearch, 'cert' | 'key'>) {
  const [cert, key] = await Promise.all(
    [paths.cert, paths.key].map((path) =>
      path === undefined ? path : readFile(path).catch(() => undefined),
    ),
  );
  const signal = AbortSignal.timeout(scaleTimeout(timeoutMs));
  const options = { cert, key, rejectUnauthorized: false, signal };
  const result = await sendGet(new URL('/metrics', url), options, pageLengthMax);
  return 'body' in result ? readMetricsPage(result.body, 0) : undefined;
}
