/** Evidence of a host whose member m1 does not start. */

import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import type { StartCause } from '../../../source/triage/evidence/start/cause.js';
import {
  clusterId,
  clusterOf,
  hostOf,
  memberId,
  probedAtMs,
  silentMember,
  withStatus,
} from './cluster-evidence.js';
import { withLocal } from './local.js';

const failed = { known: false, why: { reason: 'unreachable', message: 'refused' } } as const;
const host = {
  ...hostOf(),
  stored: { known: true, value: { clusterId, memberId: memberId(1), members: [] } },
  isListening: false,
} as const;

export const aloneAndDown = clusterOf([silentMember(1)], {
  quorumRead: failed,
  membership: failed,
  knownFrom: ['data'],
  host,
});

export const downWithQuorum = clusterOf(
  [silentMember(1), ...[2, 3].map((ordinal) => withStatus(ordinal, { leader: memberId(2) }))],
  { host },
);

export const staleDatabase: StartCause = {
  id: 'stale-database',
  concerns: 'data',
  title: 'its database is older than its last Raft snapshot',
  evidence: '/var/lib/etcd/member/snap/db has entry 64, and the snapshot entry 105',
};

export const wrongOwner: StartCause = {
  id: 'wrong-owner',
  concerns: 'host',
  title: 'its data belongs to root, and etcd runs as etcd',
  evidence: '/var/lib/etcd has mode 700',
  details: {
    kind: 'denied-data',
    user: 'etcd:',
    trees: ['/var/lib/etcd'],
    separatePaths: [],
    hasWrongOwner: true,
    hasWrongMode: false,
    hasWal: true,
  },
};

export const withStartCause = (
  evidence: ClusterEvidence,
  ...causes: readonly StartCause[]
): ClusterEvidence =>
  withLocal({
    ...evidence,
    start: { causes, unchecked: [], lastRun: undefined, isThorough: true, examinedAtMs: probedAtMs },
  });
