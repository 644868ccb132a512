import { createRescuedClusterId } from '../../../node-core/formats/membership/rescued-cluster.js';
import type { StoredCluster } from '../../../source/host/member-data/stored-cluster.js';
import type { ProbeResult } from '../../../source/host/probe-result.js';
import { message } from '../../../source/messages/message.js';
import { hostCommand } from '../../../source/messages/typed-command.js';
import type { StoreContents, StoreEvidence } from '../../../source/triage/evidence/backups/stores.js';
import type {
  ClusterEvidence,
  HostChecks,
  KeptHistory,
  MemberEvidence,
  MemberStatus,
  SeenCluster,
} from '../../../source/triage/evidence/cluster/evidence.js';
import type { ChangedFiles } from '../../../source/triage/evidence/configuration/changed-files.js';
import type { LogEvidence } from '../../../source/triage/evidence/logs/evidence.js';
import type { OwnRow, PeerResponse, PeerRow } from '../../../source/triage/evidence/peers/evidence.js';
import type { StartCause } from '../../../source/triage/evidence/start/cause.js';
import type { CauseDetails } from '../../../source/triage/evidence/start/details.js';
import type { etcdRules } from '../../../source/triage/rules/etcd-rules.js';
import { foughtOverObject, largeHotKey, withBusyKey } from './busy-keys.js';
import {
  calmHistory,
  clusterId,
  clusterOf,
  dayMs,
  hostOf,
  memberId,
  memberOf,
  membersOf,
  observed,
  probedAtMs,
  silentMember,
  stallOf,
  unstartedMember,
  withIssuer,
  withMetrics,
  withStatus,
} from './cluster-evidence.js';
import { kineOf } from './kine-evidence.js';
import { contendedCpu, withBusyClient, withCounts, withHostLoad } from './load-evidence.js';
import { type EvidenceChange, flatten, withLocal } from './local.js';
import { memberResponse, rowOf } from './peer-table.js';
import { lossyTraffic, withReadSeries } from './read-series.js';
import { withSteadyCalls } from './refused-calls.js';
import { splitOf } from './split-evidence.js';
import { aloneAndDown, downWithQuorum, staleDatabase, withStartCause, wrongOwner } from './start-causes.js';
import { runOf, startingUnit, withUnit } from './unit-runs.js';

const fiveMinutesMs = 300_000;

const storeUrl = 's3://state/prod/backups/etcd/main/';

