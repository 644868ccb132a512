import path from 'node:path';
import type { TestContext } from 'node:test';
import { findEtcd } from '../etcd/etcd-binaries.js';
import { type EtcdProcess, spawnEtcd } from '../etcd/etcd-process.js';
import type { RunningEtcd } from '../etcd/start-etcd.js';
import { eventuallySucceeds } from '../eventually.js';
import { freePorts } from '../network/free-ports.js';

export interface JoinedMember {
  readonly url: string;
  readonly process: EtcdProcess;
}

/**
 * Adds a member with etcdctl, and starts it.
 * @param flags for `etcdctl member add`, such as `--learner`
 */
export async function joinMember(
  t: TestContext,
  etcd: RunningEtcd,
  name: string,
  ...flags: readonly string[]
): Promise<JoinedMember> {
  const [client, peer] = await freePorts(2);
  const [url, peerUrl] = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
  // etcd accepts a new member only some seconds after the others have found each other.
  const members = await eventuallySucceeds('etcd accepts a new member', async () => {
    const list = await etcd.etcdctl('member', 'list');
    // An attempt that failed may have added it.
    if (!list.includes(peerUrl)) {
      await etcd.etcdctl('member', 'add', name, ...flags, `--peer-urls=${peerUrl}`);
    }
    return etcd.etcdctl('member', 'list');
  });
  // A member that has not started yet has no name.
  const cluster = members
    .trimEnd()
    .split('\n')
    .map((line) => line.split(', '))
    .map(([, , known, url]) => `${known || name}=${url}`)
    .join();
  const process = await spawnEtcd(findEtcd(etcd.version)?.etcd ?? '', [
    `--name=${name}`,
    `--data-dir=${path.join(etcd.directory, name)}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=${cluster}`,
    '--initial-cluster-state=existing',
  ]);
  t.after(() => process.end('SIGKILL'));
  return { url, process };
}
