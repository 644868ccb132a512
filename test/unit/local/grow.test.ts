import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Member } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import type { LocalCluster } from '../../../source/local/cluster/cluster.js';
import { growCluster } from '../../../source/local/cluster/grow.js';

interface Situation {
  readonly isTemporary?: boolean;
  /** The members that this program has started. */
  readonly own?: readonly string[];
  /** A member that etcd lists after `local1`. */
  readonly second?: Partial<Member>;
  readonly startError?: Error;
}

/** A cluster without processes. `listRoles` reads its member list. */
function createCluster({ isTemporary = true, own = ['local1'], second, startError }: Situation) {
  let listed = [{ name: 'local1' }, ...(second ? [second] : [])].map((each) => Member.create(each));
  const members = own.map((name) => ({ name, openPeerPort: async () => {} }));
  const add = async (name: string) => {
    if (startError !== undefined) {
      throw startError;
    }
    members.push({ name, openPeerPort: async () => {} });
  };
  const api = {
    memberList: async () => ({ members: listed }),
    memberAdd: async (request: Partial<Member>) => {
      const member = Member.create({ ...request, id: BigInt(listed.length + 1) });
      listed = [...listed, member];
      return { member };
    },
    memberPromote: async (id: bigint) => {
      listed = listed.map((each) => (each.id === id ? { ...each, isLearner: false } : each));
    },
    memberRemove: async (id: bigint) => {
      listed = listed.filter((each) => each.id !== id);
    },
  };
  const cluster = { isTemporary, members, clientUrls: [], add } as unknown as LocalCluster;
  const client = { cluster: api } as unknown as EtcdClient;
  return {
    growTo: (count: number) => growCluster(cluster, client, count, new AbortController().signal),
    listRoles: () => listed.map(({ isLearner }) => (isLearner ? 'learner' : 'voter')),
  };
}

test('a temporary cluster of its own voters gets another voter', async () => {
  const { growTo, listRoles } = createCluster({ own: ['local1', 'local2'], second: { name: 'local2' } });
  await growTo(3);
  assert.deepEqual(listRoles(), ['voter', 'voter', 'voter']);
});

for (const [name, situation, reason] of [
  ['keeps its data', { isTemporary: false }, /keeps its data/u],
  ['has a foreign member', { second: { name: 'other' } }, /did not start/u],
  ['has a learner', { own: ['local1', 'local2'], second: { name: 'local2', isLearner: true } }, /learner/u],
] as const) {
  test(`a cluster that ${name} gets no member`, async () => {
    const { growTo, listRoles } = createCluster(situation);
    const before = listRoles();
    await assert.rejects(growTo(3), reason);
    assert.deepEqual(listRoles(), before);
  });
}

test('a learner that does not start is removed again, and the caller gets the reason', async () => {
  const startError = new Error('the port is taken');
  const { growTo, listRoles } = createCluster({ startError });
  await assert.rejects(growTo(2), startError);
  assert.deepEqual(listRoles(), ['voter']);
});
