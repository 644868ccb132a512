import { spawn } from 'node:child_process';
import { RequestOp } from '../../proto/generated/etcdserverpb.js';
import { readPages } from '../../source/commands/kube/read-objects.js';
import type { EtcdClient } from '../../source/etcd/client/api.js';
import { createEtcdClient } from '../../source/etcd/client/client.js';
import { systemEnvironment } from '../../source/etcd/client/environment.js';
import { localConnection } from '../../source/etcd/connect/options.js';
import { UnreadableTally } from '../../source/kubernetes/codec/unreadable-tally.js';
import { KindCatalog } from '../../source/kubernetes/objects/catalog.js';
import { EtcdObjects } from '../../source/kubernetes/objects/etcd-objects.js';
import type { ObjectKind } from '../../source/kubernetes/objects/kind.js';
import { tableOf } from '../../source/kubernetes/objects/tables/table.js';
import { readNodes } from '../../source/triage/collect/kubernetes/collect.js';
import { ObjectReader } from '../../source/triage/collect/kubernetes/read-objects.js';
import { findEtcd } from '../support/etcd/etcd-binaries.js';
import { encodeNode, nodeNameOf } from '../support/kubernetes/stored-nodes.js';
import { encodePod, podNameOf, podNamespaceOf } from '../support/kubernetes/stored-pods.js';
import { bundle } from '../support/program/bundle.js';
import type { Bench, BenchRow } from './bench.js';
import { startRealEtcd } from './support/real-etcd.js';
import { median } from './support/statistics.js';

const rounds = 9;
/** Both sides take so many turns, each of `rounds` reads. */
const turns = 9;
const putsInTxn = 120;
/** `ETCDSCOPE_BENCH_PODS` sets another size for the memory. */
const manyPods = Number(process.env['ETCDSCOPE_BENCH_PODS'] ?? '250000');

type Report = (row: BenchRow) => void;

/**
 * Lists of a large cluster: 5,000 pods and 1,000 nodes, and the memory that very many pods take. Tables are timed in a
 * process that has made rows before. The first table after a start takes two to three times as long.
 */
export const kubeGet: Bench = {
  name: 'kube-get',
  summary: 'rows of 5,000 pods and 1,000 nodes, compared with one plain read of their values',
  async run(report) {
    const etcd = await startRealEtcd('3.6', ['--quota-backend-bytes=8589934592', '--unsafe-no-fsync']);
    const endpoint = etcd.endpoints[0] ?? '';
    const client = createEtcdClient(localConnection(endpoint), systemEnvironment);
    try {
      await put(client, [
        ['/registry/namespaces/default', Buffer.from('{"apiVersion":"v1","kind":"Namespace"}')],
      ]);
      await put(client, createNodes(1_000));
      await put(client, createPods(0, 5_000));
      for (const name of ['pods', 'nodes']) {
        const { first, all } = await compareRows(name, client, client, turns);
        report(first);
        report(all);
      }
      await compareCommands(endpoint, report);
      await put(client, createNodes(5_000));
      report(await compareReadiness(client, endpoint));
      await put(client, createPods(5_000, manyPods));
      report({
        what: `memory of kube get with ${manyPods} pods`,
        ours: await measurePeak(['kube', 'get', 'pods', '-A', '--yes', `--endpoints=${endpoint}`]),
        peer: (manyPods * encodePod(0).length) / 1e6,
        peerName: 'the values',
        unit: 'MB',
        better: 'less',
      });
    } finally {
      client.close();
      await etcd.stop();
    }
  },
};

type StoredValue = readonly [key: string, value: Uint8Array];

export function* createNodes(count: number): Generator<StoredValue> {
  for (let number = 0; number < count; number += 1) {
    yield [`/registry/minions/${nodeNameOf(number)}`, encodeNode(number)];
  }
}

export function* createPods(from: number, to: number): Generator<StoredValue> {
  for (let number = from; number < to; number += 1) {
    yield [`/registry/pods/${podNamespaceOf(number)}/${podNameOf(number)}`, encodePod(number)];
  }
}

export async function put(client: EtcdClient, values: Iterable<StoredValue>): Promise<void> {
  const other = { lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };
  let puts: RequestOp[] = [];
  const send = async (): Promise<void> => {
    await client.kv.txn({ success: puts });
    puts = [];
  };
  for (const [key, value] of values) {
    puts.push(RequestOp.create({ requestPut: { key: Buffer.from(key), value, ...other } }));
    if (puts.length === putsInTxn) {
      await send();
    }
  }
  await send();
}

