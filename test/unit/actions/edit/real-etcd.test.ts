import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { prepareWrite } from '../../../../source/actions/edit/prepare-write.js';
import type { WriteRequest } from '../../../../source/actions/edit/write-plan.js';
import { canRun, type MaintenancePlan } from '../../../../source/actions/plans/plan.js';
import { type MaintenancePorts, type RunResult, runPlan } from '../../../../source/actions/plans/run.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { connect } from '../../../support/etcd/connect.js';
import { etcdVersions, haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { portsFor } from '../../../support/hosts/machine-ports.js';
import { typeCommand } from '../../../support/program/type-command.js';

const createRequest = (
  key: string,
  value: string | undefined,
  more: Partial<WriteRequest> = {},
): WriteRequest => ({
  change: value === undefined ? 'delete' : 'put',
  key: Buffer.from(key),
  value: value === undefined ? undefined : Buffer.from(value),
  expected: undefined,
  lease: 'keep',
  bypasses: false,
  ...more,
});

async function plan(client: EtcdClient, request: WriteRequest): Promise<MaintenancePlan> {
  const planned = await prepareWrite({ client, nowMs: Date.now }, request, 'test');
  assert.ok(planned.kind === 'plan', renderPlain(planned.kind === 'refused' ? planned.reason : planned.kind));
  assert.ok(canRun(planned.plan));
  return planned.plan;
}

const run = (planned: MaintenancePlan, ports: MaintenancePorts): Promise<RunResult> =>
  runPlan(planned, ports, new AbortController().signal, () => {});

async function read(client: EtcdClient, key: string) {
  const { kvs } = await client.kv.range({ key: Buffer.from(key) });
  return kvs[0];
}

for (const version of etcdVersions) {
  test(`etcd ${version}: a key is created, written and deleted, and a change in between wins`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const ports = await portsFor(t, client);

    const create = await plan(client, createRequest('/config/a', 'one'));
    assert.equal((await run(create, ports)).outcome, 'done');
    const again = await run(create, ports);
    assert.equal(again.outcome, 'failed');
    assert.match(again.message, /^\/config\/a changed at rev 2, so nothing was written$/u);

    const write = await plan(client, createRequest('/config/a', 'two'));
    await etcd.etcdctl('put', '/config/a', 'theirs');
    const lost = await run(write, ports);
    const conflict = lost.steps[0]?.write;
    assert.ok(conflict?.kind === 'conflict');
    assert.equal(Buffer.from(conflict.found?.value ?? []).toString(), 'theirs');
    assert.equal((await read(client, '/config/a'))?.modRevision, 3);

    const stale = await prepareWrite(
      { client, nowMs: Date.now },
      createRequest('/config/a', 'x', { expected: 2 }),
      'test',
    );
    assert.equal(stale.kind, 'conflict');

    const remove = await plan(client, createRequest('/config/a', undefined, { expected: 3 }));
    assert.equal((await run(remove, ports)).message, `done: Delete /config/a`);
    assert.equal(await read(client, '/config/a'), undefined);
  });

  test(`etcd ${version}: a key keeps its lease, and the audit log tells sizes only`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const ports = await portsFor(t, client);
    const { id } = await client.lease.grant({ ttl: 600 });
    await client.kv.put({ key: Buffer.from('/leased'), value: Buffer.from('hunter1'), lease: id });

    assert.equal((await run(await plan(client, createRequest('/leased', 'hunter2')), ports)).outcome, 'done');
    assert.equal((await read(client, '/leased'))?.lease, id);
    const detach = await plan(client, createRequest('/leased', 'hunter3', { lease: 0n }));
    assert.ok(detach.happens.some((sentence) => renderPlain(sentence).startsWith('It loses lease')));
    assert.equal((await run(detach, ports)).outcome, 'done');
    assert.equal((await read(client, '/leased'))?.lease, 0n);

    const secret = createRequest('/vault/secrets/db', 'hunter4');
    assert.equal((await run(await plan(client, secret), ports)).outcome, 'done');

    const log = await readFile(ports.audit.path, 'utf8');
    assert.ok(!log.includes('hunter'), log);
    const [, put] = log
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    assert.equal(put?.['action'], 'put');
    assert.equal(put?.['key'], '/leased');
    assert.equal(put?.['expected_revision'], 2);
    assert.equal(put?.['revision'], 3);
    assert.equal(put?.['size'], 7);
    assert.ok(!log.includes(createHash('sha256').update('hunter2').digest('hex').slice(0, 16)), log);
  });

  test(`etcd ${version}: the line that etcdctl is said to take, it takes`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    await client.kv.put({ key: Buffer.from('/a "b"'), value: Buffer.from('1') });
    const { sameAs } = await plan(client, createRequest('/a "b"', `it's "2"`));
    assert.equal(sameAs.length, 1);
    for (const command of sameAs) {
      await typeCommand(commandText(command, noCommandFlags), version);
    }
    assert.equal(Buffer.from((await read(client, '/a "b"'))?.value ?? []).toString(), `it's "2"`);
  });
}
