/** The evidence of a host whose Compose project `app` runs m1, m2 and m3 in a network of their own. */

import type { HostEtcd } from '../../../source/etcd/distributions/installation.js';
import type {
  ClusterEvidence,
  DiskEvidence,
  LocalInstallation,
  MemberEvidence,
} from '../../../source/triage/evidence/cluster/evidence.js';
import type { StartCause } from '../../../source/triage/evidence/start/cause.js';
import {
  clusterId,
  clusterOf,
  memberId,
  notRead,
  observed,
  probedAtMs,
  silentMember,
  withStatus,
} from './cluster-evidence.js';

export interface ContainerState {
  /** `removed` leaves a member without an installation. */
  readonly state?: 'running' | 'stopped' | 'restarting' | 'paused' | 'removed';
  /** `none` for an empty volume. */
  readonly revision?: number | 'none';
  readonly causes?: readonly StartCause[];
  /** The members with which its history has nothing in common. */
  readonly disjointFrom?: readonly number[];
  readonly createdAtMs?: number;
}

const urlsOf = (ordinal: number) => ({
  peerUrls: [`http://m${ordinal}:2380`],
  clientUrls: [`http://m${ordinal}:2379`],
});

export const containerOf = (
  ordinal: number,
  state: 'running' | 'stopped' | 'restarting' | 'paused',
): HostEtcd => ({
  installation: {
    kind: 'container',
    container: {
      runtime: 'docker',
      name: `app-m${ordinal}-1`,
      log: { kind: 'file', path: `/logs/m${ordinal}` },
      canStop: true,
    },
  },
  container: {
    state,
    restartPolicy: 'unless-stopped',
    restartCount: 0,
    hasOwnNetwork: true,
    compose: {
      project: 'app',
      service: `m${ordinal}`,
      files: ['/srv/app/compose.yaml'],
      directory: '/srv/app',
      environmentFiles: [],
      isSelfContained: true,
    },
  },
  name: `m${ordinal}`,
  peerUrls: urlsOf(ordinal).peerUrls,
  clientUrls: [`http://127.0.0.1:${ordinal}2379`],
  metricsUrls: [],
  quotaBytes: undefined,
  dataDirectory: `/volumes/m${ordinal}`,
});

function installationOf(ordinal: number, given: ContainerState): readonly LocalInstallation[] {
  const { state = 'running', revision = 21, causes = [], disjointFrom = [], createdAtMs } = given;
  if (state === 'removed') {
    return [];
  }
  const members = [1, 2, 3].map((each) => ({
    id: memberId(each),
    name: `m${each}`,
    isLearner: false,
    ...urlsOf(each),
  }));
  const stored =
    revision === 'none' ? undefined : { clusterId, memberId: memberId(ordinal), members, revision };
  const start = { causes, unchecked: [], lastRun: undefined, isThorough: true, examinedAtMs: probedAtMs };
  const conflicts = disjointFrom.map((each) => ({ key: `m${each}`, isDisjoint: true }));
  return [
    {
      key: `m${ordinal}`,
      etcd: containerOf(ordinal, state),
      comparison: { createdAtMs, conflicts },
      ...(state !== 'running' && { stored: observed(stored), isListening: state === 'paused', start }),
    },
  ];
}

export function composeHost(
  ...states: readonly [ContainerState, ContainerState, ContainerState]
): ClusterEvidence {
  const running = states.flatMap(({ state = 'running' }, at) => (state === 'running' ? at + 1 : []));
  const leader = running.length < 2 ? undefined : memberId(running[0] ?? 0);
  const members = states.map(({ revision = 21 }, at): MemberEvidence => {
    const member = running.includes(at + 1)
      ? withStatus(at + 1, { revision: Number(revision), leader })
      : silentMember(at + 1);
    return { ...member, ...urlsOf(at + 1), endpoint: `http://m${at + 1}:2379` };
  });
  return {
    ...clusterOf(members),
    ...(leader === undefined && { quorumRead: notRead('no leader') }),
    ...(running.length === 0 && {
      clusterId: undefined,
      membership: notRead('refused'),
      knownFrom: ['data'],
    }),
    host: { isSource: true, readAtMs: probedAtMs },
    installations: states.flatMap((state, at) => installationOf(at + 1, state)),
  };
}

/** Gives each local member its disk, in the order of the installations. */
export const withLocalDisks = (
  evidence: ClusterEvidence,
  ...disks: readonly Pick<DiskEvidence, 'device' | 'freeBytes'>[]
): ClusterEvidence => ({
  ...evidence,
  installations: evidence.installations?.map((local, at) => {
    const [disk, directory] = [disks[at], local.etcd?.dataDirectory ?? ''];
    const fields = { directory, holds: 'both', reservedBytes: 0, inodes: undefined } as const;
    return {
      ...local,
      disks: disk === undefined ? notRead('the disk hangs') : observed([{ ...fields, ...disk }]),
    };
  }),
});

/** Moves the data of each container into its writable layer. */
export const withoutVolumes = (evidence: ClusterEvidence): ClusterEvidence => ({
  ...evidence,
  installations: evidence.installations?.map(({ etcd, ...local }) => ({
    ...local,
    etcd: etcd?.container && { ...etcd, container: { ...etcd.container, dataInLayer: etcd.dataDirectory } },
  })),
});
