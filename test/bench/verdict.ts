import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createEtcdClient } from '../../source/etcd/client/client.js';
import { systemEnvironment } from '../../source/etcd/client/environment.js';
import { localConnection } from '../../source/etcd/connect/options.js';
import { createAuthority, loopbackHosts } from '../support/etcd/certificates.js';
import { type RunningEtcd, startEtcd } from '../support/etcd/start-etcd.js';
import { type RunningApiServer, startApiServer } from '../support/kubernetes/api-server.js';
import { bundle } from '../support/program/bundle.js';
import type { Bench, BenchRow } from './bench.js';
import { createNodes, createPods, put } from './kube-get.js';
import { buildProgram } from './support/build-program.js';
import { fillWalIfWanted } from './support/full-wal.js';
import { chooseRounds } from './support/rounds.js';
import { median } from './support/statistics.js';
import { WatchedScreen } from './support/watched-screen.js';

const rounds = chooseRounds(11);
const pods = 5_000;
const nodes = 100;
const screenRows = 40;

export const verdict: Bench = {
  name: 'verdict',
  summary: 'time from the start to the verdicts on the screen, on three members with TLS and 5,000 pods',
  async run(report) {
    await using cleanup = new AsyncDisposableStack();
    const directory = cleanup.adopt(await mkdtemp(join(tmpdir(), 'etcdscope-bench-')), (path) =>
      rm(path, { recursive: true }),
    );
    const { etcd, api, flags } = await startCluster(cleanup);
    const emptyInk = await buildProgram('empty-ink.tsx', directory);
    const measureRound = async () => ({
      emptyInkMs: await measureEmptyInk(emptyInk, directory),
      peersMs: await measurePeers(etcd, api),
      ...(await measureInspector(flags, directory)),
    });
    // The first round fills the caches of all programs, kubectl's discovery too.
    await measureRound();
    const measured: Round[] = [];
    for (let round = 0; round < rounds; round += 1) {
      measured.push(await measureRound());
    }
    reportRounds(measured, report);
  },
};

type Round = Readonly<Record<'emptyInkMs' | 'peersMs' | 'etcdMs' | 'allMs', number>>;

function reportRounds(measured: readonly Round[], report: (row: BenchRow) => void): void {
  const middle = (name: keyof Round) => median(measured.map((round) => round[name]));
  const time = { unit: 'ms', better: 'less' } as const;
  report({
    what: "start to etcd's verdict",
    ours: middle('etcdMs'),
    peer: middle('emptyInkMs'),
    peerName: 'empty Ink',
    goal: { must: 3, aim: 1.5 },
    ...time,
  });
  report({
    what: 'start to the whole overview',
    ours: middle('allMs'),
    peer: middle('peersMs'),
    peerName: 'etcdctl, kubectl',
    goal: { must: 1, aim: 0.5 },
    ...time,
  });
}

/** The pods are written past the API server, which would take minutes to admit them. */
async function startCluster(cleanup: AsyncDisposableStack) {
  const authority = cleanup.adopt(await createAuthority(), (made) => made.remove());
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const client = await authority.issue({ commonName: 'operator' });
  const tls = { server, client, authorityFile: authority.certificateFile, requireClient: true };
  const etcd = cleanup.adopt(await startEtcd({ version: '3.6', members: 3, tls }), (made) => made.stop());
  await fillWalIfWanted(etcd, tls);
  const writer = createEtcdClient(
    {
      ...localConnection(etcd.endpoints[0] ?? ''),
      tls: {
        ca: Buffer.from(authority.certificate),
        certificate: Buffer.from(client.certificate),
        key: Buffer.from(client.key),
        serverName: undefined,
        skipVerify: false,
      },
    },
    systemEnvironment,
  );
  cleanup.defer(() => writer.close());
  await put(writer, createNodes(nodes));
  await put(writer, createPods(0, pods));
  const api = await startApiServer(etcd.endpoints.join(','), [
    `--etcd-cafile=${authority.certificateFile}`,
    `--etcd-certfile=${client.certificateFile}`,
    `--etcd-keyfile=${client.keyFile}`,
  ]);
  cleanup.defer(() => api.stop());
  const flags = [
    `--endpoints=${etcd.endpoints.join(',')}`,
    `--cacert=${authority.certificateFile}`,
    `--cert=${client.certificateFile}`,
    `--key=${client.keyFile}`,
  ];
  return { etcd, api, flags };
}

async function measureEmptyInk(program: string, directory: string): Promise<number> {
  const startMs = performance.now();
  const screen = new WatchedScreen([program], { NODE_COMPILE_CACHE: join(directory, 'peer-cache') });
  try {
    return (await screen.until('for the text', () => screen.line(0).includes('an empty Ink'))) - startMs;
  } finally {
    await screen.close();
  }
}

async function measurePeers(etcd: RunningEtcd, api: RunningApiServer): Promise<number> {
  const startMs = performance.now();
  await etcd.etcdctl('endpoint', 'status', '--cluster');
  const table = await api.kubectl(['get', 'pods', '-A']);
  const tookMs = performance.now() - startMs;
  if (table.split('\n').length < pods) {
    throw new Error('kubectl has not listed all pods');
  }
  return tookMs;
}

async function measureInspector(flags: readonly string[], home: string) {
  const startMs = performance.now();
  const variables = { HOME: home, ETCDSCOPE_FIRST_PANE: 'overview' };
  const screen = new WatchedScreen([bundle, ...flags], variables, screenRows);
  try {
    const [etcdAtMs, allAtMs] = await Promise.all([
      screen.until("for etcd's verdict", () => hasVerdictOfEtcd(screen.line(0))),
      screen.until('for the whole overview', () => isWhole(screen.text())),
    ]);
    return { etcdMs: etcdAtMs - startMs, allMs: allAtMs - startMs };
  } finally {
    await screen.close();
  }
}

const hasVerdictOfEtcd = (topLine: string): boolean =>
  /healthy|partly checked|warning|critical/u.test(topLine);

/**
 * True once all pods are counted and the database is measured. The Load tile is left out, because its rates
 * need a second sample of the metrics, 12 s later.
 */
const isWhole = (screen: string): boolean =>
  screen.includes(`of ${pods.toLocaleString('en')} unhealthy`) &&
  / pods +~?[\d.]+ MB/u.test(screen) &&
  !/checking|counting/u.test(screen);
