import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findEndpointMember } from '../../../../../source/etcd/connect/discovery/endpoint-member.js';
import { describeNamedCluster } from '../../../../../source/etcd/connect/discovery/running/named-cluster.js';
import { keyOf } from '../../../../../source/etcd/distributions/installation.js';
import { type HostFiles, machineHostFiles } from '../../../../../source/host/host-files.js';
import type { HostTree } from '../../../../support/hosts/host-tree.js';
import { addProcess } from '../../../../support/hosts/instances.js';
import { tree } from '../../../../support/hosts/searching.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';

const numbers = [1, 2, 3, 4];
const clientUrl = (n: number): string => `http://127.0.0.1:${n}2379`;
const peerUrl = (n: number): string => `http://127.0.0.1:${n}2380`;

/** @param listed the members in its `--initial-cluster` */
async function addMember(host: HostTree, n: number, listed: readonly number[]): Promise<void> {
  await host.write({ [`/data/${n}/file`]: '' });
  await addProcess(host, 10 + n, [
    `--name=m${n}`,
    `--data-dir=/data/${n}`,
    `--listen-client-urls=${clientUrl(n)}`,
    `--listen-peer-urls=${peerUrl(n)}`,
    `--initial-advertise-peer-urls=${peerUrl(n)}`,
    `--initial-cluster=${listed.map((each) => `m${each}=${peerUrl(each)}`).join()}`,
  ]);
}

const connectTo = (url: string) => ({
  endpoints: [url],
  nowMs: Date.now(),
  readFlag: (name: string) => (name === 'endpoints' ? url : undefined),
  acceptsConnections: async () => true,
});

test('endpoints lead to the same local members as after a survey of all processes', async (t) => {
  const random = seededRandom(testSeed());
  for (let round = 0; round < scaleRounds(50); round += 1) {
    const host = await tree(t);
    for (const n of numbers) {
      await addMember(host, n, [n, ...numbers.filter((each) => each !== n && random.chance(15))]);
    }
    const given = connectTo(clientUrl(random.pick([...numbers, 5])));
    const found = await findEndpointMember(machineHostFiles(host.root), undefined, given);
    const surveyed = await describeNamedCluster(machineHostFiles(host.root), undefined, given);
    assert.deepEqual(found?.members?.map(keyOf), surveyed?.members?.map(keyOf));
  }
});

test('the data of processes that share no peer with the process at the endpoint is not touched', async (t) => {
  const host = await tree(t);
  for (const n of numbers) {
    await addMember(host, n, n <= 2 ? [1, 2] : [n]);
  }
  const listTouched = async (url: string): Promise<readonly string[]> => {
    const files = machineHostFiles(host.root);
    const touched = new Set<string>();
    const actualPath: HostFiles['actualPath'] = (path) => {
      touched.add(/^\/data\/\d/u.exec(path)?.[0] ?? '');
      return files.actualPath(path);
    };
    await findEndpointMember({ ...files, actualPath }, undefined, connectTo(url));
    return [...touched].filter((path) => path !== '');
  };
  assert.deepEqual(await listTouched(clientUrl(3)), ['/data/3']);
  assert.deepEqual(await listTouched(clientUrl(5)), []);
});
