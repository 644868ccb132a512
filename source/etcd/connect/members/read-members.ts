/** Gathers the members of this host's cluster from its files, for when its own member cannot list them. */

import { errorMessage } from '../../../../node-core/shared/error-message.js';
import { stateDirectory } from '../../../base/files/state-directory.js';
import { userHome } from '../../../base/files/user-home.js';
import type { HostFiles } from '../../../host/host-files.js';
import { readStoredCluster, type StoredCluster } from '../../../host/member-data/stored-cluster.js';
import type { LocalRoutes } from '../../../host/network/local-routes.js';
import { observeOrDefault } from '../../../host/observe.js';
import { scaleTimeout } from '../../../host/probe-budget.js';
import { buildProbeFailure, findValue, type ProbeResult } from '../../../host/probe-result.js';
import type { HostEtcd } from '../../distributions/installation.js';
import type { KnownMembers } from '../../distributions/known-members.js';
import { findApiServer } from '../discovery/api-server.js';
import { splitUrls } from '../discovery/etcd-server.js';
import { ignoreUnreadable } from '../discovery/optional-files.js';
import { KnownClusters } from './known-clusters.js';
import { plainUrl } from './member-urls.js';
import { listConfigured, mergeMembers } from './merge-members.js';

export interface MemberSearch {
  readonly host: HostFiles;
  readonly etcd: HostEtcd;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** False keeps a password from being sent without TLS to a URL that is only a guess. */
  readonly canGuess: boolean;
  readonly localRoutes?: LocalRoutes | undefined;
}

/** Never rejects: a source that cannot be read is left out. */
export async function readKnownMembers(search: MemberSearch): Promise<KnownMembers> {
  const { host, etcd, environment, canGuess } = search;
  const [stored, apiServer, remembered] = await Promise.all([
    readHostData(host, etcd),
    etcd.isChosenByEndpoint ? undefined : ignoreUnreadable(findApiServer(host)),
    observeOrDefault(
      { probe: 'reading the remembered members', hides: 'member' },
      new KnownClusters(stateDirectory(environment, userHome())).findByPeer(etcd.peerUrls.map(plainUrl)),
      undefined,
    ),
  ]);
  const locating = [...listConfigured(etcd), ...(findValue(stored)?.members ?? [])].map(async (member) => {
    const url = await search.localRoutes?.findClientUrl(member.peerUrls);
    return url === undefined ? [] : { ...member, id: undefined, clientUrls: [url] };
  });
  const known = mergeMembers({
    etcd,
    local: (await Promise.all(locating)).flat(),
    stored: findValue(stored),
    etcdServers: splitUrls(apiServer?.settings.get('etcd-servers') ?? ''),
    remembered,
    canGuess,
  });
  return { ...known, hasOwnData: findValue(stored) !== undefined && (await host.actualPath('/')) === '/' };
}

/** A disk that hangs may be the reason why the member is silent. */
const readTimeoutMs = 10_000;

/** Reads the cluster in the data directory of this host's member. The value is undefined when there is no data. */
export async function readHostData(
  host: HostFiles,
  { dataDirectory, walDirectory }: HostEtcd,
): Promise<ProbeResult<StoredCluster | undefined>> {
  if (dataDirectory === undefined) {
    return buildProbeFailure('not-asked', "this host's files name no data directory");
  }
  const read = async (): Promise<ProbeResult<StoredCluster | undefined>> => {
    try {
      const wal = walDirectory === undefined ? undefined : await host.actualPath(walDirectory);
      return { known: true, value: await readStoredCluster(await host.actualPath(dataDirectory), wal) };
    } catch (error) {
      return buildProbeFailure('failed', errorMessage(error));
    }
  };
  const message = `${dataDirectory} was not read within ${scaleTimeout(readTimeoutMs) / 1000} s: check its disk`;
  const gap = { probe: `reading ${dataDirectory}`, hides: 'member' } as const;
  return observeOrDefault(gap, read(), buildProbeFailure('timeout', message), readTimeoutMs);
}
