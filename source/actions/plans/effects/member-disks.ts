import { dirname } from 'node:path';
import { findRunningMembers } from '../../../etcd/files/running-members.js';
import { machineHostFiles } from '../../../host/host-files.js';
import { readIds } from '../../../host/member-data/stored-ids.js';
import { observe } from '../../../host/observe.js';
import { findValue } from '../../../host/probe-result.js';
import type {
  ClusterEvidence,
  DiskEvidence,
  LocalInstallation,
} from '../../../triage/evidence/cluster/evidence.js';
import { findLocal, findMemberOnHost, listLocalViews } from '../../../triage/evidence/host/own-member.js';
import type { ReadHost } from '../../../triage/probe.js';
import { readDisks } from '../../../triage/probe-host.js';

/** The disks that this host can read, by the id of their member. */
export type MemberDisks = ReadonlyMap<bigint | undefined, readonly DiskEvidence[]>;

export const listProbedDisks = (evidence: ClusterEvidence): MemberDisks =>
  new Map(
    listLocalViews(evidence).flatMap((view) => {
      const [own, disks = []] = [findMemberOnHost(view), findValue(findLocal(view)?.disks)];
      return own === undefined || disks.length === 0 ? [] : [[own.id, disks] as const];
    }),
  );

export interface DiskPorts {
  readonly readHost?: ReadHost | undefined;
  /** The mount point of this machine's `/proc`. */
  readonly proc?: string;
}

/**
 * Finds the cluster's members on this host: by the host's configuration, or else by the ids in the WAL of each running
 * etcd. Returns a function that reads their disks. Neither rejects.
 */
export async function locateMemberDisks(
  evidence: ClusterEvidence,
  { readHost, proc = '/proc' }: DiskPorts,
): Promise<() => Promise<MemberDisks>> {
  const { installations } = evidence;
  if (installations !== undefined && listProbedDisks(evidence).size > 0) {
    const report = await readHost?.().catch(() => undefined);
    const measure = async (local: LocalInstallation) => ({
      ...local,
      disks: (local.etcd && (await report?.readDisks(local.etcd))) ?? local.disks,
    });
    return async () =>
      listProbedDisks({ ...evidence, installations: await Promise.all(installations.map(measure)) });
  }
  const files = machineHostFiles('/');
  const found = await observe('the search for running members', findRunningMembers(proc));
  const running = await Promise.all(
    (findValue(found)?.members ?? []).map(async ({ database, wal }) => {
      const directories = { dataDirectory: database ?? dirname(wal), walDirectory: wal };
      return { directories, ids: await readIds(files, directories) };
    }),
  );
  return async () => {
    const found = new Map<bigint, readonly DiskEvidence[]>();
    for (const { directories, ids } of running) {
      const disks = ids?.clusterId === evidence.clusterId ? await readDisks(files, directories) : undefined;
      if (ids !== undefined && disks?.known === true && disks.value.length > 0) {
        found.set(ids.memberId, disks.value);
      }
    }
    return found;
  };
}
