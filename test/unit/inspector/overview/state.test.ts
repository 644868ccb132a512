import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { sumOf } from '../../../../source/base/collections.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { reduceOverview } from '../../../../source/inspector/overview/reduce.js';
import {
  initialOverview,
  type OverviewEvent,
  type OverviewState,
} from '../../../../source/inspector/overview/state.js';
import { arrange, type PlacedTile } from '../../../../source/inspector/overview/view/arrange.js';
import { overviewBindings, overviewContent } from '../../../../source/inspector/overview/view/pane.js';
import { chooseFolds } from '../../../../source/keyspace/watch/filter.js';
import { toLoggedChange } from '../../../../source/keyspace/watch/logged-change.js';
import { RoutineIndex } from '../../../../source/keyspace/watch/routines/routine-index.js';
import { WatchLog } from '../../../../source/keyspace/watch/watch-log.js';
import { omitObjects } from '../../../../source/triage/collect/kubernetes/observe.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { citeFile } from '../../../../source/triage/evidence/facts.js';
import { judge as triageJudge } from '../../../../source/triage/judge.js';
import type { JudgedKubernetes } from '../../../../source/triage/result/kubernetes-check.js';
import { buildEtcdChain, judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeStore } from '../../../support/inspector/fake-cluster.js';
import { fullEtcd } from '../../../support/kubernetes/example-faults.js';
import { lease } from '../../../support/kubernetes/objects.js';

const reduceAll = (state: OverviewState, ...events: readonly OverviewEvent[]): OverviewState =>
  events.reduce((before, event) => reduceOverview(before, event).state, state);

const judge = (evidence: ClusterEvidence): OverviewEvent => ({
  type: 'cluster-judged',
  judge: triageJudge,
  evidence,
  findings: judgeCluster(evidence),
  chain: buildEtcdChain(evidence, judgeCluster(evidence)),
  gaps: [],
});

const names = Array.from({ length: 20 }, (_, index) => `web-${index}`);

const kubernetes: JudgedKubernetes = {
  kind: 'judged',
  chain: [],
  gaps: [],
  root: '/registry/',
  findings: names.map((name) => ({
    rule: 'nodes',
    code: 'node-not-ready',
    severity: 'warning',
    subject: name,
    title: `node ${name} has not reported`,
    why: 'its pods are evicted',
    evidence: '',
    next: 'look at its kubelet',
  })),
  nodes: { total: 3, read: 3, unhealthy: 0, worst: [], problem: undefined },
  pods: {
    total: 900,
    read: 900,
    unhealthy: 40,
    worst: names.map((name) => ({
      key: name,
      namespace: 'shop',
      name,
      status: 'OOMKilled',
      severity: 'critical',
      restarts: 1,
    })),
    problem: undefined,
  },
  evidence: omitObjects({ host: undefined }, '', 0),
  isReading: false,
};

const troubled = reduceAll(initialOverview, judge(fullEtcd), {
  type: 'kubernetes-judged',
  check: kubernetes,
});

const press = (state: OverviewState, key: string): OverviewState =>
  reduceAll(state, ...(overviewBindings.find(({ keys }) => keys.includes(key))?.run(state) ?? []));

const resize = (state: OverviewState, columns: number, screenRows: number, noticeRows = 0): OverviewState =>
  reduceAll(state, {
    type: 'overview-resized',
    room: { columns: columns - 4, rows: screenRows - 5 - noticeRows, screenRows },
  });

function createLog() {
  const [log, store] = [new WatchLog(), new FakeStore({ ...demoCluster, keys: {} })];
  const index = new RoutineIndex(log, chooseFolds(''));
  return (key: string, value: string): OverviewEvent => {
    const change = toLoggedChange(store.write(key, value), 0, 1_000);
    assert.ok(change);
    log.push(change);
    return { type: 'log-changed', log, index, prefix: '', isLive: true, problem: undefined };
  };
}

const draw = (state: OverviewState): string =>
  overviewContent(state, state.room ?? { columns: 77, rows: 19 })
    .lines.map(({ row, selected }) => `${selected === true ? '❯' : ''}${rowText(row)}`)
    .join('\n');

