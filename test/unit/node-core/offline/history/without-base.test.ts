/** Situations from the logs of real control planes. The end of an empty lease from before the log hides a count. */

import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { createLogHistory } from '../../../../../node-core/offline/history/history.js';
import type { LogHistory } from '../../../../../node-core/offline/history/log-history.js';
import { KeyList } from '../../../../../node-core/offline/history/solver/key-list.js';
import { findLandmarks } from '../../../../../node-core/offline/history/solver/landmarks.js';
import { Program } from '../../../../../node-core/offline/history/solver/program.js';
import { createNames } from '../../../../../node-core/offline/salvage/names.js';
import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmType,
  AuthUserAddRequest,
  Compare,
  Compare_CompareTarget,
  DeleteRangeRequest,
  type InternalRaftRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../../../../proto/generated/etcdserverpb.js';
import { buildRangeBatch } from '../../../../../source/actions/keys/range-guard.js';
import { auditChanges, everything } from './audit.js';
import { RecordedCluster, RecordedLog } from './recorded-cluster.js';

const oldLeaseCount = 40;
/** As etcd draws it: right before the id of the request. */
const newLease = 1n << 50n;

/** A cluster whose log begins after some leases were granted, and some keys written. */
class Scene {
  readonly cluster = new RecordedCluster();
  readonly #firstIndex: number;
  #endedLeases = 0n;

  constructor(t: TestContext, ...beforeLog: readonly Partial<InternalRaftRequest>[]) {
    t.after(() => this.cluster.close());
    for (let id = 1; id <= oldLeaseCount; id += 1) {
      this.cluster.apply({ leaseGrant: { id: BigInt(id), ttl: 600 } });
      this.write(`/old/${id}`);
    }
    this.write('/old/event', { lease: BigInt(oldLeaseCount) });
    for (const request of beforeLog) {
      this.cluster.apply(request);
    }
    this.#firstIndex = this.cluster.entries.length + 1;
  }

  /** Writes as an API server. Without a guard it wins. */
  write(
    name: string,
    {
      lease = 0n,
      guard = this.cluster.keys.get(name)?.modRevision ?? 0,
      prefix = 'k8s\0',
      username = '',
    } = {},
  ): void {
    const key = Buffer.from(name);
    const value = Buffer.from(`${prefix}${this.cluster.entries.length}`);
    const compare = [Compare.create({ key, target: Compare_CompareTarget.MOD, modRevision: guard })];
    const success = [RequestOp.create({ requestPut: PutRequest.create({ key, value, lease }) })];
    this.cluster.apply({
      txn: { compare, success, failure: [] },
      header: { id: 1n, username, authRevision: 0 },
    });
  }

  renew(count: number): void {
    for (let left = count; left > 0; left -= 1) {
      this.write(`/leases/${left % 2}`);
    }
  }

  grant(id: bigint): void {
    this.cluster.apply({
      leaseGrant: { id, ttl: 600 },
      header: { id: id + 1n, username: '', authRevision: 0 },
    });
  }

  revoke(id: bigint): void {
    this.cluster.apply({ leaseRevoke: { id } });
  }

