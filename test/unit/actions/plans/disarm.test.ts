import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmType,
} from '../../../../proto/generated/etcdserverpb.js';
import { canRun } from '../../../../source/actions/plans/plan.js';
import { runPlan } from '../../../../source/actions/plans/run.js';
import { prepareDisarm } from '../../../../source/actions/prepare/prepare-plan.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { connect } from '../../../support/etcd/connect.js';
import { etcdVersions, haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { portsFor } from '../../../support/hosts/machine-ports.js';

const never = new AbortController().signal;

async function planOf(client: EtcdClient, kind: 'NOSPACE' | 'CORRUPT') {
  const planned = await prepareDisarm({ client, nowMs: Date.now }, kind, 'test');
  assert.ok(planned.kind === 'plan', renderPlain(planned.kind === 'plan' ? '' : planned.reason));
  return planned.plan;
}

async function raisedIn(client: EtcdClient): Promise<readonly string[]> {
  const { errors } = await client.maintenance.status();
  return errors.flatMap((error) => /alarm:(\w+)/u.exec(error)?.[1] ?? []).toSorted();
}

for (const version of etcdVersions) {
  test(`etcd ${version}: alarms are disarmed one by one, CORRUPT first and only for equal data`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    await client.kv.put({ key: Buffer.from('k'), value: Buffer.from('1') });
    const memberID = (await client.maintenance.status()).header?.memberId ?? 0n;
    // The second alarm is of a member that was removed long ago.
    for (const [id, alarm] of [
      [memberID, AlarmType.NOSPACE],
      [0xabcn, AlarmType.NOSPACE],
      [0n, AlarmType.CORRUPT],
    ] as const) {
      await client.maintenance.alarm({ action: AlarmAction.ACTIVATE, memberID: id, alarm });
    }
    const ports = await portsFor(t, client);

    const early = await planOf(client, 'NOSPACE');
    assert.ok(!canRun(early));
    assert.equal((await runPlan(early, ports, never, () => {})).outcome, 'failed');
    assert.deepEqual(await raisedIn(client), ['CORRUPT', 'NOSPACE', 'NOSPACE']);

    const corrupt = await runPlan(await planOf(client, 'CORRUPT'), ports, never, () => {});
    assert.equal(corrupt.outcome, 'done', corrupt.message);
    assert.match(corrupt.steps[0]?.message ?? '', /all members hold the same data/u);
    assert.deepEqual(await raisedIn(client), ['NOSPACE', 'NOSPACE']);

    const space = await runPlan(await planOf(client, 'NOSPACE'), ports, never, () => {});
    assert.equal(space.outcome, 'done', space.message);
    assert.deepEqual(await raisedIn(client), []);
    await client.kv.put({ key: Buffer.from('k'), value: Buffer.from('2') });
  });
}
