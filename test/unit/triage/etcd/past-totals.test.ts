import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterEvidence, MemberChange } from '../../../../source/triage/evidence/cluster/evidence.js';
import { extendHistory } from '../../../../source/triage/evidence/cluster/history.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { planMeasurement } from '../../../../source/triage/evidence/load/plan-measurement.js';
import { needsReadSeries } from '../../../../source/triage/evidence/load/round-trips.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import type { Durations } from '../../../support/etcd/example-page.js';
import {
  calmHistory,
  clusterOf,
  hostOf,
  memberId,
  observed,
  probedAtMs,
  withMetrics,
} from '../../../support/triage/cluster-evidence.js';
import { readsOf, statusesOf } from '../../../support/triage/read-series.js';

const ago = (minutes: number): number => probedAtMs - minutes * 60_000;
const ordinals = [1, 2, 3];
const find = (evidence: ClusterEvidence, code: string) =>
  judgeCluster(evidence).find((finding) => finding.code === code);

/**
 * m1 leads.
 * @param slow the directions with slow round trips: `13` is from m1 to m3
 */
function withSlowTrips(slow: readonly string[], uptimeMinutes = [14, 14, 14], strays = 0): ClusterEvidence {
  const members = ordinals.map((own, index) => {
    const trips = ordinals
      .filter((other) => other !== own)
      .map((other) => [
        memberId(other).toString(16),
        [
          [0.002, 47],
          [3, slow.includes(`${own}${other}`) ? 8 : strays],
        ],
      ]);
    return withMetrics(own, {
      startedAtSeconds: ago(uptimeMinutes[index] ?? 0) / 1000,
      roundTrips: Object.fromEntries(trips),
    });
  });
  return clusterOf(members, { quorumRead: observed({ latencyMs: 2, revision: 7 }) });
}

function addReads(evidence: ClusterEvidence, onThirdMs: number): ClusterEvidence {
  const reads = ordinals.flatMap((ordinal) =>
    readsOf(ordinal, Array(12).fill(ordinal === 3 ? onThirdMs : 2)),
  );
  return { ...evidence, readSeries: { reads, statuses: statusesOf(), metrics: [], traffic: [] } };
}

const judgeNetwork = (evidence: ClusterEvidence) => find(evidence, 'slow-peer-network')?.severity;

test('slow round trips since the start are a remark with their period only if reads are fast now', () => {
  const hung = withSlowTrips(['13', '23', '31', '32']);
  const remark = find(addReads(hung, 2), 'slow-peer-network');
  assert.deepEqual([remark?.severity, remark?.explainsSlowness], ['ok', undefined]);
  assert.match(remark?.title ?? '', /in the last 14m/u);
  assert.match(formatFacts(remark?.evidence), /since its start 14m ago.*reads on m3 take 2/su);
  assert.equal(judgeNetwork(addReads(hung, 300)), 'warning');
  assert.equal(judgeNetwork(hung), 'warning', 'not measured');
  assert.equal(
    judgeNetwork(addReads(withSlowTrips(['23', '32']), 2)),
    'warning',
    'no read crosses that path',
  );
});

test('a peer’s later start explains slow round trips, unless the peer has measured them too', () => {
  assert.equal(judgeNetwork(withSlowTrips(['13', '23'], [14, 14, 4])), 'ok');
  assert.equal(judgeNetwork(withSlowTrips(['13', '23'], [14, 14, 4], 2)), 'ok', 'two slow samples of m3');
  assert.equal(judgeNetwork(withSlowTrips(['13', '31'], [14, 14, 4])), 'warning');
  assert.equal(judgeNetwork(withSlowTrips(['13', '23'], [14, 14, 14])), 'warning');
});

test('the round trips of an outage add nothing to slow reads, which a busy host has too', () => {
  const memberReads = [{ id: memberId(3), result: observed({}), latenciesMs: [330, 324, 326] }];
  const judge = (...slow: readonly string[]) =>
    find({ ...withSlowTrips(slow, [14, 14, 4]), memberReads }, 'slow-peer-network');
  assert.equal(judge()?.severity, 'ok');
  assert.deepEqual(judge('13'), judge());
  assert.equal(judge('13', '31')?.severity, 'warning', 'm3 has measured it since its start');
});

test('reads are measured only if they decide a warning, and the inspector waits for them', () => {
  const hung = withSlowTrips(['13']);
  assert.deepEqual(
    [withSlowTrips([]), withSlowTrips(['13'], [14, 14, 4]), hung, addReads(hung, 2)].map(needsReadSeries),
    [false, false, true, true],
  );
  const repeated = { ...hung, isRepeated: true };
  const mayNotRead = { ...repeated, quorumRead: observed({ latencyMs: 2 }) };
  assert.deepEqual([repeated, addReads(repeated, 300), mayNotRead].map(judgeNetwork), [
    'ok',
    'warning',
    'warning',
  ]);
});

