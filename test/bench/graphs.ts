import { once } from 'node:events';
import { type ClientHttp2Session, connect } from 'node:http2';
import { setTimeout as pause } from 'node:timers/promises';
import { bundle } from '../support/program/bundle.js';
import type { Bench, BenchRow } from './bench.js';
import { threadSeconds } from './support/process-usage.js';
import { startRealEtcd } from './support/real-etcd.js';
import { WatchedScreen } from './support/watched-screen.js';

/** Two intervals of the metrics at rest. */
const measuredMs = 24_000;

export const graphs: Bench = {
  name: 'graphs',
  summary: "etcd's CPU time while the Members pane shows its graphs, compared with the overview",
  async run(report) {
    for (const row of await Promise.all([compareViews(0), compareViews(5_000)])) {
      report(row);
    }
  },
};

async function compareViews(connections: number): Promise<BenchRow> {
  await using cleanup = new AsyncDisposableStack();
  const etcd = cleanup.adopt(await startRealEtcd('3.6'), (started) => started.stop());
  const [[endpoint = ''], [pid = 0]] = [etcd.endpoints, etcd.pids()];
  for (let count = 0; count < connections; count += 1) {
    cleanup.adopt(await openConnection(endpoint), (session) => session.destroy());
  }
  const screen = new WatchedScreen([bundle, '--endpoints', endpoint], { ETCDSCOPE_FIRST_PANE: 'overview' });
  cleanup.defer(() => screen.close());
  const measureAt = async (view: RegExp): Promise<number> => {
    await screen.until(`for ${view}`, () => view.test(screen.text()));
    const before = threadSeconds(pid);
    await pause(measuredMs);
    return ((threadSeconds(pid) - before) / (measuredMs / 1_000)) * 100;
  };
  const peer = await measureAt(/Load ─ all members/u);
  screen.type('4');
  const ours = await measureAt(/fsync p99/u);
  const what = `all of etcd's CPU, ${connections} other connections`;
  return { what, ours, peer, peerName: 'graphs closed', unit: '%', better: 'less', limit: 2 };
}

async function openConnection(endpoint: string): Promise<ClientHttp2Session> {
  const session = connect(endpoint);
  await once(session, 'remoteSettings');
  return session;
}
