import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findFlippedField } from '../../../../source/keyspace/history/flipped-field.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import type { BusyKey } from '../../../../source/triage/evidence/writes/evidence.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { foughtOverObject, largeHotKey, withBusyKey } from '../../../support/triage/busy-keys.js';
import { clusterOf, memberId, probedAtMs, withStatus } from '../../../support/triage/cluster-evidence.js';

const judge = (evidence: ClusterEvidence, rule: string): readonly string[] =>
  judgeCluster(evidence)
    .filter((finding) => finding.rule === rule)
    .map(({ severity, code }) => `${severity} ${code}`);

const judgeKey = (busy: BusyKey) => judge(withBusyKey(busy), 'hot-keys');

test('a hot key is a warning only if it does measured harm', () => {
  assert.deepEqual(judgeKey(largeHotKey), ['warning hot-key']);
  const counter = { ...largeHotKey, bytes: 400, watched: { writes: 9_000, ms: 3_000 } };
  assert.deepEqual(judgeKey(counter), ['ok hot-key']);
  assert.deepEqual(judgeKey({ ...largeHotKey, watched: { writes: 0, ms: 3_000 } }), ['ok hot-key']);
  const heartbeat = { ...counter, historyBytes: undefined, hasLease: true, watched: { writes: 1, ms: 400 } };
  assert.deepEqual(judgeKey(heartbeat), ['ok hot-keys-ok']);
  const stamped = { writes: 19, ms: 190_000, lastAtMs: probedAtMs };
  assert.deepEqual(judgeKey({ ...largeHotKey, isObject: true, stamped, watched: undefined }), [
    'ok hot-keys-ok',
  ]);
});

test('a fight is a remark once it is over, and when it is slow', () => {
  const stamp = (ms: number, lastAtMs: number) => ({
    ...foughtOverObject,
    stamped: { writes: 749, ms, lastAtMs },
  });
  assert.deepEqual(judgeKey(stamp(120_000, probedAtMs - 4_000)), ['warning fighting-writers']);
  const stale = stamp(120_000, probedAtMs - 81_000);
  assert.deepEqual(judgeKey(stale), ['ok fighting-writers']);
  const withLateClock = { ...stale, watched: { writes: 1, ms: 1_000 } };
  assert.deepEqual(judgeKey(withLateClock), ['warning fighting-writers']);
  assert.deepEqual(judgeKey(stamp(120_000, probedAtMs - 3_600_000)), ['ok fighting-writers']);
  assert.deepEqual(judgeKey(stamp(86_400_000, probedAtMs)), ['ok fighting-writers']);
});

test('a pod that restarts is no fight', () => {
  const sides = [
    { value: '"True"', writer: 'kubelet' },
    { value: '"False"', writer: 'kubelet' },
  ] as const;
  const flip = { path: 'status.conditions[Ready].status', sides };
  assert.ok(
    !judgeKey({ ...foughtOverObject, flip })
      .join()
      .includes('fighting-writers'),
  );
  const ofTwo = { ...flip, sides: [sides[0], { ...sides[1], writer: 'other' }] } as const;
  assert.ok(
    judgeKey({ ...foughtOverObject, flip: ofTwo })
      .join()
      .includes('fighting-writers'),
  );
});

test('a field flips if it has only two values, which are hidden if they may be secret', () => {
  const find = (key: string, build: (index: number) => object) =>
    findFlippedField(
      key,
      Array.from({ length: 13 }, (_, index) => Buffer.from(JSON.stringify(build(index)))),
    );
  const listValues = (key: string, name: string, values: readonly string[]) =>
    find(key, (index) => ({ count: index, [name]: values[index % 2] }))?.sides.map(({ value }) => value);
  assert.equal(
    find('/app', (index) => ({ count: index, phase: index % 3 })),
    undefined,
  );
  assert.equal(
    find('/app', (index) => ({ count: index, isPaused: index === 5 })),
    undefined,
  );
  assert.deepEqual(listValues('/app', 'mode', ['on', 'off']), ['"off"', '"on"']);
  const hidden = [undefined, undefined];
  assert.deepEqual(listValues('/app', 'dbPassword', ['on', 'off']), hidden);
  assert.deepEqual(listValues('/registry/secrets/shop/db', 'mode', ['on', 'off']), hidden);
  assert.deepEqual(listValues('/app', 'url', ['pg://ann:pw@db', 'a'.repeat(32)]), hidden);
});

test('a few seconds of growth are a warning only if the growth is steady, and free pages do not explain it', () => {
  const judgeGrowth = (used: readonly number[], file = used) => {
    const sizes = used.map((megabytes, index) => ({
      memberId: memberId(1),
      atMs: probedAtMs + index * 1_000,
      usedBytes: megabytes * 1e6,
      fileBytes: (file[index] ?? 0) * 1e6,
    }));
    const members = [withStatus(1, { dbSize: 500e6, quota: { kind: 'reported', bytes: 2e9 } })];
    // A database that fills this fast can make the replay time out.
    const recentWrites = { known: false, why: { reason: 'timeout', message: 'no response' } } as const;
    return judge(clusterOf(members, { recentWrites, databaseSizes: sizes }), 'quota');
  };
  const grow = (perSecond: number) => [0, 1, 2, 3, 4, 5, 6].map((seconds) => 200 + seconds * perSecond);
  const unchanged = grow(0).map(() => 500);
  assert.deepEqual(judgeGrowth(grow(5)), ['warning quota-full-soon']);
  assert.deepEqual(judgeGrowth(grow(1)), ['ok quota-ok']);
  assert.deepEqual(judgeGrowth([200, 200, 260, 260, 260, 260, 260]), ['ok quota-ok']);
  assert.deepEqual(judgeGrowth(grow(0), grow(16)), ['ok quota-ok']);
  assert.deepEqual(judgeGrowth([200, 210, 220, 230, 150, 160, 170]), ['ok quota-ok']);
  assert.deepEqual(judgeGrowth(grow(5), unchanged), ['ok quota-ok']);
  assert.deepEqual(judgeGrowth(grow(30), unchanged), ['warning quota-full-soon']);
});
