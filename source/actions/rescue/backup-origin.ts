/** Checks that a backup which is to replace the data of this host's member is of that member's cluster. */

import { basename } from 'node:path';
import { formatList } from '../../base/text/format-list.js';
import { safeText } from '../../base/text/safe-text.js';
import { responseTimeoutMs } from '../../etcd/client/capture-result.js';
import { probePort } from '../../etcd/client/peer-port.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import { type ClusterIdentity, compareClusters, type Rescue } from '../../etcd/identity/compare-clusters.js';
import { compareMembers, type MemberIdentity } from '../../etcd/identity/compare-members.js';
import { explainOtherCluster } from '../../etcd/identity/other-cluster.js';
import { readRescues } from '../../etcd/identity/rescue-record.js';
import { readSnapshotIdentity } from '../../etcd/identity/snapshot-identity.js';
import { parseBackupName } from '../../etcd/snapshots/backup-name.js';
import type { SnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import { withFile } from '../../host/read-file.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../plans/plan-checks.js';
import type { LocalMember } from './local-member.js';
import type { OwnDataReader } from './own-data.js';
import { readKeptIdentities, readOwnIdentity } from './own-identity.js';
import type { RescuePorts } from './situation.js';
import type { DataFacts } from './source-data.js';

export const readBackupIdentity = async (file: SnapshotFile): Promise<ClusterIdentity> => ({
  ...(await readSnapshotIdentity(file)),
  clusterId: parseBackupName(basename(file.path))?.clusterId,
});

export interface BackupOrigin {
  readonly check: PlanCheck;
  readonly isOtherCluster: boolean;
  /** The members in the backup that must not run. The members of another cluster may run. */
  readonly members: readonly MemberIdentity[];
}

interface Destination {
  readonly member: LocalMember;
  readonly reader?: OwnDataReader;
  readonly allowsOtherCluster: boolean;
}

/** Reads only this host's files. `other` is set for a backup of another cluster, as by `explainOtherCluster`. */
export async function compareWithHost(
  backup: ClusterIdentity,
  { member, reader }: Pick<Destination, 'member' | 'reader'>,
  ports: Pick<RescuePorts, 'environment' | 'signal'>,
) {
  const rescues = await readRescues(ports.environment);
  const current = await readOwnIdentity(member, reader, backup, ports);
  const kept = current.history === undefined ? await readKeptIdentities(member, backup) : [];
  const own =
    kept.find((each) => explainOtherCluster(backup, each, rescues) === undefined) ?? kept[0] ?? current;
  return { rescues, current, own, other: explainOtherCluster(backup, own, rescues) };
}

export async function checkBackupOrigin(
  backup: ClusterIdentity,
  destination: Destination,
  ports: RescuePorts,
): Promise<BackupOrigin> {
  const { member, allowsOtherCluster } = destination;
  const { rescues, current, own, other } = await compareWithHost(backup, destination, ports);
  const isElsewhere = !compareMembers(backup, current).sharesPeerUrl;
  const members = isElsewhere && (allowsOtherCluster || other !== undefined) ? [] : (backup.members ?? []);
  if (other === undefined) {
    return { check: describeRelation(backup, own, rescues), isOtherCluster: false, members };
  }
  const running = (await isAnyRunning(backup, member, ports)) ? ', and etcd still runs there' : '';
  const text = `the backup ${other}. It was saved from ${describeMembers(backup)}${running}`;
  const check = allowsOtherCluster
    ? cautionCheck(text)
    : failCheck(`${text}. Name a backup of this host's cluster, or add --allow-other-cluster`);
  return { check, isOtherCluster: true, members };
}

/** Checks the snapshot of a rescue, or else the backup that its salvage rests on. Without a WAL, a salvage takes any backup. */
export async function checkRescueSource(
  snapshot: ClusterIdentity | undefined,
  own: DataFacts | undefined,
  { reader, ...destination }: Required<Destination>,
  ports: RescuePorts,
): Promise<BackupOrigin | undefined> {
  const base = own?.salvage?.sources.find(({ kind }) => kind === 'backup');
  if (snapshot !== undefined) {
    // Such a salvage would confirm the backup that it was made from.
    return checkBackupOrigin(snapshot, base === undefined ? { ...destination, reader } : destination, ports);
  }
  if (base === undefined) {
    return undefined;
  }
  // A stored, encrypted or compressed backup is not fetched a second time, so only its members are compared.
  const backup = await withFile(base.path, (database) => readSnapshotIdentity({ database })).catch(() => ({
    members: own?.members,
  }));
  const origin = await checkBackupOrigin(backup, destination, ports);
  return origin.isOtherCluster ? origin : undefined;
}

function describeRelation(
  backup: ClusterIdentity,
  own: ClusterIdentity,
  rescues: readonly Rescue[],
): PlanCheck {
  const { relation, reason, conflictRevision, mayBeTwin } = compareClusters(backup, own, rescues);
  const saved = `the backup was saved from ${describeMembers(backup)}`;
  if (own.history === undefined) {
    return cautionCheck(`${saved}; this host has no data to compare it with`);
  }
  if (relation === 'unknown' || mayBeTwin || conflictRevision !== undefined) {
    return cautionCheck(`${saved}, and was compared with this host's data: ${reason}`);
  }
  return compareMembers(backup, own).sharesPeerUrl
    ? passCheck("the backup belongs to this host's cluster: members and sampled history agree")
    : cautionCheck(
        `${saved}, which this host does not know, but its sampled history agrees with this host's data`,
      );
}

export const describeMembers = ({ members = [] }: ClusterIdentity): string =>
  formatList(members.map(({ name, peerUrls }) => safeText(`${name} at ${peerUrls.join()}`.trim()))) ||
  'unknown members';

/** Only opens connections: another cluster must not get this cluster's credentials. */
async function isAnyRunning(
  { members = [] }: ClusterIdentity,
  own: LocalMember,
  { client }: RescuePorts,
): Promise<boolean> {
  const urls = members
    .flatMap(({ peerUrls }) => peerUrls)
    .filter((url) => !isLoopbackUrl(url) && !sharesUrl([url], own.peerUrls));
  return (await Promise.all(urls.map((url) => probePort(url, responseTimeoutMs(client))))).includes('open');
}
