import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { createEtcdClient } from '../../source/etcd/client/client.js';
import { systemEnvironment } from '../../source/etcd/client/environment.js';
import { localConnection } from '../../source/etcd/connect/options.js';
import { type EtcdBinaries, type EtcdVersion, findEtcd } from '../support/etcd/etcd-binaries.js';
import { bundle } from '../support/program/bundle.js';
import type { Bench, BenchRow } from './bench.js';
import { startRealEtcd } from './support/real-etcd.js';
import { loadRegistry } from './support/registry.js';

const versions: readonly EtcdVersion[] = ['3.4', '3.6', '3.7'];

/**
 * The second size is ten times the first, to show costs that grow faster than the number of keys.
 * `ETCDSCOPE_BENCH_KEYS` sets other sizes.
 */
const sizes = (process.env['ETCDSCOPE_BENCH_KEYS'] ?? '100000,1000000').split(',').map(Number);

const run = promisify(execFile);

/** Compares the commands that read every key with the command that people use today. */
export const readAll: Bench = {
  name: 'read-all',
  summary: 'get --limit 0 and search over all keys, at two sizes, compared with etcdctl get --keys-only',
  async run(report) {
    for (const version of versions) {
      const binaries = findEtcd(version);
      if (binaries !== undefined) {
        await compare(binaries, report);
      }
    }
  },
};

async function compare(binaries: EtcdBinaries, report: (row: BenchRow) => void): Promise<void> {
  const etcd = await startRealEtcd(binaries.version, ['--quota-backend-bytes=8589934592']);
  const endpoint = etcd.endpoints[0] ?? '';
  const client = createEtcdClient(localConnection(endpoint), systemEnvironment);
  const own = (...args: readonly string[]) =>
    measureRun(process.execPath, [bundle, ...args, `--endpoints=${endpoint}`]);
  try {
    let loaded = 0;
    for (const keys of sizes) {
      await loadRegistry(client, loaded, keys);
      loaded = keys;
      const peer = await measureRun(binaries.etcdctl, [
        ...['get', '/registry/', '--prefix', '--keys-only', '--command-timeout=5m'],
        `--endpoints=${endpoint}`,
      ]);
      const commands = {
        'get --keys-only --limit 0': ['get', '/registry/', '--prefix', '--keys-only', '--limit=0'],
        search: ['search', '--exact', 'no key has this', '/registry/', '--yes'],
      };
      for (const [what, args] of Object.entries(commands)) {
        report({
          what: `etcd ${binaries.version}, ${keys} keys: ${what}`,
          ours: await own(...args),
          peer,
          peerName: 'etcdctl',
          unit: 'ms',
          better: 'less',
        });
      }
    }
  } finally {
    client.close();
    await etcd.stop();
  }
}

async function measureRun(program: string, args: readonly string[]): Promise<number> {
  const startedMs = performance.now();
  const env = { ...process.env, ETCDCTL_API: '3' };
  // `search` ends with 1 if it finds nothing.
  await run(program, args, { env, maxBuffer: 1 << 30 }).catch((error: { code?: unknown }) => {
    if (error.code !== 1) {
      throw error;
    }
  });
  return performance.now() - startedMs;
}