/** Example clusters with faults, by the rule that finds them. */
export const exampleClusters: Readonly<Record<(typeof etcdRules)[number]['id'], readonly ClusterEvidence[]>> =
  {
    'split-brain': [splitOf(), splitOf({ wiped: 'rival' }), splitOf({ hasQuorum: false })].map((split) =>
      clusterOf([memberOf(1)], { split }),
    ),
    'sql-store': [
      { ...kineOf({}), members: [silentMember(1)] },
      { ...kineOf({}), members: [...kineOf({}).members, silentMember(2)] },
      withKineHistory({
        known: false,
        why: { reason: 'failed', message: 'database disk image is malformed' },
      }),
      withKineHistory({
        known: true,
        value: { revisions: 68, backlogAgeMs: undefined, idleMs: fiveMinutesMs },
      }),
    ],
    'sql-disk': [
      kineOf({ freeInodes: 3 }),
      kineOf({ freeBytes: 90e6 }),
      kineOf({ freeBytes: 300e6, usedBytes: 900e6 }),
    ],
    'sql-compaction': [kineOf({ revisions: 4_210_000, backlogAgeMs: 19 * dayMs })],
    'sql-size': [kineOf({ usedBytes: 6.2e9 }), kineOf({ walBytes: 3.1e9 })],
    'same-cluster': [
      clusterOf(
        [1, 2, 3].map((ordinal) => withStatus(ordinal, { revision: 1_204 })),
        {
          seenBefore: seenBefore(clusterId - 1n, [
            {
              path: '/mnt/master-vol-0a1b/data-trashcan/kx3Tz',
              revision: 29_253_467,
              writtenAtMs: probedAtMs - 2 * 3_600_000,
            },
          ]),
        },
      ),
      clusterOf(
        [1, 2, 3].map((ordinal) => withStatus(ordinal, { revision: 28_100_000 })),
        {
          seenBefore: seenBefore(clusterId, []),
        },
      ),
      {
        ...clusterOf(membersOf(3), { seenBefore: seenBefore(clusterId, []) }),
        clusterId: createRescuedClusterId(29_250_112, 1),
      },
      {
        ...clusterOf([silentMember(1, 'other-cluster'), silentMember(2), silentMember(3)]),
        replacedBy: {
          clusterId: clusterId + 1n,
          ownId: clusterId,
          endpoints: ['https://10.0.0.1:2379'],
          isAlone: true,
        },
      },
    ],
    clock: [withClock(367, 2), withClock(-10, -50)],
    repair: [
      clusterOf(membersOf(3), {
        host: {
          ...hostOf(),
          repair: observed({
            title: 'Join m1 to the cluster again',
            doneSteps: 5,
            steps: 6,
            nextStep: 'Promote m1 once it has caught up',
            processId: undefined,
          }),
        },
      }),
    ],
    'host-configuration': [
      withHostChecks({
        setup: {
          causes: [],
          unchecked: [],
          remarks: [
            {
              id: 'ignored-key',
              concerns: 'configuration',
              title: 'etcd ignores the key max_wals',
              evidence: 'max_wals in /etc/etcd/etcd.yml:4',
              details: {
                kind: 'ignored-key',
                key: {
                  key: 'max_wals',
                  section: undefined,
                  nearest: { key: 'max-wals', flag: 'max-wals', section: undefined },
                  problem: undefined,
                },
                isDuplicate: false,
                movesData: false,
              },
            },
          ],
        },
      }),
      clusterOf([memberOf(1)], { host: { ...hostOf(), membersBeforeRescue: membersOf(3) } }),
      clusterOf([memberOf(1)], { host: { ...hostOf(), awaitedMembers: membersOf(3).slice(1) } }),
      clusterOf(membersOf(3), {
        host: hostOf({
          settings: new Map([
            ['listen-client-urls', 'https://10.0.0.241:2379,http://127.0.0.1:2379'],
            ['trusted-ca-file', '/etc/etcd/ca.pem'],
          ]),
        }),
      }),
      clusterOf(membersOf(3), { host: hostOf({ settings: new Map([['enable-grpc-gateway', 'false']]) }) }),
      clusterOf(membersOf(3), { host: hostOf({ forceNewClusterIn: ['/etc/default/etcd'] }) }),
      clusterOf([memberOf(1, { peerUrls: ['http://localhost:2380'] })], { host: hostOf() }),
      clusterOf(membersOf(3), {
        host: {
          ...hostOf(),
          absentMounts: observed([
            { point: '/var/lib/etcd', device: '/dev/sdb1', place: '/etc/fstab:4', unit: undefined },
          ]),
        },
      }),
    ],
    'start-failure': [
      withStartCause(aloneAndDown, staleDatabase),
      withStartCause(downWithQuorum, staleDatabase),
      withStartCause(downWithQuorum, wrongOwner),
    ],
    quorum: [
      clusterOf([memberOf(1), silentMember(2), silentMember(3)], { quorumRead: noResponse() }),
      clusterOf(membersOf(3), { quorumRead: noResponse() }),
    ],
    leader: [
      clusterOf([1, 2, 3].map((ordinal) => withStatus(ordinal, { leader: undefined }))),
      clusterOf([memberOf(1), memberOf(2), withStatus(3, { leader: undefined, term: 37 })]),
    ],
    alarms: [
      withAlarm('NOSPACE', 2, { dbSize: 2 * 1024 ** 3 }),
      withAlarm('NOSPACE', 2),
      withAlarm('CORRUPT', 3),
      withAlarm('7', 3),
    ],
    data: [withHashes([1, 1, 2])],
    'member-answers': [
      clusterOf(
        [1, 2, 3].map((ordinal) => silentMember(ordinal)),
        { quorumRead: noResponse() },
      ),
      clusterOf([memberOf(1), memberOf(2), silentMember(3)]),
      withDownMember({ clusterId, memberId: memberId(1), members: [] }),
      withDownMember(undefined),
      withDownMember({ clusterId, memberId: memberId(1), members: [], revision: 30_000_000 }, false),
      withMemberOutOfReach({ host: hostOf() }),
      withMemberOutOfReach({}),
      withDownMember({ clusterId: clusterId - 1n, memberId: memberId(1), members: [] }),
      withDownMember({ clusterId, memberId: memberId(9), members: [] }),
      {
        ...withDownMember(undefined),
        members: [silentMember(1)],
        knownFrom: ['configuration'],
        quorumRead: noResponse(),
      },
      clusterOf([...membersOf(3), { ...silentMember(4), isLearner: true }]),
      clusterOf([...membersOf(3), unstartedMember(4)]),
      clusterOf(
        [1, 2, 3].map((ordinal) => silentMember(ordinal, 'tls')),
        { quorumRead: noResponse() },
      ),
      clusterOf([memberOf(1), memberOf(2), silentMember(3, 'tls')]),
    ],
    endpoints: [
      withOtherCluster(memberId(3), 'm3'),
      withOtherCluster(undefined, 'x1'),
      { ...withOtherCluster(undefined, 'x1'), isUndecided: true },
      clusterOf([memberOf(1)], {
        isUndecided: true,
        deadEndpoints: [{ endpoint: 'https://10.0.0.242:2379', message: 'it refuses connections' }],
      }),
      clusterOf(membersOf(3), { strangers: [{ endpoint: 'https://10.9.9.9:2379', memberId: 5n }] }),
      clusterOf(membersOf(3), { cutOff: 'https://10.9.9.9:2379 refuses connections.' }),
      clusterOf(membersOf(3), {
        deadEndpoints: [{ endpoint: 'https://10.9.9.9:2379', message: 'it refuses connections' }],
      }),
      clusterOf([memberOf(1), memberOf(2), memberOf(3, { clientUrls: ['https://127.0.0.1:2379'] })]),
    ],
    'left-over-members': [withLeftOverMember()],
    supervisor: [
      withHostChecks({
        services: observed({
          running: [],
          causes: [
            {
              id: 'kubelet-down',
              concerns: 'host',
              title: 'the kubelet is frozen',
              evidence: 'process 812 has the state T: a signal has stopped it',
              details: { kind: 'stopped-process', pid: 812, name: 'the kubelet' },
            },
          ],
        }),
      }),
    ],
    'changed-files': [
      withChangedFiles({}),
      withChangedFiles({
        clientRefusal: 'https://10.0.0.241:2379 answers the client certificate with an alert',
      }),
      withChangedFiles({
        leavesData: true,
        edited: [{ flag: 'data-dir', running: '/var/lib/etcd', configured: '/data/etcd' }],
      }),
    ],
    'member-setup': [
      withSetupFault('port-blocked', 'a firewall on this host blocks 10.0.0.241:2379', {
        kind: 'blocked-ports',
        ports: '2379',
        tools: [],
      }),
      withSetupFault('certificate-names', 'its server certificate lacks 10.0.0.241', {
        kind: 'lacking-names',
        needed: ['10.0.0.241'],
        role: 'peer',
        canKubeadmSign: false,
      }),
      withSetupFault('missing-file', 'its data files were deleted while it runs', { kind: 'deleted-data' }),
      withSetupFault('duplicate-manifest', 'it runs on /var/lib/etcd, but etcd.yaml names /var/data/etcd', {
        kind: 'running-copy',
        manifestName: 'etcd.yaml',
      }),
    ],
    membership: [
      {
        ...withHostLog({ clusterMismatch: { line: 'request cluster ID mismatch', count: 40 } }),
        split: { rivals: [], readAtMs: probedAtMs },
      },
    ],
    'member-reads': [clusterOf(membersOf(3), { memberReads: [{ id: memberId(3), result: noResponse() }] })],
    'peer-paths': [
      ...(['authority', 'expired', 'address', 'usage', 'name', 'missing', 'unknown'] as const).flatMap(
        (reason) =>
          (['this-host', 'peer'] as const).map((by) =>
            withBrokenPaths({ kind: 'tls-fails', refusal: { by, reason }, detail: 'CERT_REJECTED' }),
          ),
      ),
      withBrokenPaths(memberResponse, { dialError: { line: 'proxyconnect tcp: connection refused' } }),
      withBrokenPaths(memberResponse, {}, { url: 'https://10.0.0.241:2380', closure: 'blocked' }),
      withBrokenPaths({ kind: 'unknown-name', isFinal: false }),
      withBrokenPaths({ kind: 'no-route' }),
      withBrokenPaths({ kind: 'silent' }, { sign: { kind: 'port', port: 22 } }),
      withBrokenPaths({ kind: 'refused' }, { sign: { kind: 'port', port: 2379 } }),
      withBrokenPaths({ kind: 'stalls', losesLargePackets: true }),
      withBrokenPaths({ kind: 'other-scheme', served: 'http' }),
      withBrokenPaths({ kind: 'hangs-up' }),
      withBrokenPaths({ kind: 'other-cluster', clusterId: 1n, members: [] }),
      withBrokenPaths({ kind: 'silent' }, { movedTo: 'https://10.8.0.2:2380' }),
    ],
    'peer-connections': [clusterOf([withMetrics(1), withCutConnection(2, 3), withCutConnection(3, 2)])],
    'raft-lag': [withLog({ raftIndex: 31_198_118, appliedIndex: 31_198_118 })],
    'apply-lag': [
      withLog({ appliedIndex: 31_198_118, revision: 29_247_467 }),
      withLog({ appliedIndex: 31_198_118 }),
    ],
    stalls: [
      clusterOf(membersOf(3), {
        host: hostOf(),
        hasReadTimeout: true,
        defragmentationFile: '/var/lib/etcd/member/snap/db.tmp.4711',
      }),
      clusterOf(
        [1, 2, 3].map((ordinal) => withMetrics(ordinal)),
        { stalls: [stallOf(2, 12_000, { haveOthersResponded: true })] },
      ),
    ],
    'response-times': [withSlowMember()],
    'host-resources': [
      withHostLoad(contendedCpu),
      withHostLoad({ seconds: 6, cpuLimit: { cores: 0.1, throttled: 0.9 } }),
      withHostLoad({ steal: 0.6 }),
      withHostLoad({ majorFaults: 800, memoryLimit: { bytes: 512e6, isReached: true } }),
    ],
    clients: [withBusyClient(40e6)],
    leaks: [
      withCounts('etcd_debugging_mvcc_watcher_total', [2_000, 6_000, 10_000, 14_000], fiveMinutesMs),
      withCounts('etcd_debugging_mvcc_watcher_total', [14_000, 14_000], fiveMinutesMs),
      withCounts('etcd_debugging_lease_granted_total', [2_000, 6_000, 10_000, 14_000], fiveMinutesMs),
    ],
    'disk-speed': [
      clusterOf([withMetrics(1), withMetrics(2), withSlowDisk(3)]),
      clusterOf([withMetrics(1), withMetrics(2), withMetrics(3, { walFsync: [[0.05, 900]] })]),
    ],
    'disk-space': [
      withFreeDisk(1e6),
      withFreeDisk(130e6),
      withFreeDisk(1e10, 3),
      withFreeDisk(1e10, 20_000),
      withFreeDisk(0, 1e6, 5e9),
    ],
    'open-files': [
      clusterOf([withMetrics(1, { values: { process_open_fds: 60_000 } }), withMetrics(2), withMetrics(3)]),
    ],
    quota: [
      clusterOf([1, 2, 3].map((ordinal) => withStatus(ordinal, { dbSize: 1.8 * 1024 ** 3 }))),
      withGrowth(),
    ],
    'hot-keys': [withBusyKey(largeHotKey), withBusyKey(foughtOverObject)],
    certificates: [withCertificate(20), withCertificate(-2), withCertificate(400)],
    'certificate-files': [
      withCertificateFile(5),
      withCertificateFile(-2),
      withCertificateFile(400),
      withProblem('it holds no PEM certificate'),
    ],
    'leader-stability': [withElections(3)],
    'packet-loss': [withReadSeries({ traffic: lossyTraffic })],
    'peer-speed': [clusterOf([withMetrics(1), withMetrics(2), withSlowNetwork(3, 1)])],
    proposals: [clusterOf([withFailedWrites(1), withMetrics(2), withMetrics(3)])],
    refusals: [
      withSteadyCalls({ 'Range Unauthenticated': 15 }),
      withSteadyCalls({ 'Txn InvalidArgument': 2, 'Txn OK': 8 }),
    ],
    memory: [withLittleMemory()],
    'member-errors': [clusterOf([memberOf(1), memberOf(2), withStatus(3, { errors: ['etcdserver: …'] })])],
    learner: [withLearner(31_204_118), withLearner(20_000_000), onlyLearner()],
    differences: [
      withVersions('3.6.16', '3.6.16', '3.6.12'),
      clusterOf([
        memberOf(1),
        memberOf(2),
        withStatus(3, { quota: { kind: 'reported', bytes: 8 * 1024 ** 3 } }),
      ]),
      clusterOf([memberOf(1), memberOf(2), memberOf(3, { clientUrls: ['http://10.0.0.243:2379'] })]),
      clusterOf([withIssuer(1, 'CN=new-ca'), withIssuer(2, 'CN=old-ca'), withIssuer(3, 'CN=old-ca')]),
    ],
    versions: [
      withLocal({
        ...withVersions('3.5.21', '3.5.21', '3.5.21'),
        host: { ...hostOf(), storedDowngradeTo: '3.4.0' },
      }),
      withVersions('3.6.16', '3.7.4', '3.7.4'),
      withVersions('3.5.25', '3.6.16', '3.6.16'),
      withVersions('3.5.32', '3.7.4', '3.7.4'),
      withDowngrade('3.7.0'),
      withDowngrade('3.6.0'),
      withVersions('3.5.5', '3.5.5', '3.5.5'),
      withVersions('3.6.4', '3.6.4', '3.6.4'),
    ],
    backups: [
      withBackup(4, 3_600_000),
      withBackup(undefined, undefined),
      withFutureBackup(),
      withFailedBackupUnit(),
    ],
    'backup-store': [
      withStore({}, { kind: 'not-asked' }),
      withStore({
        newest: [
          {
            path: `${storeUrl}2026-11-17T09:45:00Z-000977/etcd.backup.gz`,
            savedAtMs: probedAtMs - 4 * dayMs,
          },
        ],
      }),
      withStore({ lostFiles: ['etcd-cluster-created', 'etcd-cluster-spec'] }),
      withStore({ lostFiles: ['etcd-cluster-created'], emptyFiles: ['etcd-cluster-created'] }),
      withStore({ lostFiles: ['etcd-cluster-spec'] }),
      withStore({ newest: [] }),
      withStore({
        broken: {
          path: `${storeUrl}2026-11-21T10:00:00Z-001362/etcd.backup.gz`,
          savedAtMs: probedAtMs,
          reason: 'it is empty',
        },
      }),
      withStore({ gap: 'the delta after revision 29,250,112 is missing' }),
      withStore({}, { kind: 'unusable', reason: 'the bucket does not exist' }),
      withMissingUpload(),
      withStore({
        threats: [{ ruleId: 'tidy', target: 'control', days: 90, atMs: probedAtMs + 12 * dayMs }],
      }),
      withStore({ threats: [{ ruleId: 'tidy', target: 'backups', atMs: probedAtMs + 12 * dayMs }] }),
    ],
    fragmentation: [
      clusterOf([1, 2, 3].map((ordinal) => withStatus(ordinal, { dbSize: 1.2e9, dbSizeInUse: 120e6 }))),
    ],
    'slow-requests': [
      withHostLog({
        slowRequests: {
          source: 'the journal of etcd',
          groups: [
            {
              request: 'range /registry/secrets/',
              delay: 'size',
              count: 42,
              totalMs: 50_000,
              longestMs: 2_400,
              largestBytes: 63e6,
              clients: ['10.0.0.5'],
            },
          ],
          verySlow: { count: 42, minutes: 10 },
          syncsMs: [],
        },
      }),
    ],
    'unit-limit': [withUnit(startingUnit, [runOf(30)])],
    'crash-loop': [
      withHostLog({
        restarts: 4,
        cgroupConflict:
          'the kubelet has the cgroup driver systemd, but /etc/containerd/config.toml has SystemdCgroup = false',
        failedRuns: [
          {
            startMs: probedAtMs - 90_000,
            endMs: probedAtMs - 30_000,
            hasServed: true,
            isStopped: true,
            fatal: undefined,
            cause: undefined,
          },
        ],
      }),
      ...[true, false].map((hasServed) =>
        withHostLog({
          failedRuns: [3, 2, 1].map((ago) => ({
            startMs: undefined,
            endMs: probedAtMs - ago * fiveMinutesMs,
            hasServed,
            isStopped: false,
            fatal: '"failed to commit tx: no space left on device"',
            cause: 'its disk is full',
          })),
        }),
      ),
    ],
    'member-count': [clusterOf(membersOf(4)), clusterOf([memberOf(1)])],
    metrics: [
      clusterOf([
        withMetrics(1),
        withMetrics(2),
        memberOf(3, {
          metrics: {
            known: false,
            why: {
              reason: 'failed',
              message: 'https://10.0.0.243:2379/metrics responds with HTTP status 404',
            },
          },
        }),
      ]),
    ],
  };

