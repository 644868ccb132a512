import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterEvidence, MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { extendHistory } from '../../../../source/triage/evidence/cluster/history.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import type { RuleId } from '../../../../source/triage/result/finding.js';
import { triageExitCode } from '../../../../source/triage/result/outcome.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import type { Durations, ExamplePage } from '../../../support/etcd/example-page.js';
import {
  calmHistory,
  clusterOf,
  dayMs,
  memberId,
  memberOf,
  membersOf,
  probedAtMs,
  silentMember,
  withMetrics,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const minuteMs = 60_000;

function judged(evidence: ClusterEvidence, rule: RuleId): readonly (readonly [string, string])[] {
  return judgeCluster(evidence)
    .filter((finding) => finding.rule === rule)
    .map(({ severity, title }) => [severity, title]);
}

/** The severity of the rule for a cluster in which m3 is like this, and the others are healthy. */
const severityWith = (member: MemberEvidence, rule: RuleId): string | undefined =>
  judged(clusterOf([withMetrics(1), withMetrics(2), member]), rule)[0]?.[0];

test('healthy members with metrics: nothing to report, exit code 0', () => {
  const evidence = clusterOf([1, 2, 3].map((ordinal) => withMetrics(ordinal, {}, { ms: 5 * minuteMs })));
  const findings = judgeCluster(evidence);
  assert.deepEqual(
    findings.filter(({ severity }) => severity !== 'ok'),
    [],
  );
  assert.equal(triageExitCode(evidence, findings), 0);
});

test('metrics that cannot be read are said once, and change neither other findings nor the exit code', () => {
  const why = { reason: 'failed', message: 'http://10.0.0.1:2379/metrics refuses connections' } as const;
  const members = [1, 2, 3].map((ordinal) => memberOf(ordinal, { metrics: { known: false, why } }));
  const evidence = clusterOf(members);
  const findings = judgeCluster(evidence);
  assert.deepEqual(
    findings.filter(({ severity }) => severity !== 'ok').map(({ rule, title }) => [rule, title]),
    [['metrics', 'metrics of m1, m2 and m3']],
  );
  assert.deepEqual(
    findings.filter(({ rule }) => rule !== 'metrics'),
    judgeCluster(clusterOf(membersOf(3))),
  );
  assert.equal(triageExitCode(evidence, findings), 0);
});

test('disks: the limits of etcd’s own alerts, once enough writes are slow for long enough', () => {
  const quick: Durations = [[0.0015, 10_000]];
  /** A member that wrote this in the time before the look, after 10,000 quick writes. */
  const after = (recent: Durations, ms: number, name: 'walFsync' | 'backendCommit' = 'walFsync') =>
    severityWith(
      withMetrics(3, { [name]: [...quick, ...recent] }, { ms, page: { [name]: quick } }),
      'disk-speed',
    );
  assert.equal(after([[0.4, 100]], 5 * minuteMs), 'ok');
  assert.equal(after([[0.7, 100]], 5 * minuteMs), 'warning');
  assert.equal(after([[1.5, 100]], 5 * minuteMs), 'critical');
  assert.equal(after([[1.5, 100]], minuteMs), 'warning', 'not yet lasting');
  assert.equal(
    after(
      [
        [0.7, 4],
        [0.0015, 90],
      ],
      5 * minuteMs,
    ),
    'ok',
    'a hiccup',
  );
  assert.equal(after([[0.7, 100]], 400), 'ok', 'too short to judge');
  assert.equal(after([[0.4, 100]], 5 * minuteMs, 'backendCommit'), 'warning');
  assert.equal(after([[0.2, 100]], 5 * minuteMs, 'backendCommit'), 'ok');

  const sinceStart = (walFsync: Durations, uptimeMs: number) =>
    severityWith(
      withMetrics(3, { walFsync, startedAtSeconds: (probedAtMs - uptimeMs) / 1000 }),
      'disk-speed',
    );
  assert.equal(sinceStart([...quick, [0.7, 300]], 60 * minuteMs), 'warning');
  assert.equal(sinceStart([...quick, [1.5, 300]], dayMs), 'ok', 'it may be over');
  assert.equal(after([[0.7, 300]], 400), 'warning', 'a recent write confirms the totals');
  assert.equal(sinceStart([...quick, [0.7, 50]], 60 * minuteMs), 'ok', 'less than 1 in 100');
  assert.equal(sinceStart([[0.7, 50]], minuteMs), 'ok', 'a start on a busy host');
});

test('a disk that is healthy again is called well, whatever was before', () => {
  const walFsync: Durations = [[0.7, 5_000]];
  const member = withMetrics(
    3,
    { walFsync: [...walFsync, [0.0015, 500]] },
    { ms: 5 * minuteMs, page: { walFsync } },
  );
  assert.equal(severityWith(member, 'disk-speed'), 'ok');
});

test('network: both ends measure a path, which is reported once; removed members do not count', () => {
  const to = (ordinal: number, seconds: number) => ({
    [memberId(ordinal).toString(16)]: [[seconds, 5_000]] as const,
  });
  const startedAtSeconds = probedAtMs / 1000 - 3_600;
  const slow = clusterOf([
    withMetrics(1, { startedAtSeconds, roundTrips: { ...to(2, 0.0003), ...to(3, 0.3) } }),
    withMetrics(2),
    withMetrics(3, { startedAtSeconds, roundTrips: { ...to(1, 0.3), ...to(2, 0.0003) } }),
  ]);
  assert.deepEqual(judged(slow, 'peer-speed'), [['warning', 'the network between m1 and m3 is slow']]);
  assert.equal(severityWith(withMetrics(3, { roundTrips: to(9, 2) }), 'peer-speed'), 'ok');
});

test('network: old totals are a remark that names its period, unless a recent round trip is slow too', () => {
  const page = (slow: number) => ({
    roundTrips: {
      [memberId(1).toString(16)]: [
        [0.0003, 9_000],
        [0.3, slow],
      ] as const,
    },
  });
  const judge = (slow: number) =>
    judgeCluster(
      clusterOf([withMetrics(1), withMetrics(2), withMetrics(3, page(slow), { ms: 1_000, page: page(200) })]),
    ).find(({ code }) => code === 'slow-peer-network');
  const past = judge(200);
  assert.deepEqual(
    [past?.severity, past?.explainsSlowness, judge(201)?.severity],
    ['ok', undefined, 'warning'],
  );
  assert.match(formatFacts(past?.evidence), /19d/u);
});

test('network: the leadership moves only if the leader is the distant member', () => {
  const advise = (isFar: (one: number, other: number) => boolean) => {
    const members = [1, 2, 3].map((own) => {
      const trips = [1, 2, 3]
        .filter((other) => other !== own)
        .map((other) => [memberId(other).toString(16), [[isFar(own, other) ? 0.1 : 0.001, 20]]]);
      return withMetrics(own, { roundTrips: Object.fromEntries(trips) });
    });
    const finding = judgeCluster(clusterOf(members)).find(({ code }) => code === 'slow-peer-network');
    return /move-leader (\w+)/u.exec(stepsText((finding ?? assert.fail()).next))?.[1];
  };
  assert.match(advise((...pair) => pair.includes(1)) ?? '', /^m[23]$/u, 'm1 leads');
  assert.equal(
    advise((...pair) => pair.includes(3)),
    undefined,
  );
  assert.equal(
    advise(() => true),
    undefined,
  );
});

test('connections: two readings have to lack one, and only voters that respond count', () => {
  const without = (...ordinals: readonly number[]) => ({
    cutOff: ordinals.map((ordinal) => memberId(ordinal).toString(16)),
  });
  const cut = (from: number, to: number) => withMetrics(from, without(to), { ms: 10_000, page: without(to) });
  assert.deepEqual(judged(clusterOf([withMetrics(1), cut(2, 3), cut(3, 2)]), 'peer-connections'), [
    ['warning', 'no connection between m2 and m3'],
  ]);
  const justNow = withMetrics(2, without(3), { ms: 10_000 });
  assert.deepEqual(judged(clusterOf([withMetrics(1), justNow, withMetrics(3)]), 'peer-connections'), [
    ['ok', 'members connected to each other'],
  ]);
  assert.equal(
    judged(clusterOf([withMetrics(1), cut(2, 3), silentMember(3)]), 'peer-connections')[0]?.[0],
    'ok',
  );
  const learner = { ...withMetrics(3), isLearner: true };
  assert.equal(judged(clusterOf([withMetrics(1), cut(2, 3), learner]), 'peer-connections')[0]?.[0], 'ok');
});

test('open files, memory and failed writes', () => {
  const valued = (values: ExamplePage['values'], rule: RuleId) =>
    severityWith(withMetrics(3, { values }, { ms: 2 * minuteMs }), rule);
  assert.equal(valued({ process_open_fds: 700, process_max_fds: 1_000 }, 'open-files'), 'ok');
  assert.equal(valued({ process_open_fds: 810, process_max_fds: 1_000 }, 'open-files'), 'warning');
  assert.equal(valued({ process_open_fds: 960, process_max_fds: 1_000 }, 'open-files'), 'critical');
  // The healthy page before it counts 4 failed proposals.
  assert.equal(valued({ etcd_server_proposals_failed_total: 400 }, 'proposals'), 'ok');
  assert.equal(valued({ etcd_server_proposals_failed_total: 900 }, 'proposals'), 'warning');
});

test('nothing is called absent that was counted, or not seen', () => {
  const failed = withMetrics(1, { values: { etcd_server_proposals_failed_total: 400 } });
  assert.deepEqual(judged(clusterOf([failed]), 'proposals'), [
    ['ok', '400 failed proposals since the start'],
  ]);
  assert.deepEqual(judged(clusterOf([memberOf(1), silentMember(2), silentMember(3)]), 'raft-lag'), []);
});

test('elections before the session began count when they are frequent', () => {
  const counting = (elections: number, uptimeMs: number) => {
    const members = [1, 2, 3].map((ordinal) =>
      withMetrics(ordinal, {
        startedAtSeconds: (probedAtMs - uptimeMs) / 1000,
        values: { etcd_server_leader_changes_seen_total: elections },
      }),
    );
    const history = extendHistory(undefined, { atMs: probedAtMs, members });
    return judged(clusterOf(members, { history }), 'leader-stability');
  };
  assert.deepEqual(counting(3, 10 * minuteMs), [['ok', '3 elections in 10m']], 'a rolling restart');
  assert.deepEqual(counting(60, 60 * dayMs), [['ok', '60 elections in 60d']]);
  assert.deepEqual(counting(30, 120 * minuteMs), [['warning', 'leader unstable: 30 elections in 120m']]);
  assert.equal(counting(300, 2 * dayMs)[0]?.[0], 'ok', 'a storm that may be over');
});

test('elections around a defragmentation of the old leader have a known cause', () => {
  const election = (minutesAgo: number, from: number, to: number) => ({
    atMs: probedAtMs - minutesAgo * minuteMs,
    from: memberId(from),
    to: memberId(to),
    terms: 1,
  });
  const judge = (members: readonly MemberEvidence[]) =>
    judged(
      clusterOf(members, {
        history: {
          ...calmHistory(members),
          leaderChanges: [election(4, 1, 2), election(2, 2, 1)],
        },
      }),
      'leader-stability',
    )[0]?.[0];
  const defragmented = (ordinal: number) =>
    withMetrics(
      ordinal,
      { values: { etcd_disk_backend_defrag_duration_seconds_count: 3 } },
      { ms: 4.5 * minuteMs },
    );
  assert.equal(judge([1, 2, 3].map((ordinal) => withMetrics(ordinal))), 'warning');
  assert.equal(judge([defragmented(1), defragmented(2), withMetrics(3)]), 'ok');
});

test('quota: how long it lasts is only said from growth that was watched long enough', () => {
  const now = 1e9;
  /** The finding for a file that had these sizes, in megabytes, each minute until now. */
  const growing = (megabytes: readonly number[], quota = 2e9) => {
    const members = [withStatus(1, { dbSize: now, quota: { kind: 'reported', bytes: quota } })];
    const sizes = megabytes.map((size, index) => ({
      atMs: probedAtMs - (megabytes.length - index) * minuteMs,
      members: [{ id: memberId(1), dbSize: size * 1e6 }],
    }));
    return judged(clusterOf(members, { history: { ...calmHistory(members), sizes } }), 'quota')[0] ?? [];
  };
  const steady = (minutes: number, perMinute: number) =>
    Array.from({ length: minutes }, (_, index) => 1_000 - (minutes - index) * perMinute);

  // 1 GB is left. 10 MB a minute fill it in 100 minutes.
  assert.deepEqual(growing(steady(30, 10)), ['warning', 'the quota will be full in about 2 hours']);
  // 0.25 MB a minute need 67 hours, and four hours of growth reach as far as 96.
  assert.match(
    growing(steady(239, 0.25))[1] ?? '',
    /^quota 50 % of 2\.0 GB, full in about 3 days at this rate$/u,
  );
  assert.equal(growing(steady(30, 0.25))[1], 'quota 50 % of 2.0 GB', 'half an hour is too short for that');
  assert.equal(growing(steady(5, 10))[1], 'quota 50 % of 2.0 GB', 'a compaction may free pages any moment');
  assert.deepEqual(growing(steady(2, 200)), ['warning', 'the quota will be full in about 5 minutes']);
  assert.equal(growing([...steady(15, 40).slice(0, 7), ...Array(8).fill(1_000)])[1], 'quota 50 % of 2.0 GB');
  assert.equal(growing([1_900, ...steady(20, 10)])[0], 'warning', 'growth counts from a defragmentation on');
  assert.equal(growing([1_500, ...Array(20).fill(1_000)])[1], 'quota 50 % of 2.0 GB');
});
