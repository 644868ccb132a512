import { parseVersion } from '../../../../node-core/shared/etcd-version.js';

/**
 * A bug in some releases of etcd 3 that can lose or corrupt data. Source: etcd's changelogs and postmortems.
 */
export interface Defect {
  readonly minor: number;
  /** Missing if the minor version has had it from its first release. */
  readonly firstPatch?: number;
  readonly fixedPatch: number;
  readonly what: string;
  /**
   * `cluster`: only clusters with several members are affected. `single`: only clusters with one voter are affected.
   */
  readonly affects: 'all' | 'cluster' | 'single';
  /** True when it happens only while a member is defragmented. */
  readonly isOfDefragmentation?: boolean;
  /** True when the checks that etcdscope makes before a defragmentation prevent it. */
  readonly isGuarded?: boolean;
  /** True when it needs a rare coincidence. Triage then mentions it, but does not warn. */
  readonly isRare?: boolean;
}

const whileReceiving = {
  what: 'a member that is defragmented while it receives a Raft snapshot can be corrupted',
  affects: 'cluster',
  isOfDefragmentation: true,
  isGuarded: true,
} as const;

const withAuth = {
  what: 'a member that is added while auth is enabled can hold different data',
  affects: 'cluster',
} as const;

const whenAlone = {
  what: 'a single voting member can lose a write that it has acknowledged when it is killed',
  affects: 'single',
} as const;

const whileCompacting = {
  what: 'the revision of a member can go back when it is killed during a compaction',
  affects: 'all',
  isRare: true,
} as const;

const withStalledLeader = {
  what: 'a former leader whose disk stalled can revoke live leases, which deletes their keys',
  affects: 'cluster',
  isRare: true,
} as const;

/** The numbers in the comments refer to etcd's pull requests. */
const defects: readonly Defect[] = [
  // 11613
  {
    minor: 4,
    fixedPatch: 4,
    what: 'a defragmentation after an interrupted one can corrupt the database',
    affects: 'all',
    isOfDefragmentation: true,
  },
  // 11652
  {
    minor: 4,
    fixedPatch: 8,
    what: 'a member that restarts while auth is enabled can hold different data afterwards',
    affects: 'cluster',
  },
  // 11888
  {
    minor: 4,
    fixedPatch: 8,
    what: 'a member that is killed while it saves a Raft snapshot may not start again',
    affects: 'all',
  },
  // 14423, 14424
  { minor: 4, fixedPatch: 21, ...whenAlone },
  { minor: 5, fixedPatch: 5, ...whenAlone },
  // 17864, 17865
  { minor: 4, fixedPatch: 32, ...whileCompacting },
  { minor: 5, fixedPatch: 14, ...whileCompacting },
  // 17465, 17425
  { minor: 4, fixedPatch: 31, ...withStalledLeader },
  { minor: 5, fixedPatch: 13, ...withStalledLeader },
  // 18799
  {
    minor: 5,
    firstPatch: 5,
    fixedPatch: 17,
    what: 'a transaction that fails inside a member can be applied in part',
    affects: 'all',
    isRare: true,
  },
  {
    minor: 5,
    fixedPatch: 3,
    what: 'committed writes can be lost when a member is killed under load',
    affects: 'all',
  },
  {
    minor: 5,
    fixedPatch: 6,
    what: 'a member that is killed while it defragments can hold different data afterwards',
    affects: 'cluster',
    isOfDefragmentation: true,
  },
  { minor: 5, firstPatch: 5, fixedPatch: 6, ...withAuth },
  { minor: 4, firstPatch: 20, fixedPatch: 22, ...withAuth },
  { minor: 4, fixedPatch: 38, ...whileReceiving },
  { minor: 5, fixedPatch: 23, ...whileReceiving },
  { minor: 6, fixedPatch: 5, ...whileReceiving },
];

/** Returns the defects of a version that affect a cluster with these members. */
export function findDefects(
  versionText: string,
  members: readonly { readonly isLearner: boolean }[],
): readonly Defect[] {
  const version = parseVersion(versionText);
  if (version?.major !== 3) {
    return [];
  }
  const voters = members.filter(({ isLearner }) => !isLearner).length;
  const isAffected = { all: true, cluster: members.length > 1, single: voters === 1 };
  return defects.filter(
    ({ minor, firstPatch = 0, fixedPatch, affects }) =>
      version.minor === minor &&
      version.patch >= firstPatch &&
      version.patch < fixedPatch &&
      isAffected[affects],
  );
}

/**
 * Returns the first release without these defects, such as `3.5.23`. All of them must be of one minor
 * version.
 */
export function findFixedVersion(known: readonly Defect[]): string {
  return `3.${known[0]?.minor}.${Math.max(...known.map(({ fixedPatch }) => fixedPatch))}`;
}
