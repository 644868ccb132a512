/** Brings the members and the version of a salvaged cluster up to the end of its log. */

import {
  ClusterMemberAttrSetRequest,
  ClusterVersionSetRequest,
} from '../../../../proto/generated/membershippb.js';
import { ConfChange, ConfState, type Entry, EntryType } from '../../../../proto/generated/raftpb.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import { decodeProposal } from '../../../server/proposals/proposal-codec.js';
import type { Cluster } from '../../../storage/membership/cluster.js';
import type { StoredState } from '../database/stored-state.js';
import type { Examination } from '../examination.js';

/** @param cluster has what the stored state has */
export function updateMembership(
  cluster: Cluster,
  state: StoredState,
  { snapshots, evidence }: Examination,
): void {
  const { log, outline } = evidence;
  const isWhole = state.buckets.get('members')?.isWhole === true;
  const reach = log?.entries.findReach(state.index) ?? state.index;
  const snapshot = snapshots.find(
    ({ index, contents }) => (contents?.members.length ?? 0) > 0 && (!isWhole || index > reach),
  );
  const members = snapshot?.contents?.members;
  for (const { id } of cluster.members().filter(({ id }) => members?.every((member) => member.id !== id))) {
    cluster.remove(id);
  }
  for (const member of members?.filter(({ id }) => cluster.member(id) === undefined) ?? []) {
    unlessMalformed(() => cluster.add(member));
  }
  const known = snapshot?.index ?? (isWhole ? state.index : 0);
  for (const entry of outline.clusterEntries) {
    // The last name and version count, whatever the state has.
    if (entry.index > (entry.type === EntryType.EntryConfChange || isWhole ? known : 0)) {
      applyClusterEntry(cluster, entry);
    }
  }
  if (cluster.confState !== undefined) {
    updateConfState(cluster);
  }
}

export function updateConfState(cluster: Cluster): void {
  const list = (areLearners: boolean) =>
    cluster.members().flatMap(({ id, isLearner }) => (isLearner === areLearners ? id : []));
  cluster.setConfState(ConfState.create({ voters: list(false), learners: list(true) }));
}

/** Applies a change of the members, of their names or of the version. Other entries change nothing. */
export function applyClusterEntry(cluster: Cluster, entry: Entry): void {
  unlessMalformed(() => apply(cluster, entry));
}

function apply(cluster: Cluster, { type, data }: Entry): void {
  if (type === EntryType.EntryConfChange) {
    cluster.change(ConfChange.decode(data), Number.POSITIVE_INFINITY);
    return;
  }
  const { kind, body } = decodeProposal(data);
  if (kind === 'clusterVersionSet') {
    cluster.setVersion(ClusterVersionSetRequest.decode(body).ver);
  } else if (kind === 'clusterMemberAttrSet') {
    const { memberID, memberAttributes } = ClusterMemberAttrSetRequest.decode(body);
    cluster.setAttributes(memberID, memberAttributes?.name ?? '', memberAttributes?.clientUrls ?? []);
  }
}