function seenBefore(id: bigint, olderData: SeenCluster['olderData']): SeenCluster {
  return { clusterId: id, revision: 29_253_467, seenAtMs: probedAtMs - dayMs, olderData };
}

function withBackup(daysAgo: number | undefined, usualGapMs: number | undefined): ClusterEvidence {
  const path = '/var/backups/etcd';
  const file = `${path}/etcdscope-cdf818194e3a8c32-20261121T094400Z-rev29250112.db`;
  const newest =
    daysAgo === undefined
      ? undefined
      : { path: file, savedAtMs: probedAtMs - daysAgo * dayMs, state: 'checked' as const };
  return clusterOf(membersOf(3), { backups: [{ path, newest, usualGapMs, problem: undefined }] });
}

function withStore(
  changes: Partial<StoreContents>,
  state: StoreEvidence['state'] = { kind: 'read' },
): ClusterEvidence {
  const newest = [{ path: `${storeUrl}2026-11-21T09:45:00Z-001361/etcd.backup.gz`, savedAtMs: probedAtMs }];
  const read = {
    url: storeUrl,
    checkedAtMs: probedAtMs,
    newest,
    usualGapMs: 900_000,
    lostFiles: [],
    ...changes,
  };
  const contents = state.kind === 'read' ? read : undefined;
  return clusterOf(membersOf(3), {
    stores: [{ name: storeUrl, uploader: 'kops', isMain: true, state, contents }],
  });
}

