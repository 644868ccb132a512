import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { clockTime } from '../../../../source/base/text/quantities.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { reduceOverview } from '../../../../source/inspector/overview/reduce.js';
import { initialOverview } from '../../../../source/inspector/overview/state.js';
import { changesTile } from '../../../../source/inspector/overview/view/tiles/changes.js';
import { reduceTail } from '../../../../source/inspector/tail/reduce.js';
import { initialTail } from '../../../../source/inspector/tail/state.js';
import { tailContent } from '../../../../source/inspector/tail/view/pane.js';
import { reduceWatch } from '../../../../source/inspector/watch/reduce.js';
import { initialWatch, shareLog, type WatchEvent } from '../../../../source/inspector/watch/state.js';
import { watchPane } from '../../../../source/inspector/watch/view/pane.js';
import { chooseFolds } from '../../../../source/keyspace/watch/filter.js';
import { parseTerms } from '../../../../source/keyspace/watch/filter-terms.js';
import type { LogEntry, LoggedChange } from '../../../../source/keyspace/watch/log-entry.js';
import { ChangeRates } from '../../../../source/keyspace/watch/rates.js';
import { RoutineIndex } from '../../../../source/keyspace/watch/routines/routine-index.js';
import { WatchLog } from '../../../../source/keyspace/watch/watch-log.js';
import { change } from '../../../support/inspector/changes.js';
import type { PlainObject } from '../../../support/kubernetes/encode-object.js';
import { condition, ownedBy, type StoredValue, storeObject } from '../../../support/kubernetes/workloads.js';

const startMs = Date.UTC(2026, 10, 21, 10);
const room = { columns: 120, rows: 60 };

/** Records writes, and opens the inspector's three lists on them. Writes after `open` are live. */
function createCluster() {
  const log = new WatchLog({ entries: 5_000, bytes: 8_000_000 }, 2_000);
  const values = new Map<string, Uint8Array | undefined>();
  const past: LogEntry[] = [];
  let [state, revision, nowMs] = [initialWatch, 0, startMs];
  const send = (event: WatchEvent) => {
    const next = reduceWatch(state, event);
    state = next.state;
    return next.effects;
  };
  const tick = () => send({ type: 'watch-ticked', log, stream: { kind: 'live' } });
  const settle = (): void => {
    while (tick().some(({ type }) => type === 'filter-more')) {
      // One pass is limited.
    }
  };
  const record = (key: string, after: Uint8Array | undefined, at = ++revision): void => {
    const before = values.get(key);
    values.set(key, after);
    const type = after === undefined ? 'deleted' : (before && 'updated') || 'created';
    const head = after?.subarray(0, 256) ?? new Uint8Array();
    const entry: LoggedChange = {
      ...change(key, at, type),
      head,
      before,
      after,
      size: after?.length,
      atMs: nowMs,
    };
    if (state.log === undefined) {
      past.push({ ...entry, isReplayed: true, writtenAfterMs: nowMs });
    } else {
      log.push(entry);
    }
  };
  const watch = (): string =>
    watchPane
      .view(state, room, {} as never)
      .lines.map(({ row }) => rowText(row))
      .join('\n');
  return {
    log,
    send,
    tick,
    settle,
    watch,
    record,
    state: () => state,
    put: (key: string, text: string) => record(key, Buffer.from(text)),
    write: ({ key, value }: StoredValue) => record(key, value),
    remove: (key: string) => record(key, undefined),
    wait(seconds: number) {
      nowMs += seconds * 1_000;
      return send({ type: 'second-passed', nowMs });
    },
    open() {
      const routines = new RoutineIndex(log, chooseFolds(''));
      send({ type: 'watch-opened', prefix: '', log, rates: new ChangeRates(0), routines, parseTerms });
      send({ type: 'watch-resized', ...room });
      log.push({ kind: 'started', atMs: nowMs, revision, endpoint: '' });
      log.prepend(past);
      send({ type: 'watch-extended', log });
      settle();
    },
    overview(rows = room.rows): string {
      settle();
      assert.ok(state.routines);
      const event = { log, index: state.routines, prefix: '', isLive: true, problem: undefined };
      const overview = reduceOverview(initialOverview, { type: 'log-changed', ...event }).state;
      const { items } = changesTile(overview, { ...room, rows });
      return items.flatMap((item) => item.rows.map(rowText)).join('\n');
    },
    tail(): string {
      settle();
      let tail = initialTail;
      do {
        tail = reduceTail(tail, { type: 'log-ticked', shared: shareLog(state), nowMs }).state;
      } while (tail.changes?.isSearching);
      return tailContent(tail, room)
        .lines.map(({ row }) => rowText(row))
        .join('\n');
    },
  };
}

type Cluster = ReturnType<typeof createCluster>;

