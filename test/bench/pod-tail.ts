import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdClient } from '../../source/etcd/client/api.js';
import { clientOf } from '../support/etcd/connect.js';
import { encodeObject } from '../support/kubernetes/encode-object.js';
import {
  deployment,
  readyStatus,
  replica,
  replicaSet,
  type StoredValue,
  waitingStatus,
  writtenBy,
} from '../support/kubernetes/workloads.js';
import { bundle } from '../support/program/bundle.js';
import type { Bench } from './bench.js';
import { createNodes, createPods, put } from './kube-get.js';
import { memoryUse } from './support/process-usage.js';
import { startRealEtcd } from './support/real-etcd.js';
import { percentile } from './support/statistics.js';
import { TurnProbe } from './support/turn-probe.js';
import { WatchedScreen } from './support/watched-screen.js';

/** `ETCDSCOPE_BENCH_PODS` sets another size. The peer has a tenth of it. */
const manyPods = Number(process.env['ETCDSCOPE_BENCH_PODS'] ?? '50000');
const podsPerNode = 25;
/** One pod in ten belongs to the Deployment that rolls out. */
const rolloutShare = 0.1;
const replacementMs = 50;
const presses = 100;
const screenRows = 60;
/** Overview or the tail shows this until it has read all pods. */
const progress = /unknown: still|objects so far/u;

interface Measured {
  readonly firstRowsMs: number;
  readonly allRowsMs: number;
  readonly readingTurnMs: number;
  readonly longestTurnMs: number;
  readonly latenciesMs: readonly number[];
  readonly residentBytes: number;
}

/**
 * Each node has 25 pods. Key presses begin when the read has ended. With 5,000 pods the program still does its first
 * checks then, so its p99 is higher than with more pods.
 */
export const podTail: Bench = {
  name: 'pod-tail',
  summary: `Overview and the pod tail with ${manyPods} pods during a rollout, compared with a tenth of the pods`,
  async run(report) {
    const [few, many] = [await measureCluster(manyPods / 10), await measureCluster(manyPods)];
    for (const view of ['Overview', 'tail'] as const) {
      const compare = (what: string, unit: string, figure: (measured: Measured) => number): void =>
        report({
          what: `${view}: ${what}`,
          ours: figure(many[view]),
          peer: figure(few[view]),
          peerName: `${manyPods / 10} pods`,
          unit,
          better: 'less',
        });
      compare('first rows of pods', 'ms', ({ firstRowsMs }) => firstRowsMs);
      compare('all rows', 'ms', ({ allRowsMs }) => allRowsMs);
      compare('longest turn until then, CPU time', 'ms', ({ readingTurnMs }) => readingTurnMs);
      compare('longest turn afterwards, CPU time', 'ms', ({ longestTurnMs }) => longestTurnMs);
      compare('key to screen, p50', 'ms', ({ latenciesMs }) => percentile(latenciesMs, 0.5));
      compare('key to screen, p99', 'ms', ({ latenciesMs }) => percentile(latenciesMs, 0.99));
      compare('resident', 'MB', ({ residentBytes }) => residentBytes / 1e6);
    }
  },
};

const putValues = (client: EtcdClient, values: readonly StoredValue[]): Promise<void> =>
  put(
    client,
    values.map(({ key, value }) => [key, value] as const),
  );

