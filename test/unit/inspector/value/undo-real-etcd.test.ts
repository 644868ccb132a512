import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { WritePlanResult } from '../../../../source/actions/edit/write-plan.js';
import { type RunResult, runPlan } from '../../../../source/actions/plans/run.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import type { EditEvent, UndoTarget } from '../../../../source/inspector/value/edit-state.js';
import { runEditEffect } from '../../../../source/inspector/value/effects/edit.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { connect } from '../../../support/etcd/connect.js';
import { type EtcdVersion, etcdVersions, haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { portsFor } from '../../../support/hosts/machine-ports.js';

const key = Buffer.from('/config/a');

async function clientOf(t: TestContext, version: EtcdVersion): Promise<EtcdClient> {
  const etcd = await startEtcd({ version });
  t.after(etcd.stop);
  return connect(t, { endpoints: etcd.endpoints });
}

/**
 * Plans an undo as `u` does.
 * @param expected the last revision of the key; 0 if it does not exist.
 */
async function undo(client: EtcdClient, target: UndoTarget, expected: number): Promise<WritePlanResult> {
  const told: EditEvent[] = [];
  const { signal } = new AbortController();
  const services = { client, signal, environment: {}, nowMs: Date.now, after: () => () => {} };
  await runEditEffect(
    { type: 'plan-undo', key: '/config/a', target, expected, bypasses: false, contextName: 'test' },
    services,
    (event) => told.push(event),
  );
  const [event] = told;
  assert.ok(event?.type === 'write-planned', event?.type);
  return event.planned;
}

async function carriedOut(t: TestContext, client: EtcdClient, planned: WritePlanResult): Promise<RunResult> {
  assert.ok(planned.kind === 'plan', renderPlain(planned.kind === 'refused' ? planned.reason : planned.kind));
  return runPlan(planned.plan, await portsFor(t, client), new AbortController().signal, () => {});
}

async function put(client: EtcdClient, value: string, lease = 0n): Promise<number> {
  const { header } = await client.kv.put({ key, value: Buffer.from(value), lease });
  return header?.revision ?? 0;
}

async function read(client: EtcdClient) {
  const { kvs } = await client.kv.range({ key });
  return kvs[0];
}

for (const version of etcdVersions) {
  test(`etcd ${version}: a compacted value cannot be restored, and nothing is written`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const client = await clientOf(t, version);
    await put(client, 'one');
    const second = await put(client, 'two');
    await client.kv.compact({ revision: second, physical: true });
    const planned = await undo(client, { kind: 'revision', revision: second - 1 }, second);
    assert.ok(planned.kind === 'refused');
    assert.match(renderPlain(planned.reason), /^The earlier value cannot be restored: .*compacted/u);
    assert.equal((await read(client))?.modRevision, second);
  });

  test(`etcd ${version}: a revision that was read before its compaction can be restored`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const client = await clientOf(t, version);
    await put(client, 'one');
    const old = await read(client);
    const second = await put(client, 'two');
    await client.kv.compact({ revision: second, physical: true });
    assert.ok(old);
    const planned = await undo(client, { kind: 'value', stored: old }, second);
    assert.equal((await carriedOut(t, client, planned)).outcome, 'done');
    assert.equal(Buffer.from((await read(client))?.value ?? []).toString(), 'one');
  });

  test(`etcd ${version}: a key that is created and deleted again is not restored, also at the prompt`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const client = await clientOf(t, version);
    const target = { kind: 'revision', revision: await put(client, 'old') } as const;
    await client.kv.deleteRange({ key });
    const planned = await undo(client, target, 0);
    await put(client, 'new');
    await client.kv.deleteRange({ key });
    assert.equal((await carriedOut(t, client, planned)).outcome, 'failed');
    assert.equal(await read(client), undefined);
    assert.equal((await undo(client, target, 0)).kind, 'refused');
  });

  test(`etcd ${version}: a key whose lease is gone is not restored, and the refusal names the flag`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const client = await clientOf(t, version);
    const { id } = await client.lease.grant({ ttl: 600 });
    const leased = await put(client, 'leased', id);
    await client.lease.revoke(id);
    assert.equal(await read(client), undefined);
    const planned = await undo(client, { kind: 'revision', revision: leased }, 0);
    assert.ok(planned.kind === 'refused');
    assert.match(renderPlain(planned.reason), /undelete \S+ --drop-ended-leases/u);
  });

  test(`etcd ${version}: a lease that ends between plan and write takes nothing with it`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const client = await clientOf(t, version);
    const { id } = await client.lease.grant({ ttl: 600 });
    const leased = await put(client, 'leased', id);
    await client.kv.deleteRange({ key });
    const planned = await undo(client, { kind: 'revision', revision: leased }, 0);
    await client.lease.revoke(id);
    const result = await carriedOut(t, client, planned);
    assert.equal(result.outcome, 'failed');
    assert.match(result.message, /lease/u);
    assert.equal(await read(client), undefined);
  });
}
