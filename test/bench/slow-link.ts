import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdClient } from '../../source/etcd/client/api.js';
import { clientOf } from '../support/etcd/connect.js';
import { readyStatus, replica, waitingStatus } from '../support/kubernetes/workloads.js';
import { bundle } from '../support/program/bundle.js';
import type { Bench } from './bench.js';
import { buildProgram } from './support/build-program.js';
import { startRealEtcd } from './support/real-etcd.js';
import { storeShop } from './support/shop.js';
import { WatchedScreen } from './support/watched-screen.js';

const changesPerSecond = 20;
const replicas = 30;
/** By then the changes fill the screen, and scroll. */
const fillSeconds = 3;
const measuredSeconds = 9;

const views = [
  { name: 'Overview', keys: '0', shows: /Changes/u },
  { name: 'Watch', keys: '3', shows: /╭ Watch/u },
  { name: 'the pod tail', keys: '0p', shows: /NAME +STATUS/u },
];

export const slowLink: Bench = {
  name: 'slow-link',
  summary: `bytes to the terminal at 120×40 with ${changesPerSecond} changes of pods a second, compared with a raw ANSI writer`,
  async run(report) {
    await using cleanup = new AsyncDisposableStack();
    const home = cleanup.adopt(await mkdtemp(join(tmpdir(), 'etcdscope-bench-')), (path) =>
      rm(path, { recursive: true }),
    );
    const [endpoint = ''] = cleanup.adopt(await startRealEtcd('3.6'), (made) => made.stop()).endpoints;
    const client = cleanup.adopt(clientOf(endpoint), (made) => made.close());
    await storeShop(client, replicas);
    const variables = { HOME: home, ETCDSCOPE_FIRST_PANE: 'overview' };
    const open = (...args: string[]) =>
      cleanup.adopt(new WatchedScreen(args, variables), (made) => made.close());
    const peer = open(await buildProgram('raw-writer.ts', home), endpoint);
    const ours = open(bundle, '--endpoints', endpoint);
    await ours.until('for the pods', () => /Pods.* unhealthy/u.test(ours.text()));
    for (const { name, keys, shows } of views) {
      ours.type(keys);
      await ours.until(`for ${name}`, () => shows.test(ours.text()));
      await changePods(client, fillSeconds);
      await ours.until('for the changes', () => ours.text().includes('api-a1-'));
      const before = { ours: ours.bytes, peer: peer.bytes };
      await changePods(client, measuredSeconds);
      report({
        what: `written in ${name}`,
        ours: (ours.bytes - before.ours) / measuredSeconds / 1_000,
        peer: (peer.bytes - before.peer) / measuredSeconds / 1_000,
        peerName: 'raw ANSI writer',
        unit: 'kB/s',
        better: 'less',
        limit: 15,
      });
    }
  },
};

/** Each pod in turn waits, and becomes ready. */
async function changePods(client: EtcdClient, seconds: number): Promise<void> {
  const startMs = Date.now();
  for (let change = 0; change < seconds * changesPerSecond; change++) {
    const dueMs = startMs + ((change + 1) * 1_000) / changesPerSecond;
    await pause(Math.max(0, dueMs - Date.now()));
    const status = change % 2 === 0 ? waitingStatus(dueMs) : readyStatus(dueMs);
    const { key, value } = replica(`api-a1-${Math.floor(change / 2) % replicas}`, startMs, status);
    await client.kv.put({ key: Buffer.from(key), value });
  }
}
