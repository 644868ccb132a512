/** A host whose unit starts a single member, with one version of etcd after the other. */

import { execFile } from 'node:child_process';
import { cp, rm } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { type EtcdVersion, findEtcd } from '../etcd/etcd-binaries.js';
import { type EtcdProcess, spawnEtcd } from '../etcd/etcd-process.js';
import { eventually } from '../eventually.js';
import { freePorts } from '../network/free-ports.js';
import { runProgram } from '../program/run-program.js';
import { tree } from './searching.js';

interface PrintedFinding {
  readonly rule: string;
  readonly code: string;
  readonly severity: string;
  readonly title: string;
  readonly evidence: string;
  readonly next: string;
  readonly commands: readonly string[];
}

const run = promisify(execFile);

export async function createUpgradedHost(t: TestContext) {
  let etcd: EtcdProcess | undefined;
  const stop = async () => etcd?.end('SIGTERM');
  t.after(() => etcd?.end('SIGKILL'));
  const { root, write } = await tree(t);
  const [client, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const dataDirectory = `${root}/data`;
  const identity = ['--name=m1', `--initial-advertise-peer-urls=${peer}`, `--initial-cluster=m1=${peer}`];
  const usual = [
    ...identity,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
    '--heartbeat-interval=5',
    '--election-timeout=25',
    '--unsafe-no-fsync',
  ];
  let setup = { flags: [] as readonly string[], variables: {} as Readonly<Record<string, string>> };
  const spawn = (version: EtcdVersion, directory: string) =>
    spawnEtcd(
      findEtcd(version)?.etcd ?? '',
      [...setup.flags, `--data-dir=${directory}`, ...usual],
      setup.variables,
    );
  const configure = (flags: readonly string[], variables: Readonly<Record<string, string>> = {}) => {
    setup = { flags, variables };
    const lines = [
      '[Service]',
      `ExecStart=${['/usr/bin/etcd', ...flags, '--data-dir=/data', ...usual].join(' \\\n  ')}`,
      ...Object.entries(variables).map(([name, value]) => `Environment=${name}=${value}`),
    ];
    return write({ '/etc/systemd/system/etcd.service': lines.join('\n') });
  };
  const scope = (...args: readonly string[]) =>
    runProgram([...args, `--endpoints=${client}`], { env: { ETCDSCOPE_ROOT: root, HOME: root } });
  return {
    client,
    dataDirectory,
    identity,
    root,
    configure,
    stop,
    scope,
    restart: async (version: EtcdVersion, flags: readonly string[] = []) => {
      await stop();
      await configure(flags);
      etcd = await spawn(version, dataDirectory);
      // Until then SIGTERM kills etcd before it has written its files. 3.4 does not log it.
      await eventually(
        'the end of the start',
        () => version === '3.4' || etcd?.log().includes('notifying init daemon'),
      );
    },
    /** Waits until the database file has this cluster version. A hash makes etcd commit. */
    finishUpgrade: async (version: EtcdVersion) => {
      await eventually(`the cluster version ${version}`, async () =>
        (await (await fetch(`${client}/version`)).text()).includes(`"etcdcluster":"${version}.0"`),
      );
      await fetch(`${client}/v3/maintenance/hash`, { method: 'POST', body: '{}' });
    },
    /** Stops the member, and starts this version on a copy of its data. @returns `starts`, or the end of its log */
    tryVersion: async (version: EtcdVersion): Promise<string> => {
      await stop();
      await rm(`${root}/copy`, { recursive: true, force: true });
      await cp(dataDirectory, `${root}/copy`, { recursive: true, filter: (path) => !path.endsWith('.tmp') });
      return spawn(version, `${root}/copy`).then(
        (trial) => trial.end('SIGKILL').then(() => 'starts'),
        (error: unknown) => String(error),
      );
    },
    etcdctl: async (version: EtcdVersion, ...args: readonly string[]) =>
      (await run(findEtcd(version)?.etcdctl ?? '', [`--endpoints=${client}`, ...args])).stdout,
    /** Returns the exit code, and the findings that are not ok. */
    judge: async (...args: readonly string[]) => {
      const { code, stdout } = await scope(...args, '-w', 'json');
      const all: readonly PrintedFinding[] = JSON.parse(stdout).findings;
      const findings = all.filter(({ severity }) => severity !== 'ok');
      return { code, findings, stops: findings.filter(({ severity }) => severity === 'critical') };
    },
  };
}
