/** With `ETCDSCOPE_BENCH_FULL_WAL=1`, a benchmark first fills five WAL files, which the program finds on this host. */

import { execFile } from 'node:child_process';
import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { EtcdTls, RunningEtcd } from '../../support/etcd/start-etcd.js';
import { bundle } from '../../support/program/bundle.js';
import { plainEnvironment } from '../../support/program/terminal.js';
import type { RealHost } from '../../support/real-hosts/lab.js';
import { buildProgram } from './build-program.js';

const run = promisify(execFile);
const isWanted = process.env['ETCDSCOPE_BENCH_FULL_WAL'] === '1';
const walFiles = 5;

/** The key is deleted and compacted, so only the WAL has it. */
const readFromWal = (prefix: string): readonly string[] => [
  'history',
  `${prefix}/registry/leases/kube-system/kube-scheduler`,
  '--limit=2',
];

function checkWal(names: readonly string[], history: string): void {
  const count = names.filter((name) => name.endsWith('.wal')).length;
  if (count !== walFiles) {
    throw new Error(`the WAL has ${count} files, not ${walFiles}: adjust programs/fill-wal.ts`);
  }
  if (!history.includes('WAL')) {
    throw new Error(`etcdscope does not read the WAL: ${history}`);
  }
}

const createDirectory = () => mkdtempDisposable(join(tmpdir(), 'etcdscope-bench-'));

/** Leaves no key behind. Call it before anything is stored below `/registry/`. */
export async function fillWalIfWanted(etcd: RunningEtcd, tls?: Required<EtcdTls>): Promise<void> {
  if (!isWanted) {
    return;
  }
  await using directory = await createDirectory();
  const [endpoint = ''] = etcd.endpoints;
  const files = tls === undefined ? [] : [tls.authorityFile, tls.client.certificateFile, tls.client.keyFile];
  await run(process.execPath, [await buildProgram('fill-wal.ts', directory.path), endpoint, '', ...files]);
  const flags = files.map((file, index) => `--${['cacert', 'cert', 'key'][index]}=${file}`);
  const { stdout, stderr } = await run(
    process.execPath,
    [bundle, ...readFromWal(''), `--endpoints=${etcd.endpoints.join(',')}`, ...flags],
    { env: { ...plainEnvironment(), HOME: directory.path } },
  );
  checkWal(await readdir(join(etcd.directory, 'm1', 'member', 'wal')), stdout + stderr);
}

/** The same on a kubeadm master, whose API server does not see the keys. */
export async function fillMasterWalIfWanted(host: RealHost): Promise<void> {
  if (!isWanted) {
    return;
  }
  await using directory = await createDirectory();
  const [prefix, pki] = ['/filler', '/etc/kubernetes/pki/etcd'];
  await host.run('install /dev/stdin node', await readFile(process.execPath));
  await host.run('cat > fill-wal.mjs', await readFile(await buildProgram('fill-wal.ts', directory.path)));
  await host.runAsRoot(
    `./node fill-wal.mjs https://127.0.0.1:2379 ${prefix} ${pki}/ca.crt ${pki}/healthcheck-client.{crt,key}`,
  );
  const names = await host.runAsRoot('ls /var/lib/etcd/member/wal');
  checkWal(names.split('\n'), await host.runAsRoot(`etcdscope ${readFromWal(prefix).join(' ')} 2>&1`));
}
