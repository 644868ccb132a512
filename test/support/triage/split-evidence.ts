import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import type { ClusterSide, Rival, SideWrites } from '../../../source/triage/evidence/split-brain/evidence.js';
import { clusterId, memberOf, probedAtMs } from './cluster-evidence.js';

function sideOf(id: bigint, revision: number, ...ordinals: readonly number[]): ClusterSide {
  const members = ordinals.map((ordinal) => memberOf(ordinal));
  return {
    clusterId: id,
    running: members.map(({ name, peerUrls }) => ({ name, peerUrl: peerUrls.join() })),
    absent: [],
    hasQuorum: true,
    endpoint: members[0]?.endpoint,
    revision,
  };
}

const writesOf = (key: string): SideWrites => ({
  written: { count: 1, examples: [key] },
  deleted: { count: 0, examples: [] },
});

/** m1 runs alone, and m2 and m3 run as another cluster. */
export function splitOf(rival: Partial<Rival> = {}): ClusterEvidence['split'] {
  const fork = { revision: 60, own: writesOf('/app/a'), rival: writesOf('/app/b'), isComplete: true };
  return {
    own: sideOf(clusterId + 1n, 63, 1),
    rivals: [{ ...sideOf(clusterId, 66, 2, 3), wiped: undefined, fork, ...rival }],
    readAtMs: probedAtMs,
  };
}
