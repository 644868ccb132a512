/** The guarantees of docs/safety.md for changes of keys, on a real etcd that evaluates their comparisons. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  DeleteRangeRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import { selectKey, selectPrefix } from '../../../../source/actions/edit/selection.js';
import { planWrite, type WritePlanResult } from '../../../../source/actions/edit/write-plan.js';
import { countDeletion, planDeletion } from '../../../../source/actions/keys/delete-plan.js';
import { listLoggedChanges } from '../../../../source/actions/keys/earlier-runs.js';
import { prepareImport } from '../../../../source/actions/keys/import-plan.js';
import { parseKeyFile } from '../../../../source/actions/keys/key-file.js';
import type { KeysPorts } from '../../../../source/actions/keys/read-keys.js';
import { prepareTransfer, type TransferRequest } from '../../../../source/actions/keys/transfer-plan.js';
import { draftTxn } from '../../../../source/actions/keys/txn-plan.js';
import { createUndeleteStep } from '../../../../source/actions/keys/undelete-step.js';
import type { PlanResult } from '../../../../source/actions/plans/plan.js';
import { type MaintenancePorts, type RunResult, runPlan } from '../../../../source/actions/plans/run.js';
import { acceptsShortConfirmation } from '../../../../source/actions/plans/short-confirmation.js';
import { planUndelete } from '../../../../source/actions/plans/undelete-plan.js';
import { collectPlanEvidence } from '../../../../source/actions/prepare/prepare-plan.js';
import { prepareRequest } from '../../../../source/actions/prepare/prepare-request.js';
import { fromBytes, toBytes } from '../../../../source/base/bytes/byte-string.js';
import { prefixRange } from '../../../../source/commands/shared/key-range.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { createPacedReads } from '../../../../source/keyspace/paced-reads.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { connect } from '../../../support/etcd/connect.js';
import { haveEtcd, oldestAndNewest } from '../../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../../support/etcd/start-etcd.js';
import { portsFor } from '../../../support/hosts/machine-ports.js';
import { test } from '../../../support/untimed-test.js';

type Keys = Readonly<Record<string, string>>;

const allKeys = prefixRange(new Uint8Array());

class Cluster {
  readonly etcd: RunningEtcd;
  readonly client: EtcdClient;
  readonly #runPorts: MaintenancePorts;

  constructor(etcd: RunningEtcd, client: EtcdClient, runPorts: MaintenancePorts) {
    this.etcd = etcd;
    this.client = client;
    this.#runPorts = runPorts;
  }

  /** @param pause runs after each batch */
  createPorts(pause = async () => {}): KeysPorts {
    const { client } = this;
    const reads = createPacedReads(client, { now: Date.now });
    return { client, reads, registryRoots: [], nowMs: Date.now, pause, readAuditLog: async () => '' };
  }

  /** Writes all keys at one revision, and returns it. */
  async put(keys: Keys, lease = 0n): Promise<number> {
    const success = Object.entries(keys).map(([key, value]) =>
      RequestOp.create({
        requestPut: PutRequest.create({ key: toBytes(key), value: toBytes(value), lease }),
      }),
    );
    return (await this.client.kv.txn({ success })).header?.revision ?? 0;
  }

  async read(): Promise<Keys> {
    const { kvs } = await this.client.kv.range(allKeys);
    return Object.fromEntries(kvs.map(({ key, value }) => [fromBytes(key), fromBytes(value)]));
  }

  /** Plans the deletion of `/a/`. */
  async planDeletion(snapshotPath?: string, ports = this.createPorts()): Promise<PlanResult> {
    const counted = await countDeletion(ports, selectPrefix('/a/'), false);
    assert.ok(counted.kind === 'counted');
    return planDeletion(ports, counted, { snapshotPath, contextName: 'test' });
  }

  /** By default, the source is `/a/` and the target is `/b/`. */
  planTransfer(change: TransferRequest['change'], more: Partial<TransferRequest> = {}): Promise<PlanResult> {
    const request = {
      change,
      source: selectPrefix('/a/'),
      target: '/b/',
      overwrites: false,
      bypasses: false,
    };
    return prepareTransfer(this.createPorts(), { ...request, ...more }, 'test');
  }

  async planImport(keys: Keys, bypasses = false): Promise<PlanResult> {
    const kvs = Object.entries(keys).map(([key, value]) => ({ key, value }));
    const request = {
      file: await parseKeyFile(Buffer.from(JSON.stringify({ revision: 1, kvs }))),
      name: 'keys.json',
      drops: 'none',
      overwrites: false,
      bypasses,
    } as const;
    return prepareImport(this.createPorts(), request, 'test');
  }

  /** Plans to give each key the value `old`, and its lease. */
  async planUndelete(leases: Readonly<Record<string, bigint>>, allowsUnproven = false): Promise<PlanResult> {
    const ports = this.createPorts();
    const keys = Object.entries(leases).map(([key, lease]) => ({
      key,
      value: toBytes('old'),
      lease,
      deletedAt: 1,
    }));
    const evidence = await collectPlanEvidence(ports);
    const none = { leaseChecks: [], marked: [], terminating: [], objects: 0, again: 0, doubtful: 0 };
    const encrypted = { unchecked: [], unreadable: [] };
    const facts = { ...none, encrypted, evidence, contextName: 'test', keys, revision: undefined };
    const { header } = await this.client.kv.range({ key: toBytes('/') });
    const guard = { absentAt: header?.revision ?? 0, allowsUnproven };
    return planUndelete(facts, createUndeleteStep(ports, keys, evidence, guard));
  }

  readAuditLog(): Promise<string> {
    return readFile(this.#runPorts.audit.path, 'utf8');
  }

  async run(planned: PlanResult | WritePlanResult): Promise<RunResult['outcome']> {
    assert.ok(planned.kind === 'plan', 'reason' in planned ? renderPlain(planned.reason) : planned.kind);
    return (await runPlan(planned.plan, this.#runPorts, new AbortController().signal, () => {})).outcome;
  }
}

function assertRefused(planned: PlanResult, reason: RegExp): void {
  assert.ok(planned.kind === 'refused', `the result is "${planned.kind}"`);
  assert.match(renderPlain(planned.reason), reason);
}

const customResource = {
  '/registry/example.com/widgets/shop/w': JSON.stringify({
    apiVersion: 'example.com/v1',
    kind: 'Widget',
    metadata: { name: 'w', namespace: 'shop' },
  }),
};

// In a race, the other client writes at the first revision after the plan. A quiet key has the plan's own revision.
const cases: Readonly<Record<string, (cluster: Cluster, t: TestContext) => Promise<void>>> = {
  'a deletion keeps a key that is written after its plan, also with the same value': async (cluster) => {
    await cluster.put({ '/a/busy': '1', '/a/quiet': '1' });
    const planned = await cluster.planDeletion();
    await cluster.put({ '/a/busy': '1' });
    assert.equal(await cluster.run(planned), 'failed');
    assert.deepEqual(await cluster.read(), { '/a/busy': '1' });
  },

  'the deletion of one key runs only at the revision of its plan': async (cluster) => {
    const plan = async () => {
      const [key, ports] = [toBytes('/a'), cluster.createPorts()];
      const { kvs, header } = await cluster.client.kv.range({ key });
      const facts = { current: kvs[0], revision: header?.revision ?? 0, contextName: 'test' };
      return planWrite(
        { change: 'delete', key, value: undefined, lease: 'keep', expected: undefined, bypasses: false },
        { ...facts, evidence: await collectPlanEvidence(ports) },
      );
    };
    await cluster.put({ '/a': 'old' });
    const planned = await plan();
    await cluster.put({ '/a': 'theirs' });
    assert.deepEqual([await cluster.run(planned), await cluster.read()], ['failed', { '/a': 'theirs' }]);
    assert.deepEqual([await cluster.run(await plan()), await cluster.read()], ['done', {}]);
  },

  'a deletion without a snapshot stops after the batch in which its undo is compacted': async (cluster) => {
    const batch = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`/a/${index}`, '1']));
    const last = Object.fromEntries(Array.from({ length: 10 }, (_, index) => [`/a/last${index}`, '1']));
    const runWith = async (pause?: () => Promise<void>) => {
      await cluster.put(batch);
      await cluster.put(last);
      return cluster.run(await cluster.planDeletion(undefined, cluster.createPorts(pause)));
    };
    const compact = async () => {
      await cluster.client.kv.compact({ revision: await cluster.put({}) });
    };
    assert.deepEqual([await runWith(), await cluster.read()], ['done', {}]);
    assert.deepEqual([await runWith(compact), await cluster.read()], ['failed', last]);
  },

  'a deletion relies on an existing snapshot only if that has the last write of each key': async (
    cluster,
    t,
  ) => {
    const path = join(await emptyFolder(t), 'before.db');
    await cluster.put({ '/a/1': 'saved', '/a/2': 'saved' });
    await cluster.etcd.etcdctl('snapshot', 'save', path);
    await cluster.put({ '/other': 'later' });
    assert.equal((await cluster.planDeletion(path)).kind, 'plan');
    await cluster.put({ '/a/1': 'later' });
    assertRefused(await cluster.planDeletion(path), /lacks later writes/u);
  },

  'an import keeps a key that is written after its plan': async (cluster) => {
    await cluster.put({ '/busy': 'old', '/quiet': 'old' });
    const planned = await cluster.planImport({ '/busy': 'ours', '/quiet': 'ours' });
    await cluster.put({ '/busy': 'theirs' });
    assert.equal(await cluster.run(planned), 'failed');
    assert.deepEqual(await cluster.read(), { '/busy': 'theirs', '/quiet': 'ours' });
  },

  'a move does not bring back a key that is deleted after its plan': async (cluster) => {
    await cluster.put({ '/a/deleted': '1', '/a/quiet': '1' });
    const planned = await cluster.planTransfer('move');
    await cluster.client.kv.deleteRange({ key: toBytes('/a/deleted') });
    assert.equal(await cluster.run(planned), 'failed');
    assert.deepEqual(await cluster.read(), { '/b/quiet': '1' });
  },

  'a move needs --overwrite for one target with another value, or with another lease': async (cluster) => {
    await cluster.put({ '/a/x': '1', '/b/x': '1' });
    assert.equal((await cluster.planTransfer('move')).kind, 'plan');
    const { id } = await cluster.client.lease.grant({ ttl: 600 });
    for (const [value, lease] of [
      ['2', 0n],
      ['1', id],
    ] as const) {
      await cluster.put({ '/b/x': value }, lease);
      assertRefused(await cluster.planTransfer('move'), /--overwrite/u);
      assert.equal((await cluster.planTransfer('move', { overwrites: true })).kind, 'plan');
    }
  },

  'a custom resource may be copied out of the registry, but moved only with the bypass': async (cluster) => {
    await cluster.put(customResource);
    const source = selectPrefix('/registry/example.com/widgets/shop/');
    assert.equal((await cluster.planTransfer('copy', { source })).kind, 'plan');
    assertRefused(await cluster.planTransfer('move', { source }), /Kubernetes manages/u);
    assert.equal((await cluster.planTransfer('move', { source, bypasses: true })).kind, 'plan');
  },

  'a custom resource is imported only with the bypass': async (cluster) => {
    assertRefused(await cluster.planImport(customResource), /Kubernetes manages/u);
    assert.equal((await cluster.planImport(customResource, true)).kind, 'plan');
  },

  'a transaction does not delete a range in which a key is written at its prompt': async (cluster) => {
    const requestDeleteRange = DeleteRangeRequest.create(prefixRange(toBytes('/a/')));
    const txn = TxnRequest.create({ success: [RequestOp.create({ requestDeleteRange })] });
    const runAfter = async (written: Keys) => {
      const ports = cluster.createPorts();
      const send = () => cluster.client.kv.txn(txn);
      const draft = await draftTxn(ports, txn, { bypasses: false, isPrompted: true }, send);
      assert.ok(!('reason' in draft));
      const planned = await prepareRequest(ports, draft, 'test');
      await cluster.put(written);
      return [await cluster.run(planned), Object.keys(await cluster.read())];
    };
    await cluster.put({ '/a/old': '1' });
    assert.deepEqual(await runAfter({ '/a/new': '1' }), ['failed', ['/a/new', '/a/old']]);
    assert.deepEqual(await runAfter({ '/b': '1' }), ['done', ['/b']]);
  },

  'y confirms a rename only for one key that has no lease, and replaces nothing': async (cluster) => {
    const takesYes = async (source: TransferRequest['source'], target: string) => {
      const planned = await cluster.planTransfer('move', { source, target, overwrites: true });
      assert.ok(planned.kind === 'plan');
      return acceptsShortConfirmation(planned.plan);
    };
    await cluster.put({ '/a/x': '1', '/a/y': '2' });
    await cluster.put({ '/lock': '1' }, (await cluster.client.lease.grant({ ttl: 600 })).id);
    assert.equal(await takesYes(selectKey('/a/x'), '/a/z'), true);
    assert.equal(await takesYes(selectKey('/a/x'), '/a/y'), false);
    assert.equal(await takesYes(selectKey('/lock'), '/lock2'), false);
    assert.equal(await takesYes(selectPrefix('/a/'), '/b/'), false);
  },

  'an import counts the keys of an empty range at once, and still finds each target in it': async (
    cluster,
    t,
  ) => {
    const keys = Object.fromEntries(
      Array.from({ length: 2_500 }, (_, index) => [`/n/${9_999 - index}`, 'new']),
    );
    const describe = async () => {
      const planned = await cluster.planImport(keys);
      assert.ok(planned.kind === 'plan');
      return planned.plan.happens[0];
    };
    const { mock } = t.mock.method(cluster.client.kv, 'txn');
    assert.match(String(await describe()), /^2,500 new keys, 0 replaced/u);
    assert.equal(mock.callCount(), 0);
    for (const key of ['/n/7500', '/n/8999']) {
      await cluster.put({ [key]: 'old' });
      assert.match(String(await describe()), /^2,499 new keys, 1 replaced/u);
      await cluster.client.kv.deleteRange(allKeys);
    }
  },

  'undelete keeps each key that exists again, and restores the others': async (cluster) => {
    const planned = await cluster.planUndelete({ '/1': 0n, '/2': 0n, '/3': 0n });
    await cluster.put({ '/2': 'theirs' });
    assert.equal(await cluster.run(planned), 'done');
    assert.deepEqual(await cluster.read(), { '/1': 'old', '/2': 'theirs', '/3': 'old' });
  },

  'undelete leaves a key that was created and deleted after the plan': async (cluster) => {
    const planned = await cluster.planUndelete({ '/1': 0n, '/2': 0n, '/3': 0n });
    await cluster.put({ '/1': 'theirs', '/3': 'theirs' });
    await cluster.client.kv.deleteRange(allKeys);
    assert.equal(await cluster.run(planned), 'done');
    assert.deepEqual(await cluster.read(), { '/2': 'old' });
  },

  'undelete writes only on request if the history after the plan is compacted': async (cluster) => {
    const [plain, allowed] = [
      await cluster.planUndelete({ '/1': 0n }),
      await cluster.planUndelete({ '/1': 0n }, true),
    ];
    await cluster.put({ '/1': 'theirs' });
    await cluster.client.kv.deleteRange(allKeys);
    const { header } = await cluster.client.kv.put({ key: toBytes('/other'), value: toBytes('x') });
    await cluster.client.kv.compact({ revision: header?.revision ?? 0, physical: true });
    assert.equal(await cluster.run(plain), 'failed');
    assert.deepEqual(await cluster.read(), { '/other': 'x' });
    assert.equal(await cluster.run(allowed), 'done');
    assert.deepEqual(await cluster.read(), { '/1': 'old', '/other': 'x' });
  },

  'undelete restores the other keys if a lease ends after the plan': async (cluster) => {
    const { id } = await cluster.client.lease.grant({ ttl: 600 });
    const planned = await cluster.planUndelete({ '/ended': id + 1n, '/leased': id, '/plain': 0n });
    assert.equal(await cluster.run(planned), 'done');
    assert.deepEqual(await cluster.read(), { '/leased': 'old', '/plain': 'old' });
    assert.match(await cluster.readAuditLog(), /because the lease has ended: 1 key, such as \/ended/u);
  },

  'a large undelete is one step, and the audit log names each key that it has created': async (cluster) => {
    const keys = Array.from({ length: 450 }, (_, index) => `/many/${1_000 + index}`);
    const planned = await cluster.planUndelete(Object.fromEntries(keys.map((key) => [key, 0n])));
    assert.ok(planned.kind === 'plan');
    assert.equal(planned.plan.steps.length, 1);
    await cluster.put({ '/many/1234': 'old' });
    const { length } = await cluster.readAuditLog();
    assert.equal(await cluster.run(planned), 'done');
    const log = (await cluster.readAuditLog()).slice(length);
    assert.deepEqual(
      Array.from(log.matchAll(/"restore-keys".*"keys":"([^"]*)"/gu), ([, names = '']) =>
        names.split(' '),
      ).flat(),
      keys.filter((key) => key !== '/many/1234'),
    );
    assert.equal(listLoggedChanges(log, planned.plan.clusterId).length, 1);
  },
};

for (const version of oldestAndNewest) {
  test(`the guards of keys on etcd ${version}`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const cluster = new Cluster(etcd, client, await portsFor(t, client));
    for (const [name, check] of Object.entries(cases)) {
      await client.kv.deleteRange(allKeys);
      await t.test(name, (subtest) => check(cluster, subtest));
    }
  });
}