const store = (kind: string, name: string, metadata: PlainObject, rest: PlainObject): StoredValue =>
  storeObject(kind, name, startMs, { generation: 1, ...metadata }, rest);

const cronJob = (active: readonly string[], generation = 1): StoredValue =>
  store(
    'CronJob',
    'report',
    { generation },
    { spec: { suspend: generation > 1 }, status: { active: active.map((name) => ({ name })) } },
  );
const job = (name: string, status: PlainObject): StoredValue =>
  store('Job', name, ownedBy('CronJob', 'report'), { status });
const pod = (name: string, phase: string): StoredValue =>
  store('Pod', `${name}-x`, ownedBy('Job', name), { spec: { restartPolicy: 'Never' }, status: { phase } });

function startRun(cluster: Cluster, name: string): void {
  for (const each of [job(name, {}), cronJob([name]), pod(name, 'Pending'), job(name, { active: 1 })]) {
    cluster.write(each);
  }
}

function endRun(cluster: Cluster, name: string, isFailure = false): void {
  cluster.write(pod(name, isFailure ? 'Failed' : 'Succeeded'));
  cluster.write(job(name, { conditions: [condition(isFailure ? 'Failed' : 'Complete', 'True', startMs)] }));
  cluster.write(cronJob([]));
}

/** A Deployment is scaled. Then a CronJob runs after each of the gaps, in seconds, and keeps its last three Jobs. */
function playCronJob(gaps: readonly number[], failing?: number): Cluster {
  const cluster = createCluster();
  cluster.write(cronJob([]));
  for (const generation of [1, 2]) {
    cluster.write(store('Deployment', 'trolley', { generation }, { spec: { replicas: 4 - 2 * generation } }));
  }
  for (const [run, gap] of gaps.entries()) {
    cluster.wait(gap);
    startRun(cluster, `report-${run}`);
    endRun(cluster, `report-${run}`, run === failing);
    if (run >= 3 && run - 3 !== failing) {
      cluster.remove(job(`report-${run - 3}`, {}).key);
      cluster.remove(pod(`report-${run - 3}`, '').key);
    }
  }
  cluster.open();
  return cluster;
}

const minutes = (count: number): readonly number[] => Array.from({ length: count }, () => 60);
const countRows = (text: string, pattern: RegExp): number =>
  text.split('\n').filter((row) => pattern.test(row)).length;

describe('a CronJob', () => {
  test('is one row in all three lists, which keep the scaling before it', () => {
    const cluster = playCronJob(minutes(60));
    for (const text of [cluster.overview(3), cluster.watch(), cluster.tail()]) {
      assert.match(text, /cronjobs shop\/report +60 runs, all succeeded · about every 60s/u);
      assert.match(text, /shop\/trolley +replicas 2→0/u);
      assert.doesNotMatch(text, /report-\d/u);
    }
  });

  test('keeps the rows of a failed run', () => {
    const cluster = playCronJob(minutes(14), 5);
    for (const text of [cluster.overview(), cluster.watch(), cluster.tail()]) {
      assert.match(text, /14 runs, 1 failed/u);
      assert.match(text, /report-5 .*Failed/u);
      assert.doesNotMatch(text, /report-[46]/u);
    }
  });

  test('unfolds a live run when it fails, and Watch lists each live change', () => {
    const cluster = playCronJob(minutes(5));
    cluster.wait(60);
    startRun(cluster, 'report-live');
    assert.doesNotMatch(cluster.overview(), /report-live/u);
    assert.equal(countRows(cluster.watch(), /report-live/u), 3);
    assert.match(cluster.tail(), /5 runs, all succeeded · 1 running/u);
    endRun(cluster, 'report-live', true);
    assert.equal(countRows(cluster.overview(), /report-live/u), 5);
    assert.equal(countRows(cluster.watch(), /report-live/u), 5);
  });

  test('does not hide an edit, or a run that is deleted before its end', () => {
    const cluster = playCronJob(minutes(5));
    cluster.write(cronJob([], 2));
    assert.equal(countRows(cluster.overview(), /~ cronjobs shop\/report/u), 1);
    cluster.write(job('report-live', {}));
    cluster.remove(job('report-live', {}).key);
    assert.match(cluster.overview(), /− jobs shop\/report-live/u);
    assert.match(cluster.overview(), /6 runs, 1 deleted unfinished/u);
  });

  test('says when a run is overdue, and asks for no frame before or after that', () => {
    const cluster = playCronJob(minutes(5));
    assert.deepEqual(cluster.wait(70), []);
    assert.deepEqual(cluster.wait(40), [{ type: 'filter-more' }]);
    assert.ok(cluster.overview().includes(`overdue: none since ${clockTime(startMs + 300_000)}`));
    assert.deepEqual(cluster.wait(40), []);
  });

  test('says when runs were left out, or have another interval', () => {
    assert.match(playCronJob([...minutes(5), 300, ...minutes(4)]).overview(), /none for 5m after/u);
    assert.match(playCronJob([...minutes(6), 10, 10, 10]).overview(), /now every 10s, was 60s/u);
    const irregular = playCronJob([5, 200, 30, 90, 8, 400]);
    irregular.wait(3_000);
    assert.doesNotMatch(irregular.overview(), /every|overdue|none/u);
  });

  test('unfolds in Watch, and is whole in a filter and in an export', () => {
    const cluster = playCronJob(minutes(4));
    const [saved] = cluster.send({ type: 'export-asked' });
    assert.equal(saved?.type === 'export-log' && saved.hidden, 0);
    cluster.send({ type: 'log-moved', by: -1 });
    cluster.send({ type: 'routine-unfolded' });
    assert.equal(countRows(cluster.watch(), /report-\d/u), 4 * 5 + 2);
    cluster.send({ type: 'routines-folded' });
    assert.equal(countRows(cluster.watch(), /report-\d/u), 0);
    cluster.send({ type: 'filter-typed', text: 'report-2' });
    assert.equal(countRows(cluster.watch(), /(?:jobs|pods) shop\/report-2/u), 5);
  });
});

