import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Past } from '../../../../../source/keyspace/history/log/past.js';
import { BypassCheck } from '../../../../../source/keyspace/history/timeline/bypass-check.js';
import { findBypassUser } from '../../../../../source/keyspace/history/timeline/bypass-user.js';
import { ScriptedHistory } from '../../../../support/history/scripted-history.js';
import { demoCluster } from '../../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../../support/inspector/fake-client.js';

async function listMarked(history: ScriptedHistory): Promise<readonly string[]> {
  const check = new BypassCheck(new Past(new FakeClient(demoCluster), async () => history, {}), undefined);
  const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), values: 'new' } as const;
  const page = await check.markPage(
    await history.changes({ ...all, fromRevision: 2, toRevision: history.revision }),
  );
  return page.revisions
    .flatMap(({ changes }) => changes)
    .flatMap(({ kv }) => (findBypassUser(kv) === undefined ? [] : [`${findBypassUser(kv)} ${kv.key}`]));
}

test('a change from the log is marked only for a key of a registry whose API server has another name', async () => {
  const history = new ScriptedHistory(0);
  history.write(
    [
      ['/registry/pods/a/b', '{}'],
      ['/calico/x', '{}'],
    ],
    { user: 'ann' },
  );
  history.put('/shop/pods/a/b', '{}', { user: 'shop' });
  history.delete('/registry/events/a/b', { user: '', isLeaseEnd: true });
  assert.deepEqual(await listMarked(history), []);
  history.run(10);
  history.put('/openshift.io/imagestreams/a/b', '{}');
  history.put('/k8s/masterleases/10.0.0.1', '{}', { user: 'second', lease: 1n });
  history.put('/k8s/pods/a/b', '{}', { user: 'bob' });
  assert.deepEqual(await listMarked(history), ['ann /registry/pods/a/b', 'bob /k8s/pods/a/b']);
});
