/** Looks for members that this host's cluster had, and has no more. */

import { type HostFiles, listNames } from '../../etcd/connect/discovery/host-files.js';
import type { HostEtcd } from '../../etcd/distributions/installation.js';
import type { KnownMember } from '../../etcd/distributions/known-members.js';
import type { FormerMember } from '../etcd/evidence.js';
import { plainUrl } from '../etcd/host.js';
import { readHostData } from './known-members.js';
import { listConfigured, sharesUrl } from './merge-members.js';
import { readPeerCluster, readPeerTls } from './peer-port.js';

/** Most such hosts are gone, and each triage waits for them. */
const timeoutMs = 1_000;

/**
 * Asks those of `--initial-cluster` that the member list lacks. A host that another cluster uses under another name is
 * left out.
 * @param listedUrls the peer URLs in the member list
 */
export async function findFormerMembers(
  host: HostFiles,
  etcd: HostEtcd,
  listedUrls: readonly string[],
): Promise<readonly FormerMember[]> {
  const unlisted = listConfigured(etcd)
    .slice(1)
    .filter(({ peerUrls }) => !sharesUrl(peerUrls, [...listedUrls, ...etcd.peerUrls]));
  if (unlisted.length === 0) {
    return [];
  }
  const options = { tls: await readPeerTls(host, etcd), timeoutMs };
  const found = unlisted.map(async ({ name, peerUrls: [url = ''] }) => {
    const cluster = await readPeerCluster(url, options);
    const itself = cluster?.members.find(({ peerUrls }) => peerUrls.map(plainUrl).includes(plainUrl(url)));
    // A restore without a peer URL leaves a single member that is listed under localhost.
    const isSame = itself === undefined ? cluster?.members.length === 1 : itself.name === name;
    return cluster !== undefined && isSame
      ? [
          {
            name,
            clusterId: cluster.clusterId,
            voters: cluster.members.filter(({ isLearner }) => !isLearner).length,
          },
        ]
      : [];
  });
  return (await Promise.all(found)).flat();
}

/** Reads the members in the old data that the last rescue has kept. Empty once the operator has removed that data. */
export async function readMembersBeforeRescue(
  host: HostFiles,
  etcd: HostEtcd,
): Promise<readonly KnownMember[]> {
  const { dataDirectory, walDirectory } = etcd;
  const names = dataDirectory === undefined ? [] : await listNames(host, dataDirectory);
  const kept = names.findLast((name) => name.startsWith('before-rescue-'));
  if (kept === undefined) {
    return [];
  }
  const stored = await readHostData(host, {
    ...etcd,
    dataDirectory: `${dataDirectory}/${kept}`,
    walDirectory: walDirectory && `${walDirectory}/${kept}`,
  });
  return (stored.known ? stored.value?.members : undefined) ?? [];
}
