import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeysSession } from './keys-session.js';
import { VersionedCluster } from './versioned-cluster.js';

test('a candidate that is gone has no place in a lock, although the cursor keeps its row', async () => {
  // The simulated cluster has no leases, so its key only opens the directory.
  const cluster = new VersionedCluster();
  cluster.load(['lock/f']);
  const session = new KeysSession(cluster, 20);
  await session.settle();
  session.send({ type: 'row-opened' });
  await session.settle();
  let revision = 100;
  const change = async (type: 'created' | 'deleted', lease: bigint) => {
    revision += 1;
    const key = `lock/${lease.toString(16)}`;
    session.send({
      type: 'keys-changed',
      changes: [{ type, key, revision, version: 1, lease, atMs: 0 }],
      revision,
    });
    await session.turns();
  };
  for (const lease of [0xan, 0xbn, 0xcn]) {
    await change('created', lease);
  }
  session.moveTo(0);
  await change('deleted', 0xfn);
  session.moveTo(1);
  assert.match(session.lines().join('\n'), /❯ +a +holder.*\n +b +waits #1.*\n +c +waits #2/u);
  await change('deleted', 0xan);
  assert.match(session.lines().join('\n'), /❯ +a +✖ gone.*\n +b +holder.*\n +c +waits #1/u);
});
