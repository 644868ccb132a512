import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as etcd from '../../../../proto/generated/etcdserverpb.js';
import { isNamedLikeMember } from '../../../../source/actions/plans/confirmation.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, withScreen } from '../../../support/inspector/harness.js';
import { silence } from '../../../support/inspector/troubled-cluster.js';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
] as const;

for (const size of sizes) {
  const name = `${size.columns}x${size.rows}`;

  test(`members at ${name}: a lost member is replaced, from the question to the wait`, async (t) => {
    const directory = await emptyFolder(t);
    const client = new FakeClient(demoCluster).up();
    silence(client, 'm3');
    Object.assign(client.cluster, {
      memberRemove: async () => etcd.MemberRemoveResponse.create(),
      memberAdd: async () => etcd.MemberAddResponse.create({ member: etcd.Member.create({ id: 0xa1b2n }) }),
    });
    // With metrics, planning would wait for a heartbeat of the silent member.
    Object.assign(client, {
      metricsPage: () => Promise.reject(new EtcdError('unreachable', 'No metrics are served.', '', '')),
    });
    const environment = { XDG_STATE_HOME: directory };
    await withScreen({ client, ...size, writable: true, environment }, async (screen) => {
      const see = (text: string) =>
        eventually(`the screen says ${text}`, async () => {
          await screen.settle();
          return screen.frame.includes(text);
        });
      await screen.press('4');
      await screen.advance(3_000);
      await screen.press('down', 'down');
      assertGolden(screen, `members-lost-${name}`);
      await screen.press('R');
      assertGolden(screen, `members-replace-${name}`);
      await screen.press('return');
      await see('Type prod-a to confirm');
      assertGolden(screen, `members-replace-plan-${name}`);
      await screen.press('pagedown', 'pagedown');
      await screen.type('prod-a');
      await screen.press('return');
      await see('m3 may only be restarting');
      for (let second = 0; second < 15; second += 1) {
        await screen.advance(1_000);
      }
      await see('Waiting: m3');
      assertGolden(screen, `members-replace-waiting-${name}`);
      await screen.press('c');
      assert.match(
        screen.terminal.clipboard[0] ?? '',
        /^# On the host of m3.*\netcd \\\n {2}--name=m3 \\\n/su,
      );
    });
  });

  test(`members at ${name}: the quorum is lost, and the guide shows the way back`, async () => {
    const client = new FakeClient(demoCluster).up();
    silence(client, 'm1');
    silence(client, 'm3');
    const { status } = client.maintenance;
    Object.assign(client.maintenance, {
      status: async (options?: Parameters<typeof status>[0]) => ({ ...(await status(options)), leader: 0n }),
    });
    const { range } = client.kv;
    Object.assign(client.kv, {
      range: (request: etcd.RangeRequest, options?: Parameters<typeof range>[1]) =>
        request.countOnly && !request.serializable
          ? Promise.reject(new EtcdError('timeout', 'No response came within 5 s.', '', ''))
          : range(request, options),
    });
    await withScreen({ client, ...size }, async (screen) => {
      await screen.press('5');
      await screen.advance(3_000);
      await screen.press('N');
      assertGolden(screen, `actions-recovery-${name}`);
    });
  });
}

test("a prompt is explained only if the cluster's name is also a member's name", async () => {
  await withScreen({ client: new FakeClient(demoCluster).up(), writable: true }, async (screen) => {
    await screen.press('4', 'F');
    await eventually('the plan', () =>
      screen.advance(100).then(() => screen.frame.includes('Type prod-a to confirm')),
    );
    assert.doesNotMatch(screen.frame, /cluster's name/u);
    const { dialog } = screen.inspector.runtime.getState().actions;
    assert.ok(dialog?.kind === 'confirm');
    assert.ok(isNamedLikeMember({ ...dialog.plan, confirmation: 'm1' }));
    assert.ok(isNamedLikeMember({ ...dialog.plan, confirmation: 'm1:2479' }));
    assert.ok(!isNamedLikeMember({ ...dialog.plan, confirmation: 'm1', action: 'repair' }));
  });
});
