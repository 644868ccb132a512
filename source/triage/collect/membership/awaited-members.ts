/** The members that a restore has removed. `--initial-cluster` cannot name them: it also has members that left on purpose. */

import { join } from 'node:path';
import { dayMs } from '../../../base/text/quantities.js';
import { createMember } from '../../../etcd/connect/members/merge-members.js';
import type { MemberSearch } from '../../../etcd/connect/members/read-members.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { Rescue } from '../../../etcd/identity/compare-clusters.js';
import { readRescues, recordRescue } from '../../../etcd/identity/rescue-record.js';
import type { HostFiles } from '../../../host/host-files.js';
import { readDatabase } from '../../../host/member-data/membership.js';
import { observeOrDefault } from '../../../host/observe.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findLocal } from '../../evidence/host/own-member.js';

type Environment = MemberSearch['environment'];

const findRescue = async ({ clusterId }: ClusterEvidence, environment: Environment) =>
  (await readRescues(environment)).find((rescue) => rescue.clusterId === clusterId);

/** Never rejects, because a restore has worked even if its reminder cannot be written. */
export async function recordAwaitedMembers(
  removed: NonNullable<Rescue['removed']>,
  evidence: ClusterEvidence,
  environment: Environment,
): Promise<void> {
  const rescue = removed.length === 0 ? undefined : await findRescue(evidence, environment);
  if (rescue !== undefined) {
    await recordRescue({ ...rescue, removed }, environment).catch(() => undefined);
  }
}

/** Empty a day after the restore, or once the new cluster has removed a member: its size is then the operator's choice. */
export async function readAwaitedMembers(
  host: HostFiles,
  evidence: ClusterEvidence,
  environment: Environment,
): Promise<readonly KnownMember[]> {
  const rescue = await findRescue(evidence, environment);
  const directory = findLocal(evidence)?.etcd?.dataDirectory;
  if (rescue?.removed === undefined || directory === undefined || evidence.probedAtMs - rescue.atMs > dayMs) {
    return [];
  }
  const reading = host.actualPath(join(directory, 'member/snap/db')).then(readDatabase);
  const database = await observeOrDefault(
    { probe: 'reading the removed members', hides: 'member' },
    reading,
    undefined,
  );
  return database?.hasRemovedMembers === false ? rescue.removed.map(createMember) : [];
}