describe('the state of the overview', () => {
  test('covers every screen with tiles that no finding and no notice moves', () => {
    for (const columns of [40, 72, 80, 110, 121, 160, 200]) {
      for (let rows = 10; rows <= 60; rows += 1) {
        const place = (state: OverviewState, noticeRows: number) =>
          arrange(resize(state, columns, rows, noticeRows));
        const corners = (tiles: readonly PlacedTile[]) => tiles.map(({ id, left, top }) => [id, left, top]);
        const tiles = place(troubled, 2);
        assert.deepEqual(corners(tiles), corners(place(initialOverview, 0)));
        assert.equal(
          sumOf(tiles, (tile) => tile.columns * tile.rows),
          columns * (rows - 5),
        );
        assert.ok(tiles[0]?.tile.items.every((item) => item.rows.length <= 2));
        assert.match(draw(resize(troubled, columns, rows)), /^❯etcd +✖ /u);
      }
    }
  });

  test('says what fails below a title that only names a changed file', () => {
    const path = '/etc/systemd/system/kube-apiserver.service';
    const lines = [{ number: 15, sign: '+', text: '--insecure-port=0' }] as const;
    const findings = kubernetes.findings.slice(0, 1).map((finding) => ({
      ...finding,
      title: 'kubectl is down, and kube-apiserver.service was changed 15s ago',
      evidence: [
        citeFile(path, lines),
        'local API server fails: it rejects --insecure-port',
        'nothing listens on 127.0.0.1:6443',
      ],
      change: { path, program: 'kube-apiserver', basis: 'cause', changedAtMs: 0, lines } as const,
    }));
    const state = reduceAll(initialOverview, {
      type: 'kubernetes-judged',
      check: { ...kubernetes, findings },
    });
    assert.match(draw(resize(state, 80, 24)), /fails: it rejects --insecure-port/u);
  });

  test('lets the arrow keys reach every item, and shows the selected item', () => {
    for (const [columns, rows] of [
      [40, 10],
      [80, 24],
      [120, 40],
      [200, 55],
    ] as const) {
      const start = resize(troubled, columns, rows);
      const reached = new Map([['start', start]]);
      for (const state of reached.values()) {
        assert.match(draw(state), /^❯/mu);
        for (const next of ['up', 'down', 'left', 'right'].map((key) => press(state, key))) {
          reached.set(JSON.stringify(next.selected) ?? 'start', next);
        }
      }
      assert.equal(
        reached.size - 1,
        sumOf(arrange(start), ({ tile }) => tile.items.length),
      );
    }
  });

  test('keeps the selected change while others come, and is not touched by the renewal of a lease', () => {
    const write = createLog();
    let state = press(reduceAll(resize(initialOverview, 80, 24), write('/config/first', 'on')), 'right');
    state = press(state, 'right');
    for (const name of [...names, ...names]) {
      state = reduceAll(state, write(`/config/${name}`, 'on'));
    }
    assert.match(draw(state), /\/config\/web-19.*❯.*\/config\/first/su);
    const renew = (ageMs: number) =>
      write('/registry/leases/kube-node-lease/a', JSON.stringify(lease('kube-node-lease', 'a', ageMs)));
    state = reduceAll(state, renew(9_000));
    assert.equal(reduceAll(state, renew(1_000)), state);
  });

  test('measures the contents once it is shown, and again only when NOSPACE comes or goes', () => {
    const measured: OverviewEvent = {
      type: 'usage-changed',
      usage: { kind: 'measured', fillers: [], isRestricted: false, staleSinceMs: undefined },
    };
    const members = fullEtcd.members.map(({ status, ...member }) => ({
      ...member,
      status: status.known ? { ...status, value: { ...status.value, alarms: [] } } : status,
    }));
    const script: readonly (readonly [OverviewEvent, number])[] = [
      [judge(fullEtcd), 0],
      [{ type: 'overview-resized', room: { columns: 76, rows: 19, screenRows: 24 } }, 1],
      [judge(fullEtcd), 0],
      [measured, 0],
      [judge(fullEtcd), 0],
      [judge({ ...fullEtcd, members }), 1],
    ];
    let state = troubled;
    for (const [event, measurements] of script) {
      const next = reduceOverview(state, event);
      assert.equal(next.effects.length, measurements, event.type);
      state = next.state;
    }
  });
});