function withSlowTotals(recent: Durations, ms?: number): ClusterEvidence {
  const page = {
    startedAtSeconds: ago(60) / 1000,
    walFsync: [
      [0.0015, 10_000],
      [0.7, 300],
    ] as const,
  };
  const member = withMetrics(
    3,
    { ...page, walFsync: [...page.walFsync, ...recent] },
    ms === undefined ? undefined : { ms, page },
  );
  return clusterOf([withMetrics(1), withMetrics(2), member]);
}

test('slow disk writes since the start are measured for longer, and are a remark if the latest writes are fast', () => {
  const judge = (evidence: ClusterEvidence) => [
    find(evidence, 'slow-disk')?.severity,
    planMeasurement(evidence) !== undefined,
  ];
  const fast: Durations = [[0.0015, 8]];
  assert.deepEqual(judge(withSlowTotals(fast, 1_000)), ['warning', true]);
  assert.deepEqual(judge(withSlowTotals(fast, 6_000)), ['ok', false]);
  assert.deepEqual(judge(withSlowTotals([...fast, [0.7, 1]], 6_000)), ['warning', true]);
  assert.deepEqual(judge(withSlowTotals([], 6_000)), ['warning', false], 'nothing was written');
  assert.equal(find({ ...withSlowTotals([]), isRepeated: true }, 'slow-disk')?.severity, 'ok');
  for (const ms of [6_000, 120_000]) {
    const remark = find(withSlowTotals(fast, ms), 'slow-disk');
    assert.match(formatFacts(remark?.evidence), /WAL fsync \S+ ms.* since its start 60m ago/u);
    assert.equal(remark?.explainsSlowness, undefined);
  }
});

type Counts = readonly (readonly [elections: number, uptimeMinutes: number])[];

function withElections(...counts: Counts) {
  const members = counts.map(([elections, minutes], index) =>
    withMetrics(index + 1, {
      startedAtSeconds: ago(minutes) / 1000,
      values: { etcd_server_leader_changes_seen_total: elections },
    }),
  );
  return { members, history: extendHistory(undefined, { atMs: probedAtMs, members }) };
}

test('counted elections are a remark if outages explain them, or the last ten minutes were quiet', () => {
  const judge = (...counts: Counts) => {
    const { members, history } = withElections(...counts);
    return find(clusterOf(members, { history }), 'frequent-elections')?.severity;
  };
  assert.equal(judge([7, 40], [1, 3], [1, 3]), 'ok');
  assert.equal(judge([20, 40], [1, 3], [1, 3]), 'warning');
  assert.equal(judge([20, 40], [20, 40], [1, 12]), 'ok');
  assert.equal(judge([20, 40], [20, 40], [5, 12]), 'warning');
});

test('the log of this host shows whether counted elections continue', () => {
  const { members, history } = withElections([20, 40], [20, 40], [20, 40]);
  const judge = (...minutes: readonly number[]) => {
    const term = history.leader?.term ?? 0;
    const leaders = minutes.map((each) => ({
      id: memberId(1),
      term,
      fromMs: ago(each),
      toMs: probedAtMs,
      hasVoted: true,
    }));
    const run = {
      memberId: memberId(1),
      fromMs: ago(40),
      toMs: probedAtMs,
      isCut: false,
      end: undefined,
      leaders,
    };
    const evidence = clusterOf(members, { history, host: hostOf() });
    const runs = { ...observed({ runs: [run], restarts: 0 }), readAtMs: probedAtMs };
    const installations = evidence.installations?.map((local) => ({ ...local, runs }));
    return find({ ...evidence, installations }, 'frequent-elections')?.severity;
  };
  assert.deepEqual(
    [judge(30, 20, 2), judge(30, 5, 2), judge(2), judge()],
    ['ok', 'warning', 'warning', 'warning'],
  );
});

test('the election that ends a lost quorum has a known cause', () => {
  const members = ordinals.map((ordinal) => withMetrics(ordinal));
  const judge = (...down: readonly number[]) => {
    const change = (what: MemberChange['what'], atMs: number) =>
      down.map((ordinal) => ({ atMs, id: memberId(ordinal), name: `m${ordinal}`, what }));
    const history = {
      ...calmHistory(members),
      memberChanges: [7, 2].flatMap((minutes) => [
        ...change('lost', ago(minutes + 1.5)),
        ...change('back', ago(minutes)),
      ]),
      leaderChanges: [7, 2].map((minutes) => ({
        atMs: ago(minutes) + 2_000,
        from: memberId(1),
        to: memberId(1),
        terms: 1,
      })),
    };
    return find(clusterOf(members, { history }), 'frequent-elections')?.severity;
  };
  assert.deepEqual([judge(2, 3), judge(3)], [undefined, 'warning']);
});
