/** Reads the identity of the cluster that this host's member belongs to, from this host's files only. */

import { join } from 'node:path';
import type { ClusterIdentity } from '../../etcd/identity/compare-clusters.js';
import { compareMembers } from '../../etcd/identity/compare-members.js';
import { readSnapshotIdentity } from '../../etcd/identity/snapshot-identity.js';
import { expandPlace } from '../../host/expand-place.js';
import { machineHostFiles } from '../../host/host-files.js';
import { withFile } from '../../host/read-file.js';
import type { LocalMember } from './local-member.js';
import type { OwnDataReader } from './own-data.js';
import { listHostMembers, type RescuePorts } from './situation.js';

/**
 * Has no history if the member has no data that can be read.
 * @param reader has the writes that are only in the WAL, too
 * @param against the identity that the result will be compared with
 */
export async function readOwnIdentity(
  member: LocalMember,
  reader: OwnDataReader | undefined,
  against: ClusterIdentity | undefined,
  ports: Pick<RescuePorts, 'environment' | 'signal'>,
): Promise<ClusterIdentity> {
  const database = await readDatabaseIdentity(member.directories.data, against);
  const data = (await reader?.readIdentity(against, ports.signal)) ?? database;
  const members = await listHostMembers(member, ports);
  const isDescribed = member.etcd !== undefined || members.length > 0;
  return {
    clusterId: member.stored?.clusterId,
    members: isDescribed ? [...members, { name: member.name, peerUrls: member.peerUrls }] : [],
    removedMemberIds: database?.removedMemberIds,
    revision: data?.revision,
    history: data?.revision === 1 ? undefined : data?.history,
  };
}

export const listKeptPlaces = (data: string): readonly string[] => [`${data}*`, `${data}/before-*`];

/** Reads this member's data that was moved aside: by a rescue, a rejoin, or the operator before a restore. */
export async function readKeptIdentities(
  { directories: { data }, name, peerUrls }: Pick<LocalMember, 'directories' | 'name' | 'peerUrls'>,
  against?: ClusterIdentity,
): Promise<readonly (ClusterIdentity & { readonly directory: string })[]> {
  const places = listKeptPlaces(data).map((place) => expandPlace(machineHostFiles('/'), place));
  const found = (await Promise.all(places))
    .flat()
    .map((directory) =>
      readDatabaseIdentity(directory, against).then((read) => read && { ...read, directory }),
    );
  return (await Promise.all(found))
    .filter((each) => each !== undefined)
    .filter(
      (each) => each.revision !== 1 && compareMembers(each, { members: [{ name, peerUrls }] }).sharesPeerUrl,
    );
}

/** Undefined for a database that is missing or damaged. */
const readDatabaseIdentity = (directory: string, against: ClusterIdentity | undefined) =>
  withFile(join(directory, 'member', 'snap', 'db'), (database) =>
    readSnapshotIdentity({ database }, against),
  ).catch(() => undefined);
