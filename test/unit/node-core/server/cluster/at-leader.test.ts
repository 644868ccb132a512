import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerTransport } from '../../../../../node-core/peers/types.js';
import { realClock } from '../../../../../node-core/ports/real-clock.js';
import { AtLeader } from '../../../../../node-core/server/cluster/at-leader.js';
import { RequestError } from '../../../../../node-core/server/errors.js';
import { LeaseKeepAliveResponse } from '../../../../../proto/generated/etcdserverpb.js';
import { keepingAlive } from '../../../../support/node-core/test-member.js';

test('a renewal that finds its leader deposed continues at the next one', async () => {
  let leader = 1n;
  const asked: bigint[] = [];
  const transport = {
    identity: { memberId: 1n },
    sendRequest: async (id: bigint) => {
      asked.push(id);
      return { status: 200, body: Buffer.from(LeaseKeepAliveResponse.encode({ id: 7n, ttl: 5 })) };
    },
  } as unknown as PeerTransport;
  const atLeader = new AtLeader({
    transport,
    clock: keepingAlive(realClock),
    timeoutMs: 60_000,
    leader: () => leader,
    isLeading: () => leader === 1n,
  });
  const ttl = await atLeader.renewLease(7n, async () => {
    leader = 2n;
    throw new RequestError('not-leader');
  });
  assert.equal(ttl, 5);
  assert.deepEqual(asked, [2n]);
});
