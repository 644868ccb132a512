import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { findRivalsOfData } from '../../../../source/triage/collect/split-brain/rivals-of-data.js';
import { test } from '../../../support/untimed-test.js';

interface State {
  /** The members that this host's data lists. It belongs to member 1 of cluster `a`. */
  readonly stored: readonly number[];
  /** The cluster at the peer ports of the members in `running`, and its member list. */
  readonly cluster: string;
  readonly listed: readonly number[];
  readonly running: readonly number[];
  readonly ofBackup?: readonly number[];
}

/** Asks members 2 and 3, and returns the names of the running members of the rivals, and of the backup's cluster. */
async function search(t: TestContext, { stored, cluster, listed, running, ofBackup = [] }: State) {
  const urls = new Map<number, string[]>();
  for (const id of [1, 2, 3, 4]) {
    const server = createServer(({ socket }, response) => {
      const members = listed.map((each) => ({ id: each, name: `m${each}`, peerURLs: urls.get(each) }));
      return running.includes(id)
        ? response.setHeader('X-Etcd-Cluster-ID', cluster).end(JSON.stringify(members))
        : socket.destroy();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    urls.set(id, [`http://127.0.0.1:${(server.address() as AddressInfo).port}`]);
  }
  const toMember = (id: number) => ({
    id: BigInt(id),
    name: `m${id}`,
    peerUrls: urls.get(id) ?? [],
    clientUrls: [],
    isLearner: false,
  });
  const { rivals, backupOrigin } = await findRivalsOfData(
    { clusterId: 0xan, memberId: 1n, members: stored.map(toMember) },
    { members: [2, 3].map(toMember), ofBackup: ofBackup.map(toMember) },
    { peerTls: { ca: undefined, cert: undefined, key: undefined }, signal: t.signal, nowMs: Date.now },
  );
  return [rivals.flatMap((side) => side.running), backupOrigin?.running ?? []].map((members) =>
    members.map(({ name }) => name).join(),
  );
}

const usual = { stored: [1, 2, 3], cluster: 'a', listed: [1, 2, 3], running: [2, 3] };

for (const [name, change, expected] of [
  ['its own cluster is no rival', {}, ['', '']],
  ['the old members are a rival after a restore here', { stored: [1], cluster: 'b' }, ['m2,m3', '']],
  ['they are a rival after --force-new-cluster, which keeps the id', { stored: [1] }, ['m2,m3', '']],
  ['a cluster that has removed this member is a rival', { listed: [2, 3] }, ['m2,m3', '']],
  ['a cluster without a quorum is no rival', { cluster: 'b', running: [2] }, ['', '']],
  [
    'an unknown member counts for the quorum',
    { cluster: 'b', listed: [2, 3, 4], running: [2, 4] },
    ['m2,m4', ''],
  ],
  [
    'an unrelated cluster at a former address is no rival',
    { stored: [1, 3], cluster: 'b', listed: [2], running: [2] },
    ['', ''],
  ],
  [
    'the cluster of a restored backup is named apart',
    { stored: [1], cluster: 'b', ofBackup: [2, 3] },
    ['', 'm2,m3'],
  ],
] as const) {
  test(`this host’s data: ${name}`, async (t) => {
    assert.deepEqual(await search(t, { ...usual, ...change }), expected);
  });
}