function withFailedBackupUnit(): ClusterEvidence {
  const error = 'Error: context deadline exceeded';
  const output = { lastLine: error, errorLine: error, savedPath: undefined };
  const lastRun = { startedAtMs: probedAtMs - 600_000, hasFailed: true, exitCode: 1, output };
  return clusterOf(membersOf(3), {
    backupUnits: [{ name: 'etcd-backup.service', usesEtcdscope: false, directories: [], lastRun }],
  });
}

function withFutureBackup(): ClusterEvidence {
  const { backups = [], ...evidence } = withBackup(undefined, undefined);
  return {
    ...evidence,
    backups: backups.map((each) => ({ ...each, futureDated: `${each.path}/tomorrow.db` })),
  };
}

/** The local backups are hourly, and the last upload is two days old. */
function withMissingUpload(): ClusterEvidence {
  const { stores = [] } = withStore({
    newest: [{ path: `${storeUrl}old.db`, savedAtMs: probedAtMs - 2 * dayMs }],
  });
  return {
    ...withBackup(0.04, 3_600_000),
    stores: stores.map((store) => ({ ...store, uploader: 'operator' })),
  };
}

function withKineHistory(history: ProbeResult<KeptHistory>): ClusterEvidence {
  return { ...kineOf({}), sqlStore: { name: 'kine', history: { ...history, readAtMs: probedAtMs } } };
}

