import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keysPane } from '../../../../source/inspector/keys/view/pane.js';
import { membersPane } from '../../../../source/inspector/members/view/pane.js';
import { valuePane } from '../../../../source/inspector/value/view/pane.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { withScreen } from '../../../support/inspector/harness.js';

test('a change in one pane does not recompute the others', async (context) => {
  await withScreen({ client: new FakeClient(demoCluster).up(), columns: 120, rows: 40 }, async (screen) => {
    await screen.advance(2_000);
    await screen.press('4');
    const views = [
      context.mock.method(membersPane, 'view'),
      context.mock.method(keysPane, 'view'),
      context.mock.method(valuePane, 'view'),
    ];
    await screen.press('down');
    assert.deepEqual(
      views.map(({ mock }) => mock.callCount()),
      [1, 0, 0],
    );
  });
});
