import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdClient } from '../../source/etcd/client/api.js';
import { createEtcdClient } from '../../source/etcd/client/client.js';
import { systemEnvironment } from '../../source/etcd/client/environment.js';
import { localConnection } from '../../source/etcd/connect/options.js';
import { bytes } from '../support/etcd/connect.js';
import type { EtcdVersion } from '../support/etcd/etcd-binaries.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { bundle } from '../support/program/bundle.js';
import type { Bench } from './bench.js';
import { put } from './kube-get.js';
import { chooseRounds } from './support/rounds.js';
import { median } from './support/statistics.js';
import { WatchedScreen } from './support/watched-screen.js';

const rounds = chooseRounds(3);
const deletedKeys = 400_000;
const addedDelayMaxMs = 250;
const writeEveryMs = 10;
/** The timeline and the probes of the first verdict are read in this time after the changes. */
const settleMs = 5_000;

export const openAfterDeletion: Bench = {
  name: 'open-after-deletion',
  summary: "a writer's worst delay while the inspector opens after the deletion of 400,000 keys",
  async run(report) {
    for (const version of ['3.6', '3.4'] as const) {
      await measureVersion(version, report);
    }
  },
};

async function measureVersion(version: EtcdVersion, report: Parameters<Bench['run']>[0]): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const home = cleanup.adopt(await mkdtemp(join(tmpdir(), 'etcdscope-bench-')), (path) =>
    rm(path, { recursive: true }),
  );
  const etcd = cleanup.adopt(await startEtcd({ version }), (made) => made.stop());
  const [endpoint = ''] = etcd.endpoints;
  const writer = cleanup.adopt(
    createEtcdClient({ ...localConnection(endpoint), commandTimeoutMs: 300_000 }, systemEnvironment),
    (made) => made.close(),
  );
  await put(writer, createKeys());
  await writer.kv.deleteRange({ key: bytes('/bulk/'), rangeEnd: bytes('/bulk0') });
  // An empty directory as the host's root hides the member's process and files.
  const places = { 'with the WAL': {}, 'without the WAL': { ETCDSCOPE_ROOT: home } };
  for (const [place, variables] of Object.entries(places)) {
    const measured: { readonly quietMs: number; readonly openingMs: number }[] = [];
    for (let round = 0; round < rounds; round += 1) {
      const quietMs = await measureWorstDelay(writer, pause(settleMs));
      const opening = openInspector(endpoint, { HOME: home, ...variables });
      measured.push({ quietMs, openingMs: await measureWorstDelay(writer, opening) });
    }
    report({
      what: `added delay, etcd ${version} ${place}`,
      ours: median(measured.map(({ quietMs, openingMs }) => Math.max(0, openingMs - quietMs))),
      peer: median(measured.map(({ quietMs }) => quietMs)),
      peerName: 'worst delay alone',
      unit: 'ms',
      better: 'less',
      limit: addedDelayMaxMs,
    });
  }
}

function* createKeys(): Generator<readonly [string, Uint8Array], void> {
  for (let index = 0; index < deletedKeys; index += 1) {
    yield [`/bulk/${String(index).padStart(6, '0')}`, bytes('x')];
  }
}

/** Writes until the work has ended. */
async function measureWorstDelay(writer: EtcdClient, work: Promise<void>): Promise<number> {
  const ended = work.then(() => 'ended' as const);
  let worstMs = 0;
  do {
    const startMs = performance.now();
    await writer.kv.put({ key: bytes('/writer'), value: bytes('x') });
    worstMs = Math.max(worstMs, performance.now() - startMs);
  } while ((await Promise.race([ended, pause(writeEveryMs)])) !== 'ended');
  return worstMs;
}

async function openInspector(endpoint: string, variables: Readonly<Record<string, string>>): Promise<void> {
  const screen = new WatchedScreen([bundle, `--endpoints=${endpoint}`], {
    ETCDSCOPE_FIRST_PANE: 'overview',
    ...variables,
  });
  try {
    await screen.until('for the overview', () => screen.text().includes('/writer'));
    // The filter leaves only the marks, and so shows how far back Watch sees.
    screen.type('3/nothing-has-this-name\r');
    await screen.until('for the past', () => screen.text().includes('┄┄ back to'));
    await pause(settleMs);
  } finally {
    await screen.close();
  }
}