function withSlowDisk(ordinal: number): MemberEvidence {
  const walFsync = [
    [0.0015, 900_000],
    [1.3, 40],
  ] as const;
  return withMetrics(ordinal, { walFsync }, { ms: fiveMinutesMs, page: { walFsync: [[0.0015, 899_000]] } });
}

function withSlowNetwork(from: number, to: number): MemberEvidence {
  return withMetrics(from, {
    roundTrips: { [memberId(to).toString(16)]: [[0.3, 240]] },
    startedAtSeconds: probedAtMs / 1000 - 3_600,
  });
}

function withBrokenPaths(response: PeerResponse, more: Partial<PeerRow> = {}, own?: OwnRow): ClusterEvidence {
  return clusterOf([memberOf(1), silentMember(2), silentMember(3)], {
    host: hostOf(),
    quorumRead: noResponse(),
    start: {
      causes: [],
      unchecked: [],
      lastRun: undefined,
      isThorough: true,
      examinedAtMs: probedAtMs,
      peers: { own, rows: [2, 3].map((ordinal) => rowOf(ordinal, response, more)) },
    },
  });
}

function withCutConnection(from: number, to: number): MemberEvidence {
  const page = { cutOff: [memberId(to).toString(16)] };
  return withMetrics(from, page, { ms: 10_000, page });
}