async function measureCluster(pods: number): Promise<Record<'Overview' | 'tail', Measured>> {
  await using cleanup = new AsyncDisposableStack();
  const home = cleanup.adopt(await mkdtemp(join(tmpdir(), 'etcdscope-bench-')), (path) =>
    rm(path, { recursive: true }),
  );
  const etcd = cleanup.adopt(await startRealEtcd('3.6', ['--quota-backend-bytes=8589934592']), (made) =>
    made.stop(),
  );
  const [endpoint = ''] = etcd.endpoints;
  const client = cleanup.adopt(clientOf(endpoint), (made) => made.close());
  const [replicas, nowMs] = [Math.ceil(pods * rolloutShare), Date.now()];
  await put(client, createNodes(Math.ceil(pods / podsPerNode)));
  await put(client, createPods(0, pods - replicas));
  await putValues(client, [
    ...['default', 'kube-system', 'shop'].map((name) => ({
      key: `/registry/namespaces/${name}`,
      value: encodeObject('v1', 'Namespace', { metadata: { name } }),
    })),
    deployment('api', 'api:2', replicas, writtenBy('helm', nowMs)),
    replicaSet('api', 'a1', 'api:1', 1, 0),
    replicaSet('api', 'b2', 'api:2', 2, nowMs),
    ...Array.from({ length: replicas }, (_, at) => replica(`api-a1-${at}`, 0, readyStatus(0))),
  ]);
  const stopped = new AbortController();
  const rolling = rollOut(client, replicas, stopped.signal);
  cleanup.defer(() => {
    stopped.abort();
    return rolling;
  });

  const turns = cleanup.use(new TurnProbe());
  const startMs = performance.now();
  const screen = cleanup.adopt(
    new WatchedScreen(
      [bundle, `--endpoints=${endpoint}`],
      { HOME: home, ETCDSCOPE_FIRST_PANE: 'overview', ...turns.variables },
      screenRows,
    ),
    (made) => made.close(),
  );
  // The turns of the start load code, and do not depend on the cluster.
  await screen.until('for the first frame', () => screen.text().includes('Members'));
  turns.reset();
  const overview = await measureView(screen, turns, startMs, /Pods +\S.* of [\d,]+ unhealthy/u);
  const pressedMs = performance.now();
  screen.type('p');
  return {
    Overview: overview,
    tail: await measureView(screen, turns, pressedMs, /NAME +STATUS.*CrashLoopBackOff/su),
  };
}

/** Replaces 20 pods a second. After the last old pod, it replaces the oldest new pod. */
async function rollOut(client: EtcdClient, replicas: number, signal: AbortSignal): Promise<void> {
  for (let step = 0; !signal.aborted; step += 1) {
    const [name, nowMs] = [`api-b2-${step}`, Date.now()];
    await putValues(client, [replica(name, nowMs, waitingStatus(nowMs))]);
    await pause(replacementMs);
    await putValues(client, [replica(name, nowMs, readyStatus(nowMs))]);
    const old = step < replicas ? `api-a1-${step}` : `api-b2-${step - replicas}`;
    await client.kv.deleteRange({ key: Buffer.from(replica(old, 0, {}).key) });
  }
}

/** Moves between the first two rows. Pauses of random length keep the key presses apart from the redraws. */
async function measureView(
  screen: WatchedScreen,
  turns: TurnProbe,
  startMs: number,
  rows: RegExp,
): Promise<Measured> {
  const firstRowsMs = (await screen.until(`for ${rows}`, () => rows.test(screen.text()))) - startMs;
  const allRowsMs = (await screen.until('for all rows', () => !progress.test(screen.text()))) - startMs;
  const readingTurnMs = turns.takeLongestMs();
  const findCursor = (): number =>
    screen
      .text()
      .split('\n')
      .findIndex((line) => line.startsWith('│❯'));
  const latenciesMs: number[] = [];
  for (let press = 0; press < presses; press += 1) {
    const [before, pressedMs] = [findCursor(), performance.now()];
    screen.type(press % 2 === 0 ? 'j' : 'g');
    latenciesMs.push(
      (await screen.until('for the cursor', () => ![before, -1].includes(findCursor()))) - pressedMs,
    );
    await pause(40 + Math.random() * 70);
  }
  return {
    firstRowsMs,
    allRowsMs,
    readingTurnMs,
    longestTurnMs: turns.takeLongestMs(),
    latenciesMs,
    residentBytes: memoryUse(screen.pid).residentBytes,
  };
}
