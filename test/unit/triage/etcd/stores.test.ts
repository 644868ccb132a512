import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dayMs, hourMs, minuteMs } from '../../../../source/base/text/quantities.js';
import type { LifecycleRule } from '../../../../source/etcd/s3/bucket.js';
import { findThreats } from '../../../../source/triage/collect/backups/stores/lifecycle-threats.js';
import type { StoreContents, StoreEvidence } from '../../../../source/triage/evidence/backups/stores.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { judgeBackups } from '../../../../source/triage/rules/backups/backups.js';
import { judgeStores } from '../../../../source/triage/rules/backups/stores/judge-stores.js';
import { clusterOf } from '../../../support/triage/cluster-evidence.js';

const nowMs = Date.UTC(2026, 10, 21, 10);
const url = 's3://b/etcd/';

const backupOf = (node: string, ageMs: number, directory = url) => ({
  path: `${directory}etcd-snapshot-${node}-${(nowMs - ageMs) / 1000}`,
  savedAtMs: nowMs - ageMs,
});

function storeOf(contents: Partial<StoreContents>, changes: Partial<StoreEvidence> = {}): StoreEvidence {
  const { newest = [backupOf('m1', hourMs)] } = contents;
  return {
    name: url,
    uploader: 'k3s',
    isMain: true,
    state: { kind: 'read' },
    contents: {
      url,
      checkedAtMs: nowMs,
      newest,
      oldestAtMs: newest.at(-1)?.savedAtMs,
      lostFiles: [],
      threats: [],
      ...contents,
    },
    ...changes,
  };
}

const localOf = (ageMs: number, usualGapMs: number) => [
  {
    path: '/s',
    newest: { ...backupOf('m1', ageMs, '/s/'), state: 'checked' as const },
    usualGapMs,
    problem: undefined,
  },
];
const evidenceOf = (stores: readonly StoreEvidence[], backups?: ClusterEvidence['backups']) =>
  clusterOf([], { probedAtMs: nowMs, stores, backups });
const severitiesOf = (store: StoreEvidence, backups?: ClusterEvidence['backups']) =>
  judgeStores(evidenceOf([store], backups))
    .map(({ severity }) => severity)
    .join();

test("a missing upload is this node's own, and never one in flight", () => {
  const half = 12 * hourMs;
  const cases = [
    ['uploaded', 'ok', localOf(hourMs, half), { newest: [backupOf('m1', hourMs + 20_000)] }],
    [
      'only the others upload',
      'warning',
      localOf(hourMs, half),
      { newest: [backupOf('m2', hourMs), backupOf('m1', 13 * hourMs)] },
    ],
    [
      'never uploaded',
      'warning',
      localOf(hourMs, half),
      { newest: [backupOf('m2', hourMs)], oldestAtMs: nowMs - dayMs },
    ],
    ['displaced by retention', 'ok', localOf(hourMs, half), { newest: [backupOf('m2', hourMs)] }],
    ['in flight', 'ok', localOf(minuteMs, half), { newest: [backupOf('m1', half + minuteMs)] }],
    [
      'saved since the store was read',
      'ok',
      localOf(20 * minuteMs, half),
      { newest: [backupOf('m1', half + 20 * minuteMs)], checkedAtMs: nowMs - 30 * minuteMs },
    ],
    [
      'always one in flight',
      'warning',
      localOf(minuteMs, 5 * minuteMs),
      { newest: [backupOf('m1', hourMs)] },
    ],
  ] as const;
  for (const [name, expected, local, contents] of cases) {
    assert.equal(severitiesOf(storeOf(contents), local), expected, name);
  }
});

test('an operator may upload less often than save, and may move from a directory to a store', () => {
  const daily = (ageMs: number) =>
    storeOf({ newest: [backupOf('m1', ageMs)], usualGapMs: dayMs }, { uploader: 'operator' });
  assert.equal(severitiesOf(daily(23 * hourMs), localOf(hourMs, hourMs)), 'ok');
  assert.equal(severitiesOf(daily(2 * dayMs), localOf(hourMs, hourMs)), 'warning');
  assert.deepEqual(judgeBackups(evidenceOf([daily(hourMs)], localOf(30 * dayMs, hourMs))), []);
});

