import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { type EtcdVersion, findEtcd } from '../../support/etcd/etcd-binaries.js';
import { type EtcdProcess, spawnEtcd } from '../../support/etcd/etcd-process.js';
import { createHostTree } from '../../support/hosts/host-tree.js';
import { freePorts } from '../../support/network/free-ports.js';
import { runProgram } from '../../support/program/run-program.js';

interface Address {
  readonly name: string;
  readonly endpoint: string;
  readonly peerUrl: string;
}

export type MemberHost = Awaited<ReturnType<typeof createHost>>;

/** Starts a cluster in which each member has a host with its own unit and data directory. */
export async function startHosts(t: TestContext, version: EtcdVersion, count: number) {
  const ports = await freePorts(2 * count);
  const addresses = Array.from({ length: count }, (_, at) => ({
    name: `m${at + 1}`,
    endpoint: `http://127.0.0.1:${ports[at]}`,
    peerUrl: `http://127.0.0.1:${ports[count + at]}`,
  }));
  const hosts = await Promise.all(addresses.map((own) => createHost(t, version, own, addresses)));
  await Promise.all(hosts.map(({ start }) => start()));
  return hosts;
}

async function createHost(t: TestContext, version: EtcdVersion, own: Address, all: readonly Address[]) {
  const { etcd, etcdctl, etcdutl } = findEtcd(version) ?? assert.fail(version);
  const { root, write, remove } = await createHostTree();
  const data = join(root, 'var/lib/etcd');
  const listIdentityFlags = (members: readonly Address[]) => [
    `--name=${own.name}`,
    `--initial-advertise-peer-urls=${own.peerUrl}`,
    `--initial-cluster=${members.map(({ name, peerUrl }) => `${name}=${peerUrl}`)}`,
  ];
  const flags = [
    ...listIdentityFlags(all),
    `--listen-peer-urls=${own.peerUrl}`,
    `--listen-client-urls=${own.endpoint}`,
    `--advertise-client-urls=${own.endpoint}`,
  ];
  await write({
    '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd ${flags.join(' ')}\n`,
  });
  let running: EtcdProcess | undefined;
  const stop = async () => running?.end('SIGKILL');
  t.after(() => stop().then(remove));
  const execute = async (program: string, ...words: readonly string[]) =>
    (await promisify(execFile)(program, words, { env: {} })).stdout;
  const env = { ETCDSCOPE_ROOT: root, XDG_STATE_HOME: root, XDG_CONFIG_HOME: root };
  return {
    ...own,
    root,
    stop,
    start: async (...more: readonly string[]) => {
      running = await spawnEtcd(etcd, [...flags, `--data-dir=${data}`, ...more]);
    },
    wipe: () => stop().then(() => rm(data, { recursive: true })),
    restore: (file: string, members: readonly Address[]) =>
      execute(
        etcdutl ?? etcdctl,
        'snapshot',
        'restore',
        file,
        `--data-dir=${data}`,
        ...listIdentityFlags(members),
      ),
    etcdctl: (...words: readonly string[]) => execute(etcdctl, `--endpoints=${own.endpoint}`, ...words),
    run: (...words: readonly string[]) => runProgram(words, { env }),
  };
}
