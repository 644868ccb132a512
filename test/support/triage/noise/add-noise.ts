/**
 * Adds noise to observations. A recording has no raw objects, so the program's collectors read the raw noise by itself,
 * and their results are merged into the observations.
 */

import assert from 'node:assert/strict';
import { discover } from '../../../../source/etcd/connect/discovery/discover.js';
import { readMetricsPage } from '../../../../source/etcd/metrics/reading.js';
import { summarizeReadings } from '../../../../source/etcd/metrics/summarize-readings.js';
import type { Validity } from '../../../../source/host/credentials/validity.js';
import type { HostFiles } from '../../../../source/host/host-files.js';
import { readLogEvidence } from '../../../../source/triage/collect/logs/running-member.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { findClusterTime } from '../../../../source/triage/evidence/kubernetes/cluster-time.js';
import type {
  KubernetesEvidence,
  LeaseEvidence,
  ReadObjects,
} from '../../../../source/triage/evidence/kubernetes/evidence.js';
import { findKubernetes, type Observations } from '../../../../source/triage/evidence/observations.js';
import { type Durations, writeExamplePage } from '../../etcd/example-page.js';
import { hostWith, lookAtFake } from '../../kubernetes/fake-kubernetes.js';
import type { SeededRandom } from '../../seeded-random.js';
import { observed } from '../cluster-evidence.js';
import { flatten, withLocal } from '../local.js';
import { writeHostFiles } from './host-files.js';
import { day, type Noise, Scene, system } from './scene.js';

export async function addNoise(
  observations: Observations,
  noises: readonly Noise[],
  random: SeededRandom,
): Promise<Observations> {
  const recorded = findKubernetes(observations) ?? assert.fail();
  const { judgedAtMs } = findClusterTime(recorded);
  const scene = new Scene(random, judgedAtMs);
  scene.add('v1', 'Namespace', system);
  scene.add('v1', 'Namespace', 'shop');
  scene.addCalls('KV/Txn', 'OK', 1e6, 10);
  for (const noise of noises) {
    noise(scene);
  }
  // The collectors take the cluster's time from the leases.
  scene.addLease(`${system}/operator`, 1);
  const renewal = ({ spec }: Scene['objects'][number]): number => Date.parse(Object(spec).renewTime) || 0;
  const objects = scene.objects.toSorted((one, other) => renewal(one) - renewal(other));
  const files = await writeHostFiles(scene, observations.etcd.probedAtMs);
  const collected = await lookAtFake({ objects, files, apiServers: ['10.0.0.1'] }, judgedAtMs);
  const etcd = await mergeEtcd(observations.etcd, scene, hostWith(files));
  const host = recorded.host && {
    ...recorded.host,
    certificates: mergeCertificates(
      recorded.host.certificates,
      collected.host?.certificates ?? assert.fail(),
      etcd,
    ),
  };
  const merged = recorded.unread === undefined ? mergeObjects(recorded, collected) : recorded;
  return { ...observations, etcd, kubernetes: observed({ ...merged, host, etcd }) };
}

/** An expired certificate of the recording is its fault, so it stays. */
const mergeCertificates = <T extends Validity & { readonly path: string }>(
  recorded: readonly T[],
  collected: readonly T[],
  { probedAtMs }: ClusterEvidence,
): readonly T[] => [...recorded.filter(({ validToMs }) => validToMs < probedAtMs), ...collected];

