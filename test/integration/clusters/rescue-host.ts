import { mkdir, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { UserCredentials } from '../../../source/etcd/connect/options.js';
import { type EtcdVersion, findEtcd } from '../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../support/etcd/etcd-process.js';
import { createLoginVariables, type LoginRun } from '../../support/etcd/logins.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { createHostTree } from '../../support/hosts/host-tree.js';
import { runProgram } from '../../support/program/run-program.js';
import { connect } from './stopped-member.js';

export const everyKey = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

/** A cluster whose first member is this host's, as its `/etc/default/etcd` says. */
export async function startHost(
  t: TestContext,
  version: EtcdVersion,
  members: number,
  flags: readonly string[] = [],
  user?: UserCredentials,
) {
  const etcd = await startEtcd({
    version,
    members,
    flags,
    ...(user && { auth: { rootPassword: user.password } }),
  });
  t.after(etcd.stop);
  const host = await createHostTree();
  t.after(host.remove);
  const [endpoint = ''] = etcd.endpoints;
  const client = connect(t, endpoint, user);
  const [peerUrl = ''] =
    (await client.cluster.memberList()).members.find(({ name }) => name === 'm1')?.peerURLs ?? [];
  const data = join(host.root, 'var/lib/etcd');
  const settings = {
    name: 'm1',
    'listen-client-urls': endpoint,
    'advertise-client-urls': endpoint,
    'listen-peer-urls': peerUrl,
    'initial-advertise-peer-urls': peerUrl,
  };
  const env = { ETCDSCOPE_ROOT: host.root, XDG_STATE_HOME: host.root, XDG_CONFIG_HOME: host.root };
  const configure = (unit: string, ...more: readonly string[]) => {
    const words = [...Object.entries(settings).map(([name, value]) => `--${name}=${value}`), ...more];
    return host.write({
      '/etc/systemd/system/etcd.service': `[Service]\n${unit}\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd ${words.join(' ')}\n`,
    });
  };
  await configure('');
  const words = [
    ...Object.entries(settings).map(([name, value]) => `--${name}=${value}`),
    `--data-dir=${data}`,
  ];
  return {
    etcd,
    host,
    client,
    data,
    peerUrl,
    /** The arguments of this host's etcd. */
    words,
    env,
    configure,
    run: (...words: readonly string[]) => runProgram(words, { env }),
    /** Kills the first member, and moves its data to where the host's files name it. */
    powerOff: async () => {
      await etcd.kill(0);
      await mkdir(join(host.root, 'var/lib'), { recursive: true });
      await rename(join(etcd.directory, 'm1'), data);
    },
    start: async (...more: readonly string[]) => {
      const running = await spawnEtcd(findEtcd(version)?.etcd ?? '', [...words, ...more]);
      t.after(() => running.end('SIGKILL'));
      return running;
    },
  };
}

/** Starts the host for an operator who has exported the login. */
export async function startLoggedInHost(
  t: TestContext,
  { version, user }: LoginRun,
  members: number,
  flags: readonly string[] = [],
) {
  const host = await startHost(t, version, members, flags, user);
  const env = { ...host.env, ...createLoginVariables(user) };
  return { ...host, env, run: (...words: readonly string[]) => runProgram(words, { env }) };
}

export const listKept = async (directory: string) =>
  (await readdir(directory)).filter((name) => name.startsWith('before-'));