function withFailedWrites(ordinal: number): MemberEvidence {
  return withMetrics(
    ordinal,
    { values: { etcd_server_proposals_failed_total: 4_000 } },
    { ms: fiveMinutesMs },
  );
}

function withLittleMemory(): ClusterEvidence {
  const member = withMetrics(1, { values: { process_resident_memory_bytes: 13.5e9 } });
  return clusterOf([member, withMetrics(2), withMetrics(3)], { host: { ...hostOf(), memoryBytes: 16e9 } });
}

function withDownMember(value: StoredCluster | undefined, isListening?: boolean): ClusterEvidence {
  return clusterOf([silentMember(1), memberOf(2), memberOf(3)], {
    host: { ...hostOf(), stored: { known: true, value }, isListening },
  });
}

function withMemberOutOfReach(change: EvidenceChange): ClusterEvidence {
  const contact = { isConnected: true, witness: 'm1', atMs: probedAtMs };
  return clusterOf([memberOf(1), memberOf(2), { ...silentMember(3, 'out-of-reach'), contact }], change);
}

function withLeftOverMember(): ClusterEvidence {
  const leftOver = observed({ ids: [memberId(2)], inV2Store: 'now' } as const);
  return clusterOf([withStatus(1, {}), silentMember(2)], { host: { ...hostOf(), leftOver } });
}