test('a store that fails is unknown, and keeps its problems but not its health', () => {
  const state = { kind: 'failed', reason: 'refused.', isLate: false } as const;
  const checkedAtMs = nowMs - 10 * minuteMs;
  assert.equal(severitiesOf(storeOf({ checkedAtMs }, { state })), 'unknown');
  assert.equal(severitiesOf(storeOf({ checkedAtMs, newest: [] }, { state })), 'warning,unknown');
  const lastMonth = { checkedAtMs: nowMs - 30 * dayMs, newest: [backupOf('m1', 30 * dayMs)] };
  assert.equal(severitiesOf(storeOf(lastMonth, { state })), 'unknown', 'later ones may have arrived');
  assert.equal(severitiesOf(storeOf(lastMonth, { state: { kind: 'pending' } })), 'unknown');
});

test('kops update cluster is advised only when every store is known to have its marker', () => {
  const uploader = 'kops';
  const states = [
    [],
    ['etcd-cluster-created'],
    ['etcd-cluster-spec'],
    ['etcd-cluster-created', 'etcd-cluster-spec'],
  ] as const;
  const failed = storeOf({}, { uploader, state: { kind: 'failed', reason: '', isLate: true } });
  const stores = [...states.map((lostFiles) => storeOf({ lostFiles }, { uploader })), failed];
  for (const pair of stores.flatMap((main) => stores.map((events) => [main, events]))) {
    const lost = pair.map(({ contents }) => contents?.lostFiles.join());
    const verdicts = judgeStores(evidenceOf(pair));
    const isAdvised = verdicts.some(({ commands = [] }) => commands.some(({ words }) => words[0] === 'kops'));
    const isSafe = !pair.includes(failed) && !lost.join().includes('created');
    assert.equal(isAdvised, isSafe && lost.includes('etcd-cluster-spec'), lost.join(' | '));
    assert.equal(
      verdicts[0]?.severity === 'critical',
      lost.includes('etcd-cluster-created'),
      lost.join(' | '),
    );
  }
});

const ruleOf = (changes: Partial<LifecycleRule>): LifecycleRule => ({
  id: 'r',
  isEnabled: true,
  prefix: '',
  hasTagFilter: false,
  bytesAbove: undefined,
  bytesBelow: undefined,
  expiration: { days: 30 },
  transitions: [],
  ...changes,
});

test('a lifecycle rule counts if S3 would apply it to the object', () => {
  const object = { key: 'etcd/control/etcd-cluster-created', bytes: 33, modifiedAtMs: nowMs };
  const find = (changes: Partial<LifecycleRule>) => findThreats([ruleOf(changes)], 'control', [object]);
  const moveTo = (storageClass: string) => ({
    expiration: undefined,
    transitions: [{ days: 1, storageClass }],
  });
  assert.equal(find({ prefix: 'et', bytesBelow: 34 })[0]?.atMs, Date.UTC(2026, 11, 22));
  assert.equal(find(moveTo('DEEP_ARCHIVE'))[0]?.storageClass, 'DEEP_ARCHIVE');
  const harmless = [
    { isEnabled: false },
    { prefix: 'etcd/2' },
    { hasTagFilter: true },
    { bytesAbove: 33 },
    { bytesBelow: 33 },
  ];
  for (const changes of [...harmless, moveTo('GLACIER_IR'), moveTo('STANDARD_IA')]) {
    assert.deepEqual(find(changes), [], JSON.stringify(changes));
  }
});

test('an expiry of backups is a warning only if it can leave none', () => {
  const judge = (expiration: LifecycleRule['expiration'], ageMs: number, usualGapMs: number) => {
    const threats = findThreats([ruleOf({ expiration })], 'backups', [
      { key: 'k', bytes: 1, modifiedAtMs: nowMs - ageMs },
    ]);
    const verdicts = judgeStores(
      evidenceOf([storeOf({ threats, usualGapMs, newest: [backupOf('m1', ageMs)] })]),
    );
    return verdicts.find(({ title }) => title.startsWith('lifecycle rule "r"'))?.severity;
  };
  assert.equal(judge({ days: 30 }, hourMs, dayMs), 'ok');
  assert.equal(judge({ days: 1 }, hourMs, hourMs), 'ok');
  assert.equal(judge({ days: 5 }, hourMs, 7 * dayMs), 'warning', 'shorter than the interval');
  assert.equal(judge({ days: 30 }, 25 * dayMs, dayMs), 'warning', 'uploads have stopped');
  assert.equal(judge({ atMs: nowMs + 90 * dayMs }, hourMs, dayMs), 'warning', 'a date spares no new one');
});
