import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clockTime, minuteMs } from '../../../../source/base/text/quantities.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { reduceOverview } from '../../../../source/inspector/overview/reduce.js';
import {
  initialOverview,
  type OverviewEvent,
  type OverviewState,
} from '../../../../source/inspector/overview/state.js';
import { arrange, findSelected, listShown } from '../../../../source/inspector/overview/view/arrange.js';
import { overviewBindings } from '../../../../source/inspector/overview/view/pane.js';
import { titleRow } from '../../../../source/inspector/overview/view/tile.js';
import { initialUndelete, reduceUndelete } from '../../../../source/inspector/undelete/reduce.js';
import { chooseFolds } from '../../../../source/keyspace/watch/filter.js';
import type { LoggedChange } from '../../../../source/keyspace/watch/log-entry.js';
import { RoutineIndex } from '../../../../source/keyspace/watch/routines/routine-index.js';
import { WatchLog } from '../../../../source/keyspace/watch/watch-log.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { judge as triageJudge } from '../../../../source/triage/judge.js';
import type { RecentEvent } from '../../../../source/triage/result/recent/recent-past.js';
import { buildEtcdChain, judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { clusterOf, memberId, membersOf, silentMember } from '../../../support/triage/cluster-evidence.js';
import { eventAgo, killedLeader, pastEndMs, pastOf } from '../../../support/triage/recent-pasts.js';

const reduceAll = (state: OverviewState, ...events: readonly OverviewEvent[]): OverviewState =>
  events.reduce((before, event) => reduceOverview(before, event).state, state);

function open(evidence: ClusterEvidence = clusterOf(membersOf(3))): OverviewState {
  const findings = judgeCluster(evidence);
  return reduceAll(
    initialOverview,
    { type: 'overview-resized', room: { columns: 76, rows: 19, screenRows: 24 } },
    {
      type: 'cluster-judged',
      judge: triageJudge,
      evidence,
      findings,
      chain: buildEtcdChain(evidence, findings),
      gaps: [],
    },
  );
}

const judge = (...events: readonly RecentEvent[]): OverviewEvent => ({
  type: 'past-judged',
  past: pastOf({ events }),
});

function logChanges(type: LoggedChange['type'], ...keys: readonly string[]): OverviewEvent {
  const log = new WatchLog();
  for (const [index, key] of keys.entries()) {
    const absent = { now: undefined, was: undefined, size: undefined, before: undefined, after: undefined };
    const change = {
      type,
      key,
      atMs: pastEndMs,
      revision: 100 + index,
      head: new Uint8Array(),
      noise: undefined,
    };
    log.push({ kind: 'change', ...change, ...absent, notes: {} });
  }
  const index = new RoutineIndex(log, chooseFolds(''));
  return { type: 'log-changed', log, index, prefix: '', isLive: true, problem: undefined };
}

function deletion(revision: number, ageMs: number): RecentEvent {
  const event = eventAgo('incident', `keys of rev ${revision} were deleted`, ageMs);
  const range = { fromRevision: revision, toRevision: revision };
  const incident = { ...range, cause: 'request', deletions: [] } as const;
  return {
    ...event,
    mark: { ...range, kind: 'deletion', text: event.text, time: event.time, facts: {}, incident },
  };
}

const readScreen = (state: OverviewState): string =>
  arrange(state)
    .flatMap((placed) => [titleRow(placed.tile), ...listShown(placed).flatMap(({ rows }) => rows)])
    .map(rowText)
    .join('\n');

const listIntents = (state: OverviewState, key: string) =>
  overviewBindings
    .find(({ keys }) => keys.includes(key))
    ?.run(state)
    .flatMap((event) => reduceOverview(state, event).intents);

const readSelected = (state: OverviewState): string => rowText(findSelected(state)?.rows[0] ?? []);

function select(start: OverviewState, wanted: RegExp): OverviewState {
  let state = start;
  for (let step = 0; step < 40 && !wanted.test(readSelected(state)); step += 1) {
    state = reduceAll(
      state,
      ...(overviewBindings.find(({ keys }) => keys.includes('down'))?.run(state) ?? []),
    );
  }
  assert.match(readSelected(state), wanted);
  return state;
}

test('at 80×24 the events stand below the verdict, take rows only from the changes, and are chosen by importance', () => {
  const rollouts = [9, 8, 7, 6, 5, 4].map((age) => eventAgo('rollout', `rollout ${age}`, age * 1_000));
  const before = reduceAll(open(), logChanges('created', '/a', '/b', '/c'));
  assert.match(readScreen(reduceAll(before, judge(deletion(7, 0)))), /rev 7 were deleted\n.*live\n.*\/c /u);
  const state = reduceAll(before, judge(deletion(7, 50 * minuteMs), ...rollouts));
  assert.match(
    readScreen(state),
    /rollout 4\n.*rollout 5\n.*rollout 6\n.*rollout 7\n.* 50m ▲ keys of rev 7/u,
  );
  const listPlaces = (each: OverviewState) =>
    arrange(each).flatMap(({ id, top, rows }) =>
      id === 'past' || id === 'changes' ? [] : [[id, top, rows]],
    );
  assert.deepEqual(listPlaces(state), listPlaces(before));
  assert.deepEqual(
    arrange(state)
      .map(({ id }) => id)
      .slice(0, 3),
    ['findings', 'past', 'members'],
  );
  select(state, /rollout 9/u);
});

test('the events show while etcd is down, also at 80×24', () => {
  const down = open(clusterOf([1, 2, 3].map((each) => silentMember(each))));
  const stop = { ...eventAgo('stop', 'm1 stopped', 5_000, 1), cause: 'out of memory' };
  assert.match(readScreen(reduceAll(down, judge(stop))), /m1 stopped: out of memory/u);
});

test('an estimated time is marked, and none is invented', () => {
  const at = (earliestMs?: number, latestMs?: number): string =>
    readScreen(reduceAll(open(), judge({ ...deletion(7, 0), time: { earliestMs, latestMs } })));
  assert.ok(at(pastEndMs, pastEndMs).includes(` ${clockTime(pastEndMs)}  <1m ▲`));
  assert.ok(at(pastEndMs - 8_000, pastEndMs).includes(`~${clockTime(pastEndMs - 4_000)}  <1m ▲`));
  assert.match(at(pastEndMs - 30.5 * minuteMs, pastEndMs), /– <31m ▲ .*deleted$/mu);
  assert.match(at(undefined, pastEndMs), /– +▲ .*deleted$/mu);
  assert.match(at(), /– +▲ .*deleted$/mu);
});

test('the selection stays on an event whose time is corrected', () => {
  const selected = select(reduceAll(open(), judge(...killedLeader.events)), /m1 restarted/u);
  const later = [
    eventAgo('restart', 'm1 restarted', 31_500, 1),
    eventAgo('restart', 'm1 restarted again', 0, 1),
  ];
  assert.match(readSelected(reduceAll(selected, judge(...later))), /m1 restarted$/u);
});

test('return unfolds the times and the parts of an outage, and a part leads to its member', () => {
  const outage = {
    ...eventAgo('outage', 'm1 was down for 30s', 60_000, 1),
    endMs: pastEndMs - 30_000,
    parts: killedLeader.events,
  };
  const press = (state: OverviewState): OverviewState =>
    reduceAll(state, ...(overviewBindings.find(({ keys }) => keys.includes('return'))?.run(state) ?? []));
  const folded = select(reduceAll(open(), judge(outage)), /was down/u);
  assert.doesNotMatch(readScreen(folded), /restarted/u);
  assert.match(
    readScreen(press(folded)),
    /down for 30s\n.*began at .*; ended at .*\n.*the leader\n.*m1 restarted/u,
  );
  assert.equal(readScreen(press(press(folded))), readScreen(folded));
  assert.deepEqual(listIntents(select(press(folded), /m1 restarted/u), 'return'), [
    { type: 'select-member', id: memberId(1) },
    { type: 'focus', pane: 'members' },
  ]);
});

test('u offers the selected incident, and never the incident that has taken its row', () => {
  const selected = select(reduceAll(open(), judge(deletion(7, minuteMs))), /rev 7/u);
  const offer = (state: OverviewState) => {
    const [intent] = listIntents(state, 'u') ?? [];
    assert.ok(intent?.type === 'incident-wanted' || intent?.type === 'undelete-wanted');
    const { dialog } = reduceUndelete(initialUndelete, intent).state;
    const target = dialog?.kind === 'choosing' ? dialog.choices[dialog.cursor]?.target : undefined;
    return target?.kind === 'incident' ? target.incident.fromRevision : target?.kind;
  };
  assert.equal(offer(reduceAll(selected, judge(deletion(7, minuteMs), deletion(9, 0)))), 7);
  assert.equal(offer(reduceAll(selected, judge(deletion(9, 0)))), 'prefix');
  assert.equal(offer(select(reduceAll(open(), logChanges('deleted', '/a')), /\/a/u)), 'key');
});
