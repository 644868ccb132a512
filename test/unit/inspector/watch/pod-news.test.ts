import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clockTime } from '../../../../source/base/text/quantities.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { describeChange } from '../../../../source/keyspace/watch/describe-change.js';
import type { LogEntry, LoggedChange } from '../../../../source/keyspace/watch/log-entry.js';
import {
  beginExcerpt,
  extendExcerpt,
  hasOlderEntries,
} from '../../../../source/keyspace/watch/log-excerpt.js';
import type { PodScope } from '../../../../source/keyspace/watch/pod-scope.js';
import { drawPodChanges } from '../../../../source/keyspace/watch/rows/pod-changes.js';
import { WatchLog } from '../../../../source/keyspace/watch/watch-log.js';
import { change } from '../../../support/inspector/changes.js';
import {
  condition,
  deployment,
  readyStatus,
  replica,
  replicaSet,
  type StoredValue,
  stamp,
  waitingStatus,
  writtenBy,
} from '../../../support/kubernetes/workloads.js';

const startMs = Date.UTC(2026, 10, 21, 10);

function past(before: StoredValue | undefined, after: StoredValue | undefined): LoggedChange {
  const type = after === undefined ? 'deleted' : (before && 'updated') || 'created';
  return {
    ...change((after ?? before)?.key ?? '', 1, type),
    ...{ head: after?.value ?? new Uint8Array(), before: before?.value, after: after?.value },
    ...{ isReplayed: true, writtenAfterMs: startMs, notes: {} },
  };
}

/** A pod that runs again after its run number `restartCount` has ended. */
function restarted(name: string, restartCount: number, exitCode: number): StoredValue {
  const time = stamp(startMs + restartCount * 1_000);
  const lastState = { terminated: { reason: 'Error', exitCode, finishedAt: time } };
  const container = {
    name: 'app',
    ready: true,
    restartCount,
    state: { running: { startedAt: time } },
    lastState,
  };
  return replica(name, startMs, { ...readyStatus(startMs), containerStatuses: [container] });
}

const ready = (name: string): StoredValue => replica(name, startMs, readyStatus(startMs));

function draw(
  entries: readonly LogEntry[],
  rows: number,
  scope: PodScope = { namespaces: [] },
): readonly string[] {
  const log = new WatchLog();
  for (const entry of entries) {
    log.push(entry);
  }
  let excerpt = beginExcerpt(log.next, scope);
  while (hasOlderEntries(excerpt, log, 80)) {
    excerpt = extendExcerpt(excerpt, log, log.next, 80);
  }
  return drawPodChanges(excerpt.entries, scope, rows, 78).map((row) =>
    rowText(row).slice(10).replaceAll(/ +/gu, ' '),
  );
}

const kill = past(ready('etcd-m1'), restarted('etcd-m1', 1, 137));
const deletion = [
  past(deployment('web', 'web:1', 2), undefined),
  past(replicaSet('web', 'a1', 'web:1', 2, 0), undefined),
  ...['web-a1-x', 'web-a1-y'].map((name) => past(ready(name), undefined)),
];
const loops = Array.from({ length: 30 }, (_, round) =>
  ['a', 'b', 'c', 'd', 'e', 'f'].map((name) =>
    past(restarted(name, round + 1, 1), restarted(name, round + 2, 1)),
  ),
).flat();

test('a restart and a deleted workload stay in view behind the crash loops that followed', () => {
  const expected = [
    /^~ etcd-m1 exit 137 \(SIGKILL\), restarted/u,
    /^− deploy\S* web deleted/u,
    /^− web-a1-\* ×2 deleted/u,
    /^~ e exit 1, restarted/u,
    /^~ f exit 1, restarted/u,
  ];
  const rows = draw([kill, ...deletion, ...loops], 6);
  assert.equal(rows.length, expected.length, rows.join('\n'));
  for (const [at, pattern] of expected.entries()) {
    assert.match(rows[at] ?? '', pattern);
  }
  assert.equal(draw([kill, ...deletion, ...loops], 20).length, 3 + 6);
});

test('the steps of a start are left out of the past, unless its workload is selected', () => {
  const starting = replica('web-a1-x', startMs, waitingStatus(startMs));
  const start = [past(undefined, starting), past(starting, ready('web-a1-x'))];
  assert.equal(draw(start, 9).length, 1);
  assert.equal(
    draw(start, 9, { namespaces: ['shop'], workload: { kind: 'Deployment', name: 'web' } }).length,
    2,
  );
  assert.equal(
    draw(
      start.map(({ isReplayed: _, ...live }) => live),
      9,
    ).length,
    2,
  );
});

test('a restart has its cause also if the previous value is older than the history', () => {
  assert.match(
    draw([{ ...kill, before: undefined, notes: {} }], 9).join(),
    /exit 137 \(SIGKILL\), restarted/u,
  );
});

test('the words for a pipe have no cause', () => {
  assert.doesNotMatch(describeChange(kill)?.parts.join() ?? '', /137/u);
});

test('a crash that the kubelet reports late has its own time', () => {
  const lastState = { terminated: { reason: 'Error', exitCode: 1, finishedAt: stamp(startMs + 10_000) } };
  const containerStatuses = [{ name: 'app', ready: true, restartCount: 1, lastState }];
  const status = { ...readyStatus(startMs), containerStatuses };
  const reported = (afterMs: number): string =>
    draw(
      [past(ready('a'), replica('a', startMs, status, writtenBy('kubelet', startMs + afterMs)))],
      9,
    ).join();
  assert.ok(reported(90_000).includes(`exit 1 at ${clockTime(startMs + 10_000)}`), reported(90_000));
  assert.doesNotMatch(reported(12_000), /exit 1 at/u);
});

test('a drain is one row for each workload, which says evicted', () => {
  const conditions = [
    condition('PodScheduled', 'True', startMs),
    condition('Ready', 'True', startMs),
    condition('DisruptionTarget', 'True', startMs, {
      reason: 'EvictionByEvictionAPI',
      message: 'Eviction API: evicting',
    }),
  ];
  const drain = ['web-a1-x', 'web-a1-y', 'db-b2-z'].map((name) =>
    past(ready(name), replica(name, startMs, { ...readyStatus(startMs), conditions })),
  );
  const text = draw(drain, 9).join('\n');
  assert.match(text, /^~ web-a1-\* ×2 evicted.*\n~ db-b2-z evicted.*$/u);
  assert.doesNotMatch(text, /DisruptionTarget/u);

  const evicted = (name: string) => replica(name, startMs, { ...readyStatus(startMs), conditions });
  assert.match(
    draw(
      [past(undefined, evicted('web-a1-x'))].map((each) => ({ ...each, type: 'updated' })),
      9,
    ).join(),
    /web-a1-x evicted/u,
  );
  const deletions = [evicted('web-a1-x'), ready('web-a1-scaled'), evicted('web-a1-y')].map((pod) => {
    const { isReplayed: _, ...live } = past(pod, undefined);
    return live;
  });
  assert.match(
    draw(deletions, 9).join('\n'),
    /^− web-a1-scaled deleted · status.*\n− web-a1-\* ×2 .*evicted.*$/u,
  );
});
