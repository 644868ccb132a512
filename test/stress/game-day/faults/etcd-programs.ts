/** Runs etcd's own programs on the files of a host. They run outside of it, so the host needs none of them. */

import { execFile, spawn } from 'node:child_process';
import { promisify } from 'node:util';
import { type EtcdBinaries, type EtcdVersion, findEtcd } from '../../../support/etcd/etcd-binaries.js';
import type { Host } from '../hosts/host.js';
import type { Layout } from '../layouts/layout.js';

const execute = promisify(execFile);

function findPrograms(version: EtcdVersion): EtcdBinaries {
  const programs = findEtcd(version);
  if (programs === undefined) {
    throw new Error(`etcd ${version} is not installed; scripts/build-etcd.sh builds it`);
  }
  return programs;
}

/** Makes a new data directory from the database of another one. */
export async function restore(
  host: Host,
  version: EtcdVersion,
  [from, to]: readonly [string, string],
  flags: readonly string[],
): Promise<void> {
  const { etcdutl, etcdctl } = findPrograms(version);
  const paths = [host.locate(`${from}/member/snap/db`), `--data-dir=${host.locate(to)}`];
  await execute(etcdutl ?? etcdctl, ['snapshot', 'restore', '--skip-hash-check', ...paths, ...flags]);
}

/** Runs etcd on a data directory, out of the reach of clients, until it has printed `message`. */
export function runEtcd(
  host: Host,
  version: EtcdVersion,
  directory: string,
  flags: readonly string[],
  message: RegExp,
): Promise<void> {
  const urls = [
    '--listen-client-urls=http://127.0.0.1:2379',
    '--advertise-client-urls=http://127.0.0.1:2379',
    '--listen-peer-urls=http://127.0.0.1:2380',
  ];
  const args = [
    `--data-dir=${host.locate(directory)}`,
    '--heartbeat-interval=20',
    '--election-timeout=100',
    ...urls,
    ...flags,
  ];
  return new Promise((resolve, reject) => {
    let output = '';
    const child = execFile(findPrograms(version).etcd, args, () =>
      message.test(output)
        ? resolve()
        : reject(new Error(`etcd ${version} has ended early: ${output.slice(-2_000)}`)),
    );
    child.stderr?.on('data', (text: string) => {
      output += text;
      if (!child.killed && message.test(output)) {
        child.kill();
      }
    });
  });
}

/** Starts a cluster of one next to the hosts. It ends with the seed's pid namespace. */
export function startOtherCluster(version: EtcdVersion, directory: string, address: string): void {
  const urls = ['listen', 'advertise'].map((kind) => `--${kind}-client-urls=http://${address}:2379`);
  spawn(findPrograms(version).etcd, [`--data-dir=${directory}`, ...urls], { stdio: 'ignore' });
}

/** Moves a data directory to where the host's etcd has its own, with the right owner. */
export function installData(
  host: Host,
  { dataDirectory, walDirectory }: Layout,
  source: string,
): Promise<void> {
  return host.run(`mkdir -p ${dataDirectory}; chown -R --reference=${dataDirectory} ${source}
    rm -rf ${dataDirectory}/member ${walDirectory ?? ''}
    ${walDirectory === undefined ? '' : `mv ${source}/member/wal ${walDirectory}`}
    mv ${source}/member ${dataDirectory}; rmdir ${source}`);
}