test('the pods of a scaled ReplicaSet are no runs, although they end as Succeeded', () => {
  const cluster = createCluster();
  for (const name of ['a', 'b', 'c', 'd']) {
    const web = (phase: string) =>
      store('Pod', `web-${name}`, ownedBy('ReplicaSet', 'web'), {
        spec: { restartPolicy: 'Always' },
        status: { phase },
      });
    cluster.write(web('Running'));
    cluster.write(web('Succeeded'));
    cluster.remove(web('').key);
  }
  cluster.open();
  assert.equal(countRows(cluster.overview(), /web-/u), 12);
});

function playQueue(cluster: Cluster, from: number, to: number): void {
  for (let number = from; number < to; number += 1) {
    cluster.put(`/jobs/queue/job-${number}`, 'mail');
    cluster.remove(`/jobs/queue/job-${number}`);
  }
}

describe('plain keys', () => {
  test('a queue is one row, without the keys that stay or are purged', () => {
    const cluster = createCluster();
    cluster.put('/config/mode', 'fast');
    playQueue(cluster, 0, 300);
    for (const name of ['stuck', 'purged-1', 'purged-2']) {
      cluster.put(`/jobs/queue/${name}`, 'mail');
    }
    cluster.record('/jobs/queue/purged-1', undefined, 900);
    cluster.record('/jobs/queue/purged-2', undefined, 900);
    cluster.open();
    for (const text of [cluster.overview(), cluster.watch()]) {
      assert.match(text, /\/jobs\/queue\/ +300 keys created and deleted/u);
      assert.deepEqual(
        [/job-/u, /stuck/u, /purged/u, /mode/u].map((name) => countRows(text, name)),
        [0, 1, 4, 1],
      );
    }
    assert.doesNotMatch(cluster.tail(), /keys created/u);
  });

  test('keys that are all created and then all deleted are no queue', () => {
    const cluster = createCluster();
    const keys = ['a', 'b', 'c', 'd'].map((name) => `/users/${name}`);
    for (const value of [Buffer.from('1'), undefined]) {
      for (const key of keys) {
        cluster.record(key, value);
      }
    }
    cluster.open();
    assert.equal(countRows(cluster.overview(), /− \/users/u), 4);
  });

  test('a key is renewed if only a time in it changes', () => {
    const cluster = createCluster();
    for (let second = 0; second < 60; second += 10) {
      cluster.put('/alive', `{"at":${startMs + second * 1_000}}`);
      cluster.put('/limit', `{"max":${second}}`);
      cluster.wait(10);
    }
    cluster.open();
    assert.match(cluster.overview(), /\/alive +renewed 5 times · about every 10s/u);
    assert.equal(countRows(cluster.overview(), /\/limit/u), 6);
  });

  test('nothing is counted across a gap', () => {
    const cluster = createCluster();
    cluster.open();
    playQueue(cluster, 0, 5);
    cluster.log.pushHole({ kind: 'hole', atMs: startMs, fromRevision: 11, toRevision: 20 });
    playQueue(cluster, 5, 9);
    assert.match(cluster.overview(), /4 keys created.*\n.*are lost.*\n.*5 keys created/u);
  });

  test('a flood is read only after it has ended, and only its end', (t) => {
    const cluster = createCluster();
    cluster.open();
    const peek = t.mock.method(cluster.log, 'peek');
    for (let from = 0; from < 2_000; from += 100) {
      playQueue(cluster, from, from + 100);
      cluster.tick();
    }
    assert.equal(peek.mock.callCount(), 0);
    assert.match(cluster.overview(), /500 keys created and deleted/u);
  });
});