function withFreeDisk(freeBytes: number, freeInodes = 1e6, reservedBytes = 0): ClusterEvidence {
  const { host, ...evidence } = flatten(withLittleMemory());
  const etcd = host?.etcd && { ...host.etcd, dataDirectory: '/var/lib/etcd' };
  const inodes = { free: freeInodes, total: 1e6 };
  const disk = {
    directory: '/var/lib/etcd',
    holds: 'both',
    device: 1,
    freeBytes,
    reservedBytes,
    inodes,
  } as const;
  return withLocal({ ...evidence, host: host && { ...host, etcd, disks: { known: true, value: [disk] } } });
}

/** A file that grew by 300 MB in half an hour. */
function withGrowth(): ClusterEvidence {
  const members = membersOf(3);
  const sizes = [30, 20, 10].map((minutes) => ({
    atMs: probedAtMs - minutes * 60_000,
    members: members.map(({ id = 0n }) => ({ id, dbSize: 412e6 - minutes * 10e6 })),
  }));
  return clusterOf(members, { history: { ...calmHistory(members), sizes } });
}

function noResponse(): ClusterEvidence['quorumRead'] {
  return { known: false, why: { reason: 'timeout', message: 'no response in 1,500 ms' } };
}

function withAlarm(alarm: string, ordinal: number, change: Partial<MemberStatus> = {}): ClusterEvidence {
  const alarms = [{ memberId: memberId(ordinal), alarm }];
  return clusterOf([1, 2, 3].map((each) => withStatus(each, { ...change, alarms })));
}

function withHashes(hashes: readonly number[]): ClusterEvidence {
  const members = hashes.map((hash, index) => ({
    id: memberId(index + 1),
    version: '3.6.16',
    hash: { known: true, value: { hash, compactRevision: 7 } } as const,
  }));
  return clusterOf(membersOf(3), { dataCheck: { comparedAtMs: probedAtMs, revision: 9, members } });
}

function withOtherCluster(insteadOf: bigint | undefined, name: string): ClusterEvidence {
  const responses = [{ endpoint: 'https://10.9.9.9:2379', revision: 2, insteadOf }];
  const strayed = silentMember(3, 'other-cluster');
  const members = insteadOf === undefined ? membersOf(3) : [memberOf(1), memberOf(2), strayed];
  return clusterOf(members, {
    otherClusters: [{ clusterId: clusterId + 1n, memberNames: [name], responses }],
  });
}

function withLog(change: Partial<MemberStatus>): ClusterEvidence {
  return clusterOf([memberOf(1), memberOf(2), withStatus(3, change)]);
}

function withSlowMember(): ClusterEvidence {
  const members = membersOf(3);
  const samples = Array.from({ length: 4 }, (_, look) => ({
    atMs: probedAtMs + look * 2_000,
    revision: 1,
    members: [4, 5, 622].map((latencyMs, index) => ({
      id: memberId(index + 1),
      atMs: probedAtMs,
      latencyMs,
      raftIndex: 1,
      dbSize: 1,
    })),
  }));
  return clusterOf(members, { history: { ...calmHistory(members), samples } });
}

function withCertificate(daysLeft: number): ClusterEvidence {
  const dates = {
    validFromMs: probedAtMs + (daysLeft - 365) * dayMs,
    validToMs: probedAtMs + daysLeft * dayMs,
  };
  const certificate = { known: true, value: { subject: 'CN=m3', ...dates } } as const;
  return clusterOf([memberOf(1), memberOf(2), memberOf(3, { certificate })]);
}

