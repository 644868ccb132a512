/**
 * Lists the former members of this host's cluster. Any single source may lack them. etcd's log is not a source, because
 * a host may have no log.
 */

import { readdir } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { findRaftSnapshots } from '../../../../node-core/formats/raft-snapshot.js';
import { findSegments } from '../../../../node-core/formats/wal/segment-name.js';
import { stateDirectory } from '../../../base/files/state-directory.js';
import { userHome } from '../../../base/files/user-home.js';
import { formatEndpointUrl, parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { KnownClusters } from '../../../etcd/connect/members/known-clusters.js';
import { plainUrl, sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import {
  addClientUrls,
  addMember,
  createMember,
  listConfigured,
} from '../../../etcd/connect/members/merge-members.js';
import type { MemberSearch } from '../../../etcd/connect/members/read-members.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import type { Rescue } from '../../../etcd/identity/compare-clusters.js';
import type { HostFiles } from '../../../host/host-files.js';
import { findDataPaths } from '../../../host/member-data/member-data.js';
import { readDatabase, readRaftSnapshot } from '../../../host/member-data/membership.js';
import { readStoredCluster } from '../../../host/member-data/stored-cluster.js';
import { listAddedMembers, readWalChanges } from '../../../host/member-data/wal.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { listHostsAtPort } from '../../../host/network/sockets.js';
import { observeOrDefault } from '../../../host/observe.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { ageOfDataMaxMs } from '../../evidence/data-directories/earlier-data.js';
import { findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';

interface Sources extends Omit<MemberSearch, 'canGuess'> {
  readonly rescues: readonly Rescue[];
}

interface FormerMembers {
  readonly former: readonly KnownMember[];
  /** The part of `former` that only the record of a rescue names. Its backup may be of another cluster. */
  readonly ofBackup: readonly KnownMember[];
  readonly earlier: EarlierCluster | undefined;
}

const membersMax = 16;
/** The number of Raft snapshots that etcd keeps by default. */
const snapshotsMax = 5;

/** Never rejects: a source that cannot be read is left out. */
export async function findFormerMembers(
  evidence: ClusterEvidence,
  { host, etcd, environment, rescues }: Sources,
): Promise<FormerMembers> {
  const listed = [...evidence.members.flatMap(({ peerUrls }) => peerUrls), ...etcd.peerUrls];
  const gap = { probe: 'the search for former members', hides: 'member' } as const;
  const [earlier, removed, callers] = await Promise.all([
    observeOrDefault(gap, findEarlierCluster(evidence, { host, etcd, environment }), undefined),
    observeOrDefault(gap, readRemovedMembers(host, etcd), []),
    observeOrDefault(gap, listCallers(etcd, listed), []),
  ]);
  const rescue = rescues.find(({ clusterId }) => clusterId === evidence.clusterId);
  const replaced = findLocal(evidence)?.membersBeforeRescue ?? [];
  // Each local member may have been set up with other peers.
  const siblings = (evidence.installations ?? []).flatMap((each) =>
    each.etcd && each.etcd !== etcd ? listConfigured(each.etcd) : [],
  );
  const others = [
    ...listConfigured(etcd).slice(1),
    ...siblings,
    ...(earlier?.members ?? []),
    ...removed,
    ...callers,
  ];
  const former = [...replaced, ...(rescue?.previous.members.map(createMember) ?? []), ...others]
    .filter(({ peerUrls }) => peerUrls.length > 0 && !sharesUrl(peerUrls, listed))
    .reduce(addMember, [])
    .slice(0, membersMax)
    .map((member) => addClientUrls(member, [], { etcd, canGuess: true }));
  const ofHost = [...replaced, ...others].flatMap(({ peerUrls }) => peerUrls);
  return { former, ofBackup: former.filter(({ peerUrls }) => !sharesUrl(peerUrls, ofHost)), earlier };
}

/** `--force-new-cluster` removes the other members. The database keeps their ids, and older files their URLs. */
async function readRemovedMembers(host: HostFiles, etcd: HostEtcd): Promise<readonly KnownMember[]> {
  if (etcd.dataDirectory === undefined) {
    return [];
  }
  const { snap, wal } = await findDataPaths(host, etcd.dataDirectory, etcd.walDirectory);
  const { hasRemovedMembers, members } = await readDatabase(join(snap, 'db'));
  if (!hasRemovedMembers) {
    return [];
  }
  const files = findRaftSnapshots(await readdir(snap))
    .slice(0, snapshotsMax)
    .reverse();
  const snapshots = await Promise.all(files.map(({ file }) => readRaftSnapshot(snap, [file])));
  // The members of a young cluster may be in no snapshot yet.
  const added =
    members.length === 1 && files.length < snapshotsMax
      ? listAddedMembers(await readWalChanges(wal, findSegments(await readdir(wal)), 0, { segmentsMax: 1 }))
      : [];
  return [...snapshots.flatMap((snapshot) => snapshot.members), ...added];
}

/**
 * After a restore on kubeadm's first master, no file there names the old members. But they keep connecting to its
 * peer port.
 */
async function listCallers(
  { peerUrls, container }: HostEtcd,
  listed: readonly string[],
): Promise<readonly KnownMember[]> {
  const own = parseEndpointUrl(peerUrls.find((url) => !isLoopbackUrl(url)) ?? '');
  // A container with its own network has its own sockets, which this host does not list.
  if (own === undefined || container?.hasOwnNetwork) {
    return [];
  }
  const known = new Set(
    listed.flatMap((url) => (isLoopbackUrl(url) ? [] : (parseEndpointUrl(url)?.host ?? []))),
  );
  const urls = (await listHostsAtPort(own.port))
    .filter((host) => !known.has(host))
    .map((host) => formatEndpointUrl({ ...own, host }))
    .filter((url) => !isLoopbackUrl(url));
  // Each member that is listed by a DNS name explains one address.
  const isExplained = urls.length <= [...known].filter((host) => isIP(host) === 0).length;
  return isExplained ? [] : urls.map((url) => createMember({ peerUrls: [url] }));
}

/** The cluster that this host's member was last known to be in. Usually it is still the present cluster. */
export interface EarlierCluster {
  readonly clusterId: bigint | undefined;
  readonly revision?: number | undefined;
  readonly members?: readonly KnownMember[] | undefined;
}

/** The remembered cluster comes first, because the operator may have accepted it since the member's removal. */
async function findEarlierCluster(
  evidence: ClusterEvidence,
  { host, etcd, environment }: Omit<MemberSearch, 'canGuess'>,
): Promise<EarlierCluster | undefined> {
  const peers = [...etcd.peerUrls, ...(findMemberOnHost(evidence)?.peerUrls ?? [])].map(plainUrl);
  const remembered = await new KnownClusters(stateDirectory(environment, userHome())).findByPeer(peers);
  const { removedDataPlace } = distributionOf(etcd.installation);
  if (remembered !== undefined || removedDataPlace === undefined) {
    return remembered;
  }
  const { readDataDirectories } = await import('../../../etcd/snapshots/older-data.js');
  const [last] = (await readDataDirectories(host, [removedDataPlace]))
    .filter(({ writtenAtMs }) => evidence.probedAtMs - writtenAtMs < ageOfDataMaxMs)
    .toSorted((a, b) => b.writtenAtMs - a.writtenAtMs);
  return last && readStoredCluster(await host.actualPath(last.path), undefined);
}