function mergeObjects(recorded: KubernetesEvidence, collected: KubernetesEvidence): KubernetesEvidence {
  const leases = [...recorded.systemLeases.items, ...recorded.nodeLeases.items];
  const revisions = leases.map(({ revision }) => revision);
  // Revisions follow the times of the renewals. A fraction fits a lease between two recorded leases.
  const renumber = (reading: ReadObjects<LeaseEvidence>) => ({
    ...reading,
    items: reading.items.map((lease) => {
      const later = leases.filter(({ renewedAtMs }) => renewedAtMs > lease.renewedAtMs);
      const next = Math.min(Math.max(...revisions) + 2, ...later.map(({ revision }) => revision));
      return { ...lease, revision: next - 1 + 1 / (collected.probedAtMs - lease.renewedAtMs) };
    }),
  });
  const added = {
    ...collected,
    systemLeases: renumber(collected.systemLeases),
    nodeLeases: renumber(collected.nodeLeases),
  };
  const lists = [
    'systemLeases',
    'nodeLeases',
    'nodes',
    'pods',
    'workloads',
    'webhooks',
    'conversions',
    'namespaces',
    'work',
    'podTally',
  ] as const;
  const joined = lists.map((field) => {
    const { items = [], read = 0, total = 0 } = recorded[field] ?? {};
    const more = added[field] ?? assert.fail(field);
    return [
      field,
      { ...more, items: [...items, ...more.items], read: read + more.read, total: total + more.total },
    ];
  });
  const survey = collected.storage.survey ?? assert.fail();
  const kinds = new Map(
    [...(recorded.storage.survey?.kinds ?? []), ...survey.kinds].map((each) => [each.directory, each]),
  );
  return {
    ...collected,
    ...recorded,
    ...Object.fromEntries(joined),
    backends: [...recorded.backends, ...collected.backends],
    storage: { survey: { ...survey, kinds: [...kinds.values()] } },
  };
}

/** The scene replaces the load, the metrics and the log, which show the speed of the machine that made the recording. */
async function mergeEtcd(
  { load: _load, ...etcd }: ClusterEvidence,
  scene: Scene,
  host: HostFiles,
): Promise<ClusterEvidence> {
  const { probedAtMs: nowMs, certificateFiles, hostLog } = flatten(etcd);
  const found = await discover({ host, nowMs, clientIsGiven: false, authorityIsGiven: false });
  const log = await readLogEvidence(host, found.etcd ?? assert.fail(), nowMs);
  assert.ok(log.known && found.files.certificates.length > 0);
  // A command measures for half a second or for some seconds, and the inspector for minutes.
  const seconds = scene.random.pick([0.5, 10, 100]);
  const served = found.files.certificates.find(({ path }) => path.endsWith('/server.crt')) ?? assert.fail();
  return withLocal({
    ...etcd,
    members: etcd.members.map((member) =>
      member.status.known
        ? {
            ...member,
            status: observed({ ...member.status.value, ...scene.sizes }),
            certificate: observed(served),
            metrics: observed(measure(member, etcd, scene, seconds)),
          }
        : member,
    ),
    ...(hostLog && { hostLog: { ...log, readAtMs: nowMs } }),
    certificateFiles: certificateFiles && {
      ...certificateFiles,
      certificates: mergeCertificates(certificateFiles.certificates, found.files.certificates, etcd),
    },
  });
}

function measure(
  member: MemberEvidence,
  { members, probedAtMs }: ClusterEvidence,
  scene: Scene,
  seconds: number,
) {
  const { uptime, slowShares, series, sizes } = scene;
  // A restart resets the counters and the histograms.
  const hasPast = uptime > day;
  const read = (elapsed: number) => {
    const time = (rate: number, shares: Durations = []): Durations => [
      [0.0015, Math.floor(rate * (uptime + elapsed))],
      ...shares.map(([took, share]) => [took, hasPast ? Math.floor(share * rate * uptime) : 0] as const),
    ];
    const values = [...series].map(([name, [value, rate]]) => [
      name,
      Math.floor((hasPast ? value : 1) + rate * elapsed),
    ]);
    const peers = members.filter((each) => each !== member);
    const page = writeExamplePage({
      serverId: member.id?.toString(16) ?? '',
      startedAtSeconds: probedAtMs / 1_000 - uptime,
      walFsync: time(10, slowShares.walFsync),
      backendCommit: time(5, slowShares.backendCommit),
      roundTrips: Object.fromEntries(
        peers.map(({ id }) => [id?.toString(16), time(1 / 15, slowShares.roundTrips)]),
      ),
      values: {
        etcd_server_leader_changes_seen_total: 1,
        etcd_mvcc_db_total_size_in_bytes: sizes.dbSize,
        etcd_mvcc_db_total_size_in_use_in_bytes: sizes.dbSizeInUse,
        ...Object.fromEntries(values),
      },
    });
    return readMetricsPage(page, probedAtMs - (seconds - elapsed) * 1_000) ?? assert.fail();
  };
  return summarizeReadings(
    member.endpoint ?? '',
    read(seconds),
    [0, 0.25, 0.5, 0.75].map((part) => read(part * seconds)),
  );
}
