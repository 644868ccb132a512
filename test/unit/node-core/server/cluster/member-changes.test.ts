import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { realClock } from '../../../../../node-core/ports/real-clock.js';
import { MemberChanges } from '../../../../../node-core/server/cluster/member-changes.js';
import { Cluster } from '../../../../../node-core/storage/membership/cluster.js';
import { temporaryBackend } from '../../../../support/node-core/temporary-backend.js';

/** Creates the changes of a member of a cluster in which `down` other voters are not connected. */
async function changesOf(t: TestContext, { size, down }: { size: number; down: number }) {
  const cluster = new Cluster(await temporaryBackend(t));
  for (let id = 1; id <= size; id += 1) {
    const peerUrls = [`http://m${id}:2380`];
    cluster.add({ id: BigInt(id), name: `m${id}`, peerUrls, clientUrls: [], isLearner: false });
  }
  const identity = { memberId: 1n, clusterId: 1n, version: '3.6.16', peerUrls: [] };
  const rest = async () => undefined;
  const fail = () => assert.fail('an addition does not need this');
  return new MemberChanges({
    cluster,
    transport: {
      identity,
      open: rest,
      close: rest,
      send: fail,
      setPeer: fail,
      removePeer: fail,
      sendRequest: fail,
      sendSnapshot: fail,
      activeSinceMs: (id) => (id > BigInt(size - down) ? undefined : Number.NEGATIVE_INFINITY),
    },
    clock: realClock,
    activity: { promotions: 0 },
    proposals: { proposeChange: rest },
    raftStatus: fail,
    linearizableRead: rest,
    replaceLeader: fail,
    isStrict: true,
    maxLearners: 1,
  });
}

for (const isLearner of [false, true]) {
  const kind = isLearner ? 'a learner' : 'a voter';
  test(`${kind} is added only if the quorum lasts until it has started`, async (t) => {
    for (const [size, down] of [
      [1, 0],
      [2, 0],
      [3, 0],
      [4, 1],
      [5, 1],
    ] as const) {
      await (await changesOf(t, { size, down })).add(['http://new:2380'], isLearner);
    }
    for (const [size, down] of [
      [2, 1],
      [3, 1],
      [5, 2],
    ] as const) {
      const changes = await changesOf(t, { size, down });
      await assert.rejects(
        changes.add(['http://new:2380'], isLearner),
        { failure: 'unhealthy' },
        `${down} of ${size}`,
      );
    }
  });
}
