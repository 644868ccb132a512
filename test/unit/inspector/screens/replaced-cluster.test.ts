import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import type { Clusters } from '../../../../source/inspector/contexts/effects/clusters.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { Screen } from '../../../support/inspector/harness.js';

const endpoint = 'http://127.0.0.1:2379';
const foreign = { clusterId: 2n, ownId: 1n, endpoints: [endpoint], isAlone: true };

const clusters: Clusters = {
  list: async () => ({ choices: [], problems: [] }),
  open: async () => ({
    client: new FakeClient(demoCluster).up(),
    contextName: 'renewed',
    source: '',
    notes: [],
    commandFlags: noCommandFlags,
  }),
};

async function open(t: TestContext) {
  const client = new FakeClient(demoCluster).up();
  const screen = await Screen.open({ client, clusters, writable: true });
  t.after(() => screen.close());
  const see = (pattern: RegExp) =>
    eventually(`the screen has ${pattern}`, () => screen.settle().then(() => pattern.test(screen.frame)));
  await screen.press('5');
  await see(/ RW .*Triage ─ \d+ checks/su);
  const error = new EtcdError('unreachable', 'Not used.', 'another cluster');
  const replace = () => client.connect({ kind: 'down', error, sinceMs: 0, foreign });
  return { client, screen, see, replace, getState: screen.inspector.runtime.getState };
}

test('another cluster id is the only finding, and ends the permission and the open plan', async (t) => {
  const { screen, see, replace, getState } = await open(t);
  await screen.type(':defrag\r');
  await see(/to confirm/u);
  replace();
  await see(/^[^\n]*another cluster responds[^\n]* RO /u);
  assert.equal(getState().actions.dialog?.kind, 'outdated');
  assert.deepEqual(
    getState().triage.findings.map(({ code }) => code),
    ['cluster-replaced'],
  );
  await screen.press('escape');
  for (const command of [':write\r', ':recover\r']) {
    await screen.type(command);
    assert.deepEqual([getState().contexts.dialog, getState().actions.dialog], [undefined, undefined]);
  }
});

for (const pane of ['0', '1', '2', '3', '4', '5', '6']) {
  test(`the shortcut connects from pane ${pane}, and --write does not apply to the new cluster`, async (t) => {
    const { screen, see, replace, getState } = await open(t);
    await screen.press(pane);
    replace();
    await see(/another cluster responds/u);
    await screen.press('ctrl+n');
    await see(/Switched to the new cluster/u);
    assert.equal(getState().ui.facts?.writable, false);
  });
}

test('the session continues, read-only, when its own cluster returns', async (t) => {
  const { client, see, replace } = await open(t);
  replace();
  await see(/cluster-replaced/u);
  client.connect({ kind: 'ready', endpoint });
  await see(/ RO .*Triage ─ \d+ checks(?!.*cluster-replaced)/su);
});

test('one foreign endpoint does not end a session whose cluster has a leader', async (t) => {
  const { client, screen, getState } = await open(t);
  client.connect({ kind: 'ready', endpoint, foreign: { ...foreign, isAlone: false } });
  await screen.advance(3_000);
  assert.equal(getState().triage.evidence?.replacedBy, undefined);
  assert.equal(getState().ui.facts?.writable, true);
});
