import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LoggedChange } from '../../../../source/keyspace/watch/log-entry.js';
import { beginExcerpt, extendExcerpt } from '../../../../source/keyspace/watch/log-excerpt.js';
import { isInScope, type PodScope } from '../../../../source/keyspace/watch/pod-scope.js';
import { changeRow } from '../../../../source/keyspace/watch/rows/change-row.js';
import { WatchLog } from '../../../../source/keyspace/watch/watch-log.js';
import { change } from '../../../support/inspector/changes.js';
import {
  crashingStatus,
  deployment,
  ownedBy,
  readyStatus,
  replica,
  replicaSet,
  type StoredValue,
  storeObject,
  waitingStatus,
} from '../../../support/kubernetes/workloads.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const write = ({ key, value }: StoredValue, before?: StoredValue): LoggedChange => ({
  ...change(key, 1, before ? 'updated' : 'created'),
  head: value,
  after: value,
  before: before?.value,
});

test('the owner decides which changes belong to a workload, not a similar name', () => {
  const pod = (name: string, metadata = {}) => storeObject('Pod', name, 0, metadata, {});
  const objects = [
    deployment('web', 'web:1', 1),
    replicaSet('web', 'a1', 'web:1', 1, 0),
    replica('web-a1-x', 0, {}),
    deployment('web-api', 'api:1', 1),
    pod('web-api-b2-x', { ...ownedBy('ReplicaSet', 'web-api-b2'), labels: { 'pod-template-hash': 'b2' } }),
    pod('web-0', ownedBy('StatefulSet', 'web')),
    pod('web-debug'),
    pod('etcd-m1', ownedBy('Node', 'm1')),
  ];
  const list = (workload: NonNullable<PodScope['workload']>, namespace = 'shop') =>
    objects
      .filter((each) => isInScope(write(each), { namespaces: [namespace], workload }))
      .map(({ key }) => key.split('/').at(-1));
  assert.deepEqual(list({ kind: 'Deployment', name: 'web' }), ['web', 'web-a1', 'web-a1-x']);
  assert.deepEqual(list({ kind: 'StatefulSet', name: 'web' }), ['web-0']);
  assert.deepEqual(list('none'), ['web-debug', 'etcd-m1']);
  assert.deepEqual(list({ kind: 'Deployment', name: 'web' }, 'sho'), []);
});

test('an excerpt has the newest changes of its scope, also after the log has dropped them', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const log = new WatchLog({ entries: 50, bytes: 100_000 });
  const wanted: number[] = [];
  let excerpt = beginExcerpt(0, { namespaces: ['shop'] });
  for (let round = 0; round < 100; round += 1) {
    const percent = random.pick([0, 0, 5, 90]);
    for (let left = random.below(50); left > 0; left -= 1) {
      const isWanted = random.chance(percent);
      wanted.push(...(isWanted ? [log.next] : []));
      log.push(change(`/registry/pods/${isWanted ? 'shop' : 'other'}/a`, log.next));
    }
    excerpt = extendExcerpt(excerpt, log, log.next, 8);
    const revisions = excerpt.entries.map((entry) => entry.kind === 'change' && entry.revision);
    assert.deepEqual(revisions, wanted.slice(-8), `TEST_SEED=${seed}`);
  }
});

test('trouble has a colour, a usual start has none, and bookkeeping is one dim line', () => {
  const draw = (before: StoredValue, after: StoredValue) => changeRow(write(after, before), 200);
  const [pending, starting, ready, crashing] = [
    { phase: 'Pending' },
    waitingStatus(0),
    readyStatus(0),
    crashingStatus(0),
  ] as const;
  for (const [before, after, word, tone] of [
    [ready, crashing, 'CrashLoopBackOff', 'critical'],
    [ready, crashing, '1/1→0/1', 'warning'],
    [crashing, ready, 'CrashLoopBackOff', 'plain'],
    [crashing, ready, '0/1→1/1', 'ok'],
    [pending, starting, 'ContainerCreating', 'plain'],
  ] as const) {
    const spans = draw(replica('web-a1-x', 1_000, before), replica('web-a1-x', 1_000, after));
    assert.deepEqual(
      spans.filter(({ text }) => text.includes(word)).map((each) => each.tone ?? 'plain'),
      [tone],
      word,
    );
  }
  const observe = (observedGeneration: number) => deployment('web', 'web:1', 1, {}, { observedGeneration });
  assert.deepEqual(
    draw(observe(1), observe(2)).map(({ tone }) => tone),
    ['dim'],
  );
});
