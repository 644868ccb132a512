import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findEtcd } from '../../support/etcd/etcd-binaries.js';
import { testSeed } from '../../support/seeded-random.js';
import { startNodeCore, startSubject } from '../../support/wire/subjects.js';
import { WireClient } from '../../support/wire/wire-client.js';
import { fuzzMessages } from '../fuzz/fuzz-messages.js';
import { fuzzFrames } from '../fuzz/fuzz-rounds.js';

const onRound = () => undefined;

test('hostile frames neither end the server nor keep it from others; wrong messages are refused as by etcd', async (t) => {
  const seed = testSeed();
  t.diagnostic(`TEST_SEED=${seed}`);
  const member = await startNodeCore();
  t.after(() => member.stop());
  await fuzzFrames(member, { rounds: 10, seed, onRound });
  if (findEtcd('3.6') === undefined) {
    return;
  }
  const etcd = await startSubject('3.6', []);
  t.after(() => etcd.stop());
  const [ours, theirs] = [new WireClient(member.address), new WireClient(etcd.address)];
  try {
    assert.deepEqual(await fuzzMessages(ours, theirs, { rounds: 5, seed, onRound }), []);
  } finally {
    ours.close();
    theirs.close();
  }
});
