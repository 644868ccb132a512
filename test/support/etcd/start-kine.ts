import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { skip } from './etcd-binaries.js';
import { type EtcdProcess, launchEtcd } from './etcd-process.js';

const binary =
  process.env['ETCDSCOPE_KINE'] ?? fileURLToPath(new URL('../../../.cache/kine/bin/kine', import.meta.url));

export const haveKine = (t: TestContext): boolean =>
  existsSync(binary) || skip(t, `no ${binary}; run scripts/build-kine.sh`);

export interface RunningKine extends EtcdProcess {
  readonly endpoint: string;
  readonly database: string;
}

/** Starts kine as k3s does: with kine.sock and db/state.db in a directory. The caller ends it. */
export async function startKine(directory: string, flags: readonly string[] = []): Promise<RunningKine> {
  const endpoint = `unix://${join(directory, 'kine.sock')}`;
  const database = join(directory, 'db', 'state.db');
  await mkdir(join(directory, 'db'), { recursive: true });
  const options = '_journal=WAL&cache=shared&_busy_timeout=30000&_txlock=immediate';
  const args = [`--listen-address=${endpoint}`, `--endpoint=sqlite://${database}?${options}`];
  const kine = launchEtcd(
    binary,
    [...args, '--metrics-bind-address=0', ...flags],
    undefined,
    'Kine available',
  );
  await kine.ready;
  return { ...kine, endpoint, database };
}
