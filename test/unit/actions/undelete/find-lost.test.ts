import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FoundKeys, findLostKeys } from '../../../../source/actions/undelete/find-lost.js';
import { KeysAtRevision } from '../../../../source/actions/undelete/past-keys.js';
import { FakeHistory } from '../../../support/etcd/fake-history.js';
import { batchPortsOf } from '../../../support/etcd/fake-range.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';

/** Looks below `p/`, at one revision. */
async function search(store: FakeHistory, revision: number): Promise<Extract<FoundKeys, { kind: 'found' }>> {
  const reads = batchPortsOf(store.range);
  const client = new FakeClient(demoCluster);
  Object.assign(client.kv, { range: reads.range });
  const found = await findLostKeys(
    {
      scope: { kind: 'ranges', prefixes: ['p/'], keys: [] },
      past: new KeysAtRevision(revision, reads),
      isAgreed: false,
    },
    { client, watch: client.watch, reads, signal: new AbortController().signal },
  );
  assert.ok(found.kind === 'found', found.kind);
  return found;
}

test('at a moment, everything that is gone since is found with the values of then', async () => {
  const store = new FakeHistory();
  store.put('p/1', 'one');
  store.put('p/2', 'two');
  store.put('p/3', 'three');
  const then = store.revision;
  store.put('p/1', 'changed');
  store.delete('p/1');
  store.delete('p/2');
  store.put('p/2', 'again');
  const { lost, again } = await search(store, then);
  assert.deepEqual(
    lost.map(({ key, value }) => [key, Buffer.from(value).toString()]),
    [['p/1', 'one']],
  );
  assert.deepEqual(
    again.map(({ key }) => key),
    ['p/2'],
  );
});