function withCertificateFile(daysLeft: number): ClusterEvidence {
  const certificate = {
    path: '/etc/kubernetes/pki/etcd/server.crt',
    subject: 'CN=m1',
    validFromMs: probedAtMs + (daysLeft - 365) * dayMs,
    validToMs: probedAtMs + daysLeft * dayMs,
    renewal: message`${hostCommand('kubeadm', 'certs', 'renew', 'etcd-server')}`,
  };
  const certificateFiles = { certificates: [certificate], problems: [], readAtMs: probedAtMs };
  return clusterOf(membersOf(3), { certificateFiles });
}

/** The host booted an hour ago, and its clock then was `bootDays` from now. */
function withClock(daysLeft: number, bootDays: number): ClusterEvidence {
  const bootStamp = { path: '/run/systemd/system', atMs: probedAtMs + bootDays * dayMs };
  const clock = observed({ nowMs: probedAtMs, uptimeMs: 3_600_000, bootStamp, writes: [] });
  return withLocal({ ...withCertificateFile(daysLeft), host: { ...hostOf(), clock } });
}

function withProblem(sentence: string): ClusterEvidence {
  const problems = [{ path: '/etc/kubernetes/pki/etcd/server.crt', sentence, isForbidden: false }];
  return clusterOf(membersOf(3), { certificateFiles: { certificates: [], problems, readAtMs: probedAtMs } });
}

function withElections(count: number): ClusterEvidence {
  const members = membersOf(3);
  const leaderChanges = Array.from({ length: count }, (_, index) => ({
    atMs: probedAtMs - (count - index) * 60_000,
    from: memberId((index % 3) + 1),
    to: memberId(((index + 1) % 3) + 1),
    terms: 1,
  }));
  return clusterOf(members, { history: { ...calmHistory(members), leaderChanges } });
}

/** The learner has not moved from this index for two minutes. */
function withLearner(raftIndex: number): ClusterEvidence {
  const members = [...membersOf(3), { ...withStatus(4, { raftIndex, isLearner: true }), isLearner: true }];
  const calm = calmHistory(members);
  const samples = calm.samples.map((sample) => ({
    ...sample,
    members: sample.members.map((member) => ({ ...member, atMs: probedAtMs - 120_000 })),
  }));
  return clusterOf(members, { history: { ...calm, samples } });
}

function onlyLearner(): ClusterEvidence {
  const why = { reason: 'not-supported', message: 'a learner does not list the members' } as const;
  const learner = { ...withStatus(4, { isLearner: true }), isLearner: true, peerUrls: [] };
  return clusterOf([learner], { membership: { known: false, why } });
}

function withDowngrade(storageVersion: string): ClusterEvidence {
  const change = { version: '3.7.4', downgradeTo: '3.6.0', storageVersion };
  return clusterOf([1, 2, 3].map((ordinal) => withStatus(ordinal, change)));
}

function withVersions(...versions: readonly string[]): ClusterEvidence {
  return clusterOf(versions.map((version, index) => withStatus(index + 1, { version })));
}

function withHostLog(log: Partial<LogEvidence>): ClusterEvidence {
  const value = { failedRuns: [], restarts: undefined, slowRequests: undefined, ...log };
  return clusterOf(membersOf(3), { host: hostOf(), hostLog: { known: true, value, readAtMs: probedAtMs } });
}

export function withHostChecks(checks: Partial<HostChecks>): ClusterEvidence {
  return clusterOf(membersOf(3), {
    host: hostOf(),
    hostChecks: { services: observed({ running: [], causes: [] }), ...checks },
  });
}

/** The CA file of the client port has changed a minute ago, and etcd has run for a day. */
export function withChangedFiles(change: Partial<ChangedFiles>): ClusterEvidence {
  const server = { path: '/etc/etcd/ca.crt', changedAtMs: probedAtMs - 60_000 };
  return withHostChecks({
    changedFiles: observed({
      startedAtMs: probedAtMs - 86_400_000,
      settings: [],
      edited: [],
      authorities: { server, peer: undefined },
      nextStart: { causes: [], unchecked: [] },
      leavesData: false,
      ...change,
    }),
  });
}

function withSetupFault(id: StartCause['id'], title: string, details: CauseDetails): ClusterEvidence {
  return withHostChecks({
    setup: { causes: [{ id, concerns: 'host', title, evidence: title, details }], unchecked: [] },
  });
}