/** `client` does the plain read, and `reader` reads the objects. */
export async function compareRows(
  name: string,
  client: EtcdClient,
  reader: EtcdClient,
  turnCount: number,
): Promise<{ readonly first: BenchRow; readonly all: BenchRow }> {
  const kind = new KindCatalog().find(name);
  if (kind === undefined) {
    throw new Error(`no kind ${name}`);
  }
  const source = new EtcdObjects(reader, '/registry/');
  const directory = `/registry/${kind.directory}`;
  const plainMs: number[] = [];
  const firstMs: number[] = [];
  const allMs: number[] = [];
  const rangeEnd = Buffer.from(directory.replace(/\/$/u, '0'));
  // The garbage of a read is collected during the next one. With single turns, the rows would pay for both sides.
  for (let turn = 0; turn < turnCount; turn += 1) {
    for (let round = 0; round < rounds; round += 1) {
      const start = performance.now();
      await client.kv.range({ key: Buffer.from(directory), rangeEnd, serializable: true });
      plainMs.push(performance.now() - start);
    }
    for (let round = 0; round < rounds; round += 1) {
      const { first, all } = await measureRows(source, kind);
      firstMs.push(first);
      allMs.push(all);
    }
  }
  const peer = { peer: median(plainMs), peerName: 'one read', unit: 'ms', better: 'less' } as const;
  return {
    first: { what: `first rows of ${name}`, ours: median(firstMs), ...peer },
    all: { what: `all rows of ${name}`, ours: median(allMs), ...peer },
  };
}

/** Returns the milliseconds until the first rows are made, and until all are. */
async function measureRows(source: EtcdObjects, kind: ObjectKind) {
  const table = tableOf(kind);
  const start = performance.now();
  const signal = new AbortController().signal;
  let first: number | undefined;
  let rows = 0;
  for await (const { objects } of readPages(
    source,
    { kind },
    table.narrowSelection,
    [],
    new UnreadableTally(),
    signal,
  )) {
    for (const { object } of objects) {
      rows += object === undefined ? 0 : Math.min(1, table.cells(object.tree, Date.now()).length);
    }
    first ??= performance.now() - start;
  }
  if (first === undefined || rows < 1_000) {
    throw new Error(`only ${rows} rows`);
  }
  return { first, all: performance.now() - start };
}

/** The whole commands, from their start to their end. V8 has optimized nothing when they begin. */
async function compareCommands(endpoint: string, report: Report): Promise<void> {
  const { etcdctl = '' } = findEtcd('3.6') ?? {};
  const get = [bundle, 'kube', 'get', 'pods', '-A', `--endpoints=${endpoint}`];
  const plain = ['get', '--prefix', '/registry/pods/', `--endpoints=${endpoint}`];
  const rowsMs: number[] = [];
  const plainMs: number[] = [];
  const etcdctlMs: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    etcdctlMs.push(await measureRun(etcdctl, plain));
    plainMs.push(await measureRun(process.execPath, [bundle, ...plain]));
    rowsMs.push(await measureRun(process.execPath, get));
  }
  const row = {
    what: 'etcdscope kube get pods -A',
    ours: median(rowsMs),
    unit: 'ms',
    better: 'less',
  } as const;
  report({ ...row, peer: median(plainMs), peerName: 'etcdscope get --prefix' });
  report({ ...row, peer: median(etcdctlMs), peerName: 'etcdctl get --prefix' });
}

/** Times triage's read of the nodes in this process, without the start of the program and its other probes. */
async function compareReadiness(client: EtcdClient, endpoint: string): Promise<BenchRow> {
  const { etcdctl = '' } = findEtcd('3.6') ?? {};
  const [ours, peer]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    peer.push(
      await measureRun(etcdctl, ['get', '--prefix', '/registry/minions/', `--endpoints=${endpoint}`]),
    );
    const start = performance.now();
    const reader = new ObjectReader(new EtcdObjects(client, '/registry/'), new AbortController().signal);
    const { items } = await readNodes(reader);
    ours.push(performance.now() - start);
    if (items.length !== 5_000) {
      throw new Error(`only ${items.length} nodes`);
    }
  }
  return {
    what: 'triage reads 5,000 nodes',
    ours: median(ours),
    peer: median(peer),
    peerName: 'etcdctl get --prefix',
    unit: 'ms',
    better: 'less',
    goal: { must: 3, aim: 3 },
    note: `the first read took ${Math.round(ours[0] ?? 0)} ms`,
  };
}

function measureRun(program: string, args: readonly string[]): Promise<number> {
  const start = performance.now();
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: 'ignore' });
    child.once('error', reject);
    child.once('close', (code) =>
      code === 0
        ? resolve(performance.now() - start)
        : reject(new Error(`${program} ended with exit code ${code}`)),
    );
  });
}

/** The most memory that a run of etcdscope took, in MB. */
function measurePeak(args: readonly string[]): Promise<number> {
  const script =
    'process.once("exit", () => process.stderr.write("peak " + process.resourceUsage().maxRSS + "\\n"));';
  const preload = `data:text/javascript,${encodeURIComponent(script)}`;
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, ['--import', preload, bundle, ...args], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let text = '';
    child.stderr.setEncoding('utf8').on('data', (part: string) => {
      text += part;
    });
    child.once('error', reject);
    child.once('close', () => {
      const peak = /^peak (\d+)$/mu.exec(text)?.[1];
      if (peak === undefined) {
        reject(new Error(`etcdscope ended early: ${text}`));
      } else {
        resolve(Number(peak) / 1_000);
      }
    });
  });
}
