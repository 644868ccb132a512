import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recallPut } from '../../../../source/actions/keys/recall-put.js';
import { explainNeedless } from '../../../../source/actions/keys/undo-plan.js';
import { bytes } from '../../../support/etcd/connect.js';
import { testOnBundledServer } from '../../../support/undo/stage.js';

test('a needless undo names the revision of the write, and the revision before it only as such', () => {
  const request = { ...recallPut('/a'), revision: 46 };
  assert.match(explainNeedless(request, { writes: [[47, 47]], isComplete: true }), /^the put at rev 47 /u);
  assert.match(explainNeedless(request, { writes: [], isComplete: false }), /^the put after rev 46 /u);
});

testOnBundledServer('an undo runs what its plan says', {
  'a key whose lease has ended stays deleted, and the other keys come back': async (stage) => {
    const { client, put, change, run, read } = stage;
    const { id } = await client.lease.grant({ ttl: 600 });
    await client.kv.put({ key: bytes('/app/leader'), value: bytes('a'), lease: id });
    await put('/app/limit', '100');
    const undo = await change('del /app/ --prefix --yes');
    await client.lease.revoke(id);
    assert.match(await run(undo), /its lease has ended: \/app\/leader/u);
    assert.deepEqual(await read('/app/'), { '/app/limit': '100' });
  },
});