  endEmptyLease(): void {
    this.#endedLeases += 1n;
    this.revoke(this.#endedLeases);
  }

  put(name: string, value = name): void {
    this.cluster.apply({ put: PutRequest.create({ key: Buffer.from(name), value: Buffer.from(value) }) });
  }

  delete(range: Partial<DeleteRangeRequest>): void {
    this.cluster.apply({ deleteRange: DeleteRangeRequest.create(range) });
  }

  open(ports = this.cluster.ports): LogHistory {
    const { cluster } = this;
    cluster.apply({ compaction: { revision: cluster.revision, physical: false } });
    return createLogHistory(new RecordedLog(cluster, this.#firstIndex), ports, []);
  }

  /** Returns by how much the landmarks differ from the true revisions. */
  findLandmarkErrors(): Set<number> {
    const { cluster } = this;
    const log = Object.assign(new RecordedLog(cluster, 1), { firstIndex: 1 });
    const program = new Program(log, createNames(), 1, true);
    Array.from(program.read());
    const errors: number[] = [];
    findLandmarks(
      program,
      { keys: new KeyList(), puts: [], revision: cluster.revision },
      0,
      (at, low, high) => {
        if (low === high) {
          errors.push(low - (cluster.revisionAfter[program.index.get(at) - 1] ?? 0));
        }
      },
    );
    return new Set(errors);
  }

  /** Fails at a wrong change. Returns the number of changes after a revision that the history lacks. */
  async countMissingAfter(revision: number): Promise<number> {
    const { cluster } = this;
    const history = this.open();
    const request = { ...everything, fromRevision: revision + 1, toRevision: cluster.applied.revision };
    const { changes, found } = await auditChanges(history, cluster, { ...request, values: 'new' });
    return changes - found;
  }
}

describe('a history without a base', () => {
  for (const [pin, keys] of [
    ['the next guard', 12],
    ['the live key', 60],
  ] as const) {
    test(`begins after six puts that ${pin} names, although empty leases end between them`, async (t) => {
      const scene = new Scene(t);
      const { revision } = scene.cluster;
      for (let count = 0; count < 60; count += 1) {
        scene.write(`/pods/${count % keys}`);
        if (count % 2 === 0) {
          scene.endEmptyLease();
        }
      }
      scene.renew(120);
      assert.equal(await scene.countMissingAfter(revision + 6), 0);
    });
  }

  test('has the deletions under the guard of a range, also of keys that return and go again', async (t) => {
    const scene = new Scene(t);
    const keys = ['/jobs/1', '/jobs/2', '/jobs/3'];
    const range = { key: Buffer.from('/jobs/'), rangeEnd: Buffer.from('/jobs0') };
    scene.renew(120);
    const { revision } = scene.cluster;
    for (const isOvertaken of [false, true, false]) {
      for (const key of keys) {
        scene.put(key);
      }
      const changes = keys.map((remove) => ({ remove }));
      const txn = TxnRequest.create(buildRangeBatch(range, changes, scene.cluster.revision, false));
      if (isOvertaken) {
        scene.put('/jobs/2');
      }
      scene.cluster.apply({ txn });
      scene.endEmptyLease();
      scene.renew(30);
    }
    assert.equal(await scene.countMissingAfter(revision), 0);
  });

  test('takes a guard for the revision of the put before it', async (t) => {
    const scene = new Scene(t);
    scene.renew(120);
    const { revision } = scene.cluster;
    scene.endEmptyLease();
    scene.write('/leases/0');
    scene.write('/leases/0');
    scene.renew(4);
    assert.equal(await scene.countMissingAfter(revision), 0);
  });

  test('does not, if a client invents guards', async (t) => {
    const scene = new Scene(t);
    scene.renew(120);
    scene.write('/leases/0', { guard: scene.cluster.revision });
    scene.renew(20);
    const { revision } = scene.cluster;
    scene.revoke(BigInt(oldLeaseCount));
    scene.write('/leases/0');
    scene.write('/leases/0', { guard: revision + 1 });
    scene.renew(4);
    assert.equal(await scene.countMissingAfter(revision), 2);
  });

  for (const [name, put, guess] of [
    ['a client that stores no objects', { prefix: '' }, { prefix: '' }],
    ['another user than the API server', {}, { username: 'admin' }],
  ] as const) {
    test(`does not for ${name}, whose only invented guard is off by one`, async (t) => {
      const scene = new Scene(t);
      scene.renew(120);
      const { revision } = scene.cluster;
      scene.revoke(BigInt(oldLeaseCount));
      scene.write('/leases/0', put);
      scene.write('/leases/0', { ...guess, guard: revision + 1 });
      scene.renew(4);
      assert.equal(await scene.countMissingAfter(revision), 2);
    });
  }

  test('assumes no revision next to a repeated request that won, although an empty lease evens the count', (t) => {
    const scene = new Scene(t);
    scene.write('/events/new', { lease: newLease });
    scene.renew(20);
    scene.write('/events/new');
    scene.endEmptyLease();
    scene.renew(20);
    assert.deepEqual(scene.findLandmarkErrors(), new Set([0]));
  });

  test('assumes none from an invented guard, although a later request with that guard wins', (t) => {
    const scene = new Scene(t);
    scene.renew(20);
    scene.endEmptyLease();
    scene.write('/new');
    scene.write('/new', { guard: scene.cluster.revision + 1 });
    scene.write('/new');
    scene.write('/new');
    scene.write('/new');
    scene.renew(20);
    assert.deepEqual(scene.findLandmarkErrors(), new Set([0]));
  });

  test('proves a creation by the end of its lease', async (t) => {
    const scene = new Scene(t);
    scene.renew(20);
    const { revision } = scene.cluster;
    scene.grant(newLease);
    scene.write('/events/new', { lease: newLease });
    scene.endEmptyLease();
    scene.renew(20);
    scene.revoke(newLease);
    scene.renew(20);
    assert.equal(await scene.countMissingAfter(revision), 0);
  });

  test('cannot if old leases end next to both, because another past has the same log and the same keys', async (t) => {
    const play = (leaseOfEvent: bigint, leaseOfOther: bigint) => {
      const put = (key: string, lease: bigint) => ({
        put: PutRequest.create({ key: Buffer.from(key), lease }),
      });
      const scene = new Scene(
        t,
        put('/events/new', leaseOfEvent),
        put('/events/other', leaseOfOther),
        put('/gone', 3n),
        { leaseRevoke: { id: 3n } },
      );
      const logged = scene.cluster.entries.length;
      scene.renew(20);
      const { revision } = scene.cluster;
      scene.grant(newLease);
      scene.write('/events/new', { lease: newLease, guard: 0 });
      const hasWon = scene.cluster.revision > revision;
      scene.revoke(1n);
      scene.renew(20);
      scene.revoke(2n);
      scene.revoke(newLease);
      scene.renew(20);
      return { scene, revision, hasWon, evidence: [scene.cluster.entries.slice(logged), scene.cluster.keys] };
    };
    const [won, lost] = [play(3n, 3n), play(1n, 2n)];
    assert.deepEqual([won.hasWon, lost.hasWon], [true, false]);
    assert.deepEqual(won.evidence, lost.evidence);
    for (const { scene, revision } of [won, lost]) {
      assert.equal(await scene.countMissingAfter(revision), 2);
    }
  });

  test('proves it also if the live keys were read between that end and the next', async (t) => {
    const scene = new Scene(t);
    const later = newLease + 2n;
    scene.renew(20);
    scene.grant(later);
    scene.write('/events/later', { lease: later });
    scene.renew(20);
    const { revision } = scene.cluster;
    scene.grant(newLease);
    scene.write('/events/new', { lease: newLease });
    scene.endEmptyLease();
    scene.renew(20);
    scene.revoke(newLease);
    scene.revoke(later);
    // The second is the compaction of `open`.
    scene.cluster.unapplied = 2;
    assert.equal(await scene.countMissingAfter(revision), 0);
  });

  test('follows up to the present, although one status is read while an entry is applied', async (t) => {
    const scene = new Scene(t);
    const { cluster } = scene;
    scene.renew(20);
    const lags: number[] = [];
    const history = scene.open({
      ...cluster.ports,
      readStatus: async () => ({
        ...cluster.status(),
        raftAppliedIndex: cluster.entries.length - (lags.pop() ?? 0),
      }),
    });
    await history.reach(0);
    scene.endEmptyLease();
    scene.put('/a');
    scene.put('/b');
    lags.push(1);
    assert.equal((await history.reach(0)).newestRevision, cluster.revision);
  });

  test('knows that the lease of a lost race has no key', async (t) => {
    const scene = new Scene(t);
    const [won, lost] = [newLease, newLease + 2n];
    scene.grant(won);
    scene.grant(lost);
    scene.write('/events/new', { lease: won });
    scene.write('/events/new', { lease: lost, guard: 0 });
    scene.renew(20);
    const { revision } = scene.cluster;
    scene.revoke(lost);
    scene.revoke(won);
    scene.renew(20);
    assert.equal(await scene.countMissingAfter(revision), 0);
  });
});

describe('a log of plain puts', () => {
  test('reaches as far on a member without a leader', async (t) => {
    const scene = new Scene(t);
    const { cluster } = scene;
    const { revision } = cluster;
    for (let count = 0; count < 20; count += 1) {
      scene.put('/status', String(count));
    }
    const history = scene.open({
      ...cluster.ports,
      readStatus: async () => ({ ...cluster.status(), errors: ['etcdserver: no leader'] }),
      isAuthOff: async () => false,
    });
    assert.equal((await history.reach(0)).oldestRevision, revision);
  });

  test('counts what it cannot prove before the end of an alarm, also the end of a lease', async (t) => {
    const scene = new Scene(t);
    const { cluster } = scene;
    const alarm = { memberID: 1n, alarm: AlarmType.NOSPACE };
    scene.grant(newLease);
    cluster.apply({ put: PutRequest.create({ key: Buffer.from('/leader'), lease: newLease }) });
    cluster.apply({ alarm: { ...alarm, action: AlarmAction.ACTIVATE } });
    scene.revoke(newLease);
    cluster.apply({ alarm: { ...alarm, action: AlarmAction.DEACTIVATE } });
    scene.put('/status');
    const history = scene.open();
    const span = { fromRevision: cluster.revision, toRevision: cluster.revision, values: 'none' } as const;
    const countDeletions = async (key: string) =>
      (await history.changes({ key: Buffer.from(key), rangeEnd: new Uint8Array(), ...span }))
        .unplacedDeletions;
    assert.equal((await history.reach(0)).unplacedWrites, 2);
    assert.deepEqual([await countDeletions('/leader'), await countDeletions('/status')], [1, undefined]);
  });
});

describe('a log of plain puts that ends with the deletion of all keys', () => {
  const alarm = { memberID: 1n, alarm: AlarmType.NOSPACE };
  const raise = { alarm: { ...alarm, action: AlarmAction.ACTIVATE } };
  const enableAuth = [
    { authUserAdd: AuthUserAddRequest.create({ name: 'root', options: { noPassword: true } }) },
    { authRoleAdd: { name: 'root' } },
    { authUserGrantRole: { user: 'root', role: 'root' } },
    { authEnable: {} },
  ];
  const readKeys = async (history: LogHistory, revision: number, withUnplaced: boolean) =>
    (await history.range({ ...everything, revision, withUnplaced }))?.response.kvs.map(
      ({ value, modRevision }) => `${Buffer.from(value)} ${modRevision}`,
    );

  test('has the values, although leases from before the log end afterwards', async (t) => {
    const scene = new Scene(t);
    scene.put('/a');
    scene.put('/b');
    const { revision } = scene.cluster;
    scene.delete(everything);
    scene.revoke(BigInt(oldLeaseCount));
    scene.delete({ key: Buffer.from('/old/1') });
    assert.deepEqual(await readKeys(scene.open(), revision, false), [`/a ${revision - 1}`, `/b ${revision}`]);
  });

  test('has a value without its revision if a deletion of unknown outcome follows it', async (t) => {
    const scene = new Scene(t);
    scene.put('/a');
    scene.delete({ key: Buffer.from('/old/1') });
    scene.put('/b');
    const { revision } = scene.cluster;
    scene.delete(everything);
    const history = scene.open();
    assert.deepEqual(await readKeys(history, revision, false), [`/b ${revision}`]);
    assert.deepEqual(await readKeys(history, revision, true), ['/a 0', `/b ${revision}`]);
    const request = { ...everything, fromRevision: revision, toRevision: revision, values: 'none' } as const;
    assert.equal((await history.changes(request)).unplacedDeletions, 1);
  });

  const header = { id: 1n, username: 'root', authRevision: 4 };
  for (const [cause, before, after] of [
    ['an alarm', [raise], []],
    ['an alarm that has ended', [raise], [{ alarm: { ...alarm, action: AlarmAction.DEACTIVATE } }]],
    ['authentication', enableAuth, []],
    ['authentication that has ended', enableAuth, [{ authDisable: {}, header }]],
  ] as const) {
    test(`does not show puts that were refused for ${cause}`, async (t) => {
      const scene = new Scene(t, ...before);
      const { revision } = scene.cluster;
      scene.put('/a');
      assert.equal(scene.cluster.revision, revision);
      for (const request of after) {
        scene.cluster.apply(request);
      }
      scene.cluster.apply({ deleteRange: DeleteRangeRequest.create(everything), header });
      assert.equal(scene.cluster.revision, revision + 1);
      assert.ok((await scene.countMissingAfter(1)) > 0);
    });
  }
});
