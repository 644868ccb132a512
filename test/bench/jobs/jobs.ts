/**
 * `ETCDSCOPE_BENCH_JOBS=del,history` chooses jobs, `ETCDSCOPE_BENCH_KEYS=20000` one size, and `TEST_SEED` the shape of the
 * data. `ETCDSCOPE_BENCH_CLUSTER` is `tls` for TLS with a login, or `member-down` for three members of which one is silent.
 */
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { testSeed } from '../../support/seeded-random.js';
import type { Bench, BenchRow } from '../bench.js';
import { changeJobs } from './change-jobs.js';
import { chooseShape, type DataSet } from './data-sets.js';
import type { Job, Side } from './job.js';
import { type Measurement, measureSide } from './measure.js';
import { readJobs } from './read-jobs.js';
import { type ClusterKind, clusterKinds, openStage } from './stage.js';

const fullSize = 200_000;
const sizes = process.env['ETCDSCOPE_BENCH_KEYS']?.split(',').map(Number) ?? [fullSize / 10, fullSize];
const cluster = process.env['ETCDSCOPE_BENCH_CLUSTER'] ?? 'plain';
const shape = chooseShape(testSeed());

export const jobs: Bench = {
  name: 'jobs',
  summary: `common jobs next to their peers, the worst ratio first; ${cluster} cluster, TEST_SEED=${testSeed()} ${JSON.stringify(shape)}`,
  async run(report) {
    const kind = clusterKinds.find((each) => each === cluster);
    if (kind === undefined) {
      throw new Error(`ETCDSCOPE_BENCH_CLUSTER must be one of ${clusterKinds.join(', ')}`);
    }
    const outcomes: (BenchRow | string)[] = [];
    for (const size of sizes) {
      for (const [data, group] of Map.groupBy(chooseJobs(kind), (job) => job.data)) {
        outcomes.push(...(await runJobs(group, data, size, kind).catch((error) => [errorMessage(error)])));
      }
    }
    const rows = outcomes.filter((outcome) => typeof outcome !== 'string');
    for (const row of rows.toSorted((one, other) => other.ours / other.peer - one.ours / one.peer)) {
      report(row);
    }
    const failures = outcomes.filter((outcome) => typeof outcome === 'string');
    if (failures.length > 0) {
      throw new Error(failures.join('\nnot run: '));
    }
  },
};

/** Reads come first, so that they find the history as it was written. */
function chooseJobs(kind: ClusterKind): readonly Job[] {
  // An API server cannot log in with a password.
  const all = [...readJobs, ...changeJobs].filter(
    ({ data }) => kind !== 'tls' || data.needs !== 'api-server',
  );
  const known = all.map(({ name }) => name);
  const asked = process.env['ETCDSCOPE_BENCH_JOBS']?.split(',') ?? known;
  if (!asked.every((name) => known.includes(name))) {
    throw new Error(`ETCDSCOPE_BENCH_JOBS must list some of ${known.join(',')}`);
  }
  return all.filter(({ name }) => asked.includes(name));
}

/** Returns a row for each job, or the reason why it failed. */
async function runJobs(group: readonly Job[], data: DataSet, size: number, kind: ClusterKind) {
  await using releases = new AsyncDisposableStack();
  const count = Math.ceil(size / data.divisor);
  const stage = await openStage(data, { count, shape, kind }, (release) => releases.defer(release));
  let isChanged = false;
  const measure = async (side: Side): Promise<Measurement> => {
    if (isChanged) {
      await stage.restore();
    }
    isChanged = side.isChange === true;
    return measureSide(side, stage);
  };
  const peers = new Map<Side, Measurement>();
  const outcomes: (BenchRow | string)[] = [];
  for (const job of group) {
    const what = `${job.name}, ${count.toLocaleString('en')} ${data.item}`;
    process.stderr.write(`running ${what}\n`);
    try {
      const ours = await measure(job);
      const peer = peers.get(job.peer) ?? (await measure(job.peer));
      peers.set(job.peer, peer);
      const goal = size === fullSize && kind === 'plain' ? job.goal : undefined;
      outcomes.push({ what, ...compare(ours, peer), peerName: job.peer.name, ...(goal && { goal }) });
    } catch (error) {
      outcomes.push(`${what}: ${errorMessage(error)}`);
    }
  }
  return outcomes;
}

function compare(ours: Measurement, peer: Measurement) {
  if (ours.result !== peer.result) {
    throw new Error('the results differ');
  }
  // Memory is sampled, so a very short run has no figure.
  const memory = [ours, peer].map(({ seconds, residentMegabytes }) =>
    seconds < 0.1 ? '?' : residentMegabytes.toFixed(0),
  );
  const note = `${memory.join(' against ')} MB`;
  return {
    ours: ours.seconds * 1_000,
    peer: peer.seconds * 1_000,
    unit: 'ms',
    better: 'less',
    note,
  } as const;
}
