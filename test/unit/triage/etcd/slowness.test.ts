import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sumUpSlowRequests } from '../../../../source/triage/collect/logs/slow/slow-requests.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import type { HostLoad } from '../../../../source/triage/evidence/load/evidence.js';
import { planMeasurement, showsSlowness } from '../../../../source/triage/evidence/load/plan-measurement.js';
import type { SlowGroup } from '../../../../source/triage/evidence/logs/evidence.js';
import { type Finding, ignoreWarnings } from '../../../../source/triage/result/finding.js';
import { triageExitCode } from '../../../../source/triage/result/outcome.js';
import { isPassed } from '../../../../source/triage/result/passed-checks.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { explainSymptoms } from '../../../../source/triage/rules/load/explain-symptoms.js';
import { hostResourcesRule } from '../../../../source/triage/rules/load/host-resources.js';
import { peerSpeedRule } from '../../../../source/triage/rules/peers/peer-speed.js';
import { reportOk, reportUnknown, toFinding } from '../../../../source/triage/rules/rule.js';
import type { Durations } from '../../../support/etcd/example-page.js';
import {
  clusterOf,
  hostOf,
  memberId,
  observed,
  probedAtMs,
  silentMember,
  withMetrics,
} from '../../../support/triage/cluster-evidence.js';
import {
  contendedCpu,
  loadOf,
  metricsOf,
  withBusyClient,
  withCounts,
  withHostLoad,
} from '../../../support/triage/load-evidence.js';
import { flatten, hostIn, withLocal } from '../../../support/triage/local.js';
import { rowOf } from '../../../support/triage/peer-table.js';
import { downWithQuorum, staleDatabase, withStartCause } from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const listShown = (evidence: ClusterEvidence) =>
  judgeCluster(evidence).filter((finding) => !isPassed(finding) && finding.severity !== 'unknown');
const listCodes = (evidence: ClusterEvidence) =>
  listShown(evidence).map(({ severity, code }) => `${severity} ${code}`);
const findExitCode = (evidence: ClusterEvidence) => triageExitCode(evidence, judgeCluster(evidence));

/** m1 after these fsyncs within a second, which follow 19 days of fast fsyncs. */
function withFsyncs(recent: Durations) {
  const before: Durations = [[0.0015, 900_000]];
  return withMetrics(1, { walFsync: [...before, ...recent] }, { ms: 1_000, page: { walFsync: before } });
}

function addSlowRequests(evidence: ClusterEvidence, others: readonly SlowGroup[] = []): ClusterEvidence {
  const group = {
    request: 'put /',
    delay: 'agreement',
    count: 300,
    totalMs: 2e5,
    longestMs: 900,
    largestBytes: 0,
    clients: [],
  } as const;
  const slowRequests = {
    source: 'the log',
    groups: [group, ...others],
    verySlow: { count: 300, minutes: 4 },
    syncsMs: [],
  };
  return withLocal({
    ...evidence,
    hostLog: {
      known: true,
      value: { failedRuns: [], restarts: undefined, slowRequests },
      readAtMs: probedAtMs,
    },
  });
}

test('a disk at ten times the guidance is a warning as soon as a few requests are slow', () => {
  const judge = (
    seconds: number,
    count: number,
    member = withFsyncs([[seconds, 20]]),
    syncsMs: number[] = [],
  ) => {
    const evidence = withLocal({ ...clusterOf([member]), host: hostOf() });
    const group = {
      request: 'put /',
      delay: 'disk',
      count,
      totalMs: 2_000,
      longestMs: 300,
      largestBytes: 0,
      clients: [],
    } as const;
    const slowRequests = {
      source: 'the log',
      groups: [group],
      verySlow: { count: 0, minutes: 0 },
      syncsMs,
    };
    const hostLog = {
      ...observed({ failedRuns: [], restarts: undefined, slowRequests }),
      readAtMs: probedAtMs,
    };
    return judgeCluster(withLocal({ ...evidence, hostLog })).find(({ code }) => code === 'slow-disk')
      ?.severity;
  };
  assert.deepEqual([judge(0.2, 10), judge(0.2, 1), judge(0.03, 10)], ['warning', 'ok', 'ok']);
  const slowLongAgo = withMetrics(1, {
    walFsync: [
      [0.0015, 9_000],
      [0.2, 200],
    ],
  });
  assert.deepEqual([judge(0, 10, slowLongAgo), judge(0, 10, slowLongAgo, [1_200])], ['ok', 'warning']);
});

test('a healthy cluster has no remark, and is not measured any longer', () => {
  const evidence = withHostLoad({});
  assert.deepEqual(
    [listCodes(evidence), planMeasurement(evidence), showsSlowness(evidence)],
    [[], undefined, false],
  );
});

test('fsyncs of 50 ms are a remark with the measured figure and the guidance', () => {
  const evidence = withHostLoad({}, withFsyncs([[0.05, 18]]));
  assert.deepEqual([listCodes(evidence), findExitCode(evidence)], [['ok slow-disk'], 0]);
  assert.match(formatFacts(listShown(evidence)[0]?.evidence), /WAL fsync 6\d ms.* 10 ms.* 25 ms/u);
  assert.deepEqual(listCodes(withHostLoad({}, withFsyncs([[0.05, 1]]))), []);
});

test('the first finding names the resource that is short', () => {
  const limit = { bytes: 1e8, isReached: true };
  const cases: readonly (readonly [Partial<HostLoad>, fsyncSeconds: number, first: string | undefined])[] = [
    [contendedCpu, 0.05, 'ok cpu-shortage'],
    [{ ...contendedCpu, cpuWait: { seconds: 0.6, averageMs: 0.5 } }, 0.05, 'ok slow-disk'],
    [{ ...contendedCpu, pressure: { cpu: 0.6, io: 0.9, memory: 0 } }, 0.05, 'ok slow-disk'],
    [{ pressure: { cpu: 0.99, io: 0, memory: 0 } }, 0.002, undefined],
    [{ cpuLimit: { cores: 0.1, throttled: 0.9 } }, 0.05, 'ok cpu-shortage'],
    [{ cpuLimit: { cores: 0.1, throttled: 0.9 }, seconds: 6 }, 0.05, 'warning cpu-shortage'],
    [{ cpuLimit: { cores: 2, throttled: 0.01 } }, 0.002, undefined],
    [{ steal: 0.6 }, 0.002, 'ok cpu-shortage'],
    [{ ...contendedCpu, majorFaults: 900, memoryLimit: limit }, 0.05, 'ok memory-shortage'],
    [{ majorFaults: 900, swapBytes: 1e8 }, 0.002, 'ok memory-shortage'],
    [{ majorFaults: 900 }, 0.002, undefined],
    [{ memoryLimit: limit }, 0.002, undefined],
  ];
  for (const [load, seconds, first] of cases) {
    assert.equal(listCodes(withHostLoad(load, withFsyncs([[seconds, 18]])))[0], first, JSON.stringify(load));
  }
});

test('a shortage that explains a warning comes first with its culprit, and replaces the advice of the symptom', () => {
  const evidence = addSlowRequests(withHostLoad(contendedCpu));
  const [cause, symptom] = listShown(evidence);
  assert.deepEqual(listCodes(evidence), ['warning cpu-shortage', 'warning slow-requests-logged']);
  assert.match(formatFacts(cause?.evidence), /correlation.*ffmpeg.*pod default\/encoder/u);
  assert.doesNotMatch(stepsText(symptom?.next), /disk|network/u);
});

test('repeated defragmentations keep their advice on a host that they make busy', () => {
  const defragmentations = [90, 60, 30].map((ago) => ({ endMs: probedAtMs - ago * 1_000, tookMs: 15_000 }));
  const log = observed({ failedRuns: [], restarts: undefined, slowRequests: undefined, defragmentations });
  const evidence = withLocal({ ...withHostLoad(contendedCpu), hostLog: { ...log, readAtMs: probedAtMs } });
  assert.deepEqual(listCodes(evidence), ['warning slow-requests-logged', 'ok cpu-shortage']);
  assert.match(stepsText(listShown(evidence)[0]?.next), /job that defragments m1/u);
});

test('a member that times out because of its disk is not to be restarted', () => {
  const metrics = metricsOf([{ walFsync: [[2, 1]] }, { walFsync: [[2, 5]] }], 10_000);
  const value = {
    failedRuns: [],
    restarts: undefined,
    slowRequests: undefined,
    stalledSyncsMs: [2_001, 2_003],
  };
  const alone = clusterOf([silentMember(1, 'timeout')], {
    quorumRead: { known: false, why: { reason: 'timeout', message: 'no response' } },
  });
  const stored = {
    known: true,
    value: { clusterId: alone.clusterId, memberId: memberId(1), members: [] },
  } as const;
  const host = { ...hostOf(), stored, isListening: true };
  for (const evidence of [
    withLocal({ ...alone, host, hostLog: { ...observed(value), readAtMs: probedAtMs } }),
    withLocal({
      ...alone,
      members: [silentMember(1, 'unreachable')],
      host,
      hostLog: { ...observed(value), readAtMs: probedAtMs },
    }),
    { ...alone, load: loadOf({ members: [{ name: 'm1', metrics }] }) },
  ]) {
    assert.deepEqual(listCodes(evidence).slice(0, 2), ['critical slow-disk', 'critical no-member-responds']);
    assert.deepEqual([listShown(evidence)[1]?.commands, findExitCode(evidence)], [[], 2]);
  }
});

test('a slow disk explains why the reads of a member that responds time out', () => {
  const member = withMetrics(1, { walFsync: [[0.7, 14]] }, { ms: 10_000, page: { walFsync: [] } });
  const quorumRead = { known: false, why: { reason: 'timeout', message: 'no response' } } as const;
  assert.deepEqual(listCodes(clusterOf([member], { quorumRead })).slice(0, 2), [
    'critical slow-disk',
    'critical linearizable-reads-fail',
  ]);
});

test('a starved member explains why it is silent, but a busy host does not', () => {
  const starved = { ...contendedCpu, cpuCores: 0, cpuWait: { seconds: 3, averageMs: 2_000 } };
  assert.deepEqual(listCodes(withHostLoad(starved, silentMember(1, 'timeout'))), [
    'critical cpu-shortage',
    'warning member-down',
  ]);
  assert.deepEqual(
    listCodes(
      withHostLoad({ ...contendedCpu, cpuWait: { seconds: 1, averageMs: 15 } }, silentMember(1, 'timeout')),
    ),
    ['warning member-down'],
  );
});

test('a shortage is not the headline of a member that has a fault of its own', () => {
  const starved = { ...contendedCpu, cpuCores: 0, cpuWait: { seconds: 3, averageMs: 2_000 } };
  const evidence = withLocal({
    ...withHostLoad(starved, silentMember(1, 'timeout')),
    host: hostIn(downWithQuorum),
  });
  assert.equal(listCodes(evidence)[0], 'critical cpu-shortage');
  assert.equal(listCodes(withStartCause(evidence, staleDatabase))[0], 'critical stale-database');
  const { start = assert.fail() } = flatten(withStartCause(evidence));
  const peers = { rows: [rowOf(2, { kind: 'other-scheme', served: 'http' })] };
  const codes = listCodes(withLocal({ ...evidence, start: { ...start, peers } }));
  assert.ok(
    codes.includes('warning peer-urls-outdated') && !codes.includes('critical cpu-shortage'),
    codes.join(),
  );
});

test('a leader that also stalls its status is slow itself, and its link is not', () => {
  const memberReads = [{ id: memberId(3), result: observed({}), latenciesMs: [130, 240, 126] }];
  const latencyRounds = [250, 2, 200, 2, 150, 220].map((leaderMs, round) => ({
    atMs: 300 * round,
    members: [leaderMs, 2, 2].map((latencyMs, index) => ({ id: memberId(index + 1), latencyMs })),
  }));
  const members = [withMetrics(1), withMetrics(2), withMetrics(3)];
  assert.deepEqual(listCodes(clusterOf(members, { memberReads, latencyRounds })), ['warning slow-member']);
});

test('a link is slow if it delays every read of a follower', () => {
  const judgeReads = (latenciesMs: readonly number[], first = withMetrics(1)) => {
    const memberReads = [{ id: memberId(3), result: { known: true, value: {} }, latenciesMs }] as const;
    return listShown(clusterOf([first, withMetrics(2), withMetrics(3)], { memberReads })).map(
      ({ code, subject }) => `${code} ${subject}`,
    );
  };
  assert.deepEqual(judgeReads([130, 124, 126]), ['slow-peer-network m1 and m3']);
  assert.deepEqual(judgeReads([130, 124, 6]), []);
  assert.deepEqual(judgeReads([130, 124, 126], withFsyncs([[0.1, 9]])), ['slow-disk m1']);
  const slowCommits = withMetrics(
    1,
    { backendCommit: [[0.2, 9]] },
    { ms: 1_000, page: { backendCommit: [] } },
  );
  assert.deepEqual(judgeReads([330, 324, 326], slowCommits), ['slow-disk m1']);
});

test('before the members have measured it, slow reads of a majority suggest another leader', () => {
  const advise = (...ordinals: readonly number[]) => {
    const memberReads = ordinals.map((ordinal) => ({
      id: memberId(ordinal),
      result: observed({}),
      latenciesMs: [230, 204, 206],
    }));
    const [finding] = listShown(clusterOf([withMetrics(1), withMetrics(2), withMetrics(3)], { memberReads }));
    return stepsText((finding ?? assert.fail()).next);
  };
  assert.match(advise(2, 3), /if m2 and m3 are near each other.*move-leader m2/isu);
  assert.doesNotMatch(advise(3), /move-leader/u);
});

test('heavy traffic is a remark that names the client, unless it is this program’s own', () => {
  assert.deepEqual(listCodes(withBusyClient(5e6)), ['ok client-load']);
  assert.match(
    formatFacts(listShown(withBusyClient(5e6))[0]?.evidence),
    /exporter \(pid 812\) in exporter\.service/u,
  );
  assert.deepEqual(listCodes(withBusyClient(5e6, 4.9e6)), []);
  assert.equal(listCodes(addSlowRequests(withBusyClient(5e6)))[0], 'warning client-load');
});

test('only a steady growth of watchers or leases is a leak', () => {
  const judge = (counts: readonly number[], everyMs: number, metric = 'etcd_debugging_mvcc_watcher_total') =>
    listCodes(withCounts(metric, counts, everyMs));
  assert.deepEqual(judge([900, 1_000, 1_100, 1_200], 2_000), ['ok watchers-growing']);
  assert.deepEqual(judge([900, 2_000, 3_000, 4_000], 120_000), ['warning watchers-growing']);
  assert.deepEqual(judge([10, 3_000, 3_001, 3_002], 120_000), [], 'an API server has restarted');
  assert.deepEqual(judge([50_000, 50_200, 50_400, 50_600], 240_000), ['ok many-watchers']);
  assert.deepEqual(judge([900, 2_000, 3_000, 4_000], 120_000, 'etcd_debugging_lease_granted_total'), [
    'warning leases-growing',
  ]);
});

test('short waits for a CPU explain nothing, and are a remark only next to a busy process', () => {
  const mild = { ...contendedCpu, cpuWait: { seconds: 0.6, averageMs: 0.5 } };
  assert.deepEqual(listCodes(withHostLoad({ ...mild, competitors: undefined })), []);
  const evidence = addSlowRequests(withHostLoad(mild));
  assert.deepEqual(listCodes(evidence), ['warning slow-requests-logged', 'ok cpu-shortage']);
  assert.doesNotMatch(stepsText(listShown(evidence)[0]?.next), /likely cause/u);
});

test('short waits for a CPU are measured longer only if etcd is slow during the run', () => {
  const mild = { ...contendedCpu, cpuWait: { seconds: 0.6, averageMs: 0.5 } };
  const planMs = (load: Partial<HostLoad>, slowApplies: number) => {
    const count = (total: number) => ({ values: { etcd_server_slow_apply_total: total } });
    const member = withMetrics(1, count(300 + slowApplies), { ms: 500, page: count(300) });
    return planMeasurement(addSlowRequests(withHostLoad(load, member)))?.durationMs;
  };
  assert.deepEqual([planMs(mild, 0), planMs(mild, 1), planMs(contendedCpu, 0)], [undefined, 2_000, 2_000]);
});

test('a cause that is a warning only because of its symptom is ignored with that symptom', () => {
  const findings = judgeCluster(addSlowRequests(withHostLoad(contendedCpu)));
  const listWarnings = (name: string) =>
    ignoreWarnings(findings, [name]).flatMap(({ severity, code }) => (severity === 'warning' ? code : []));
  assert.deepEqual(listWarnings('slow-requests'), []);
  assert.deepEqual(listWarnings('cpu-shortage'), ['slow-requests-logged']);
});

test('a remark that becomes a warning stays behind a member that is down', () => {
  const evidence = addSlowRequests(withHostLoad(contendedCpu));
  const members = [...evidence.members.slice(0, 2), silentMember(3, 'timeout')];
  assert.deepEqual(listCodes({ ...evidence, members }), [
    'warning member-down',
    'warning cpu-shortage',
    'warning slow-requests-logged',
  ]);
});

test('a memory limit explains a silent member, although its page faults count as I/O pressure', () => {
  const load = {
    majorFaults: 113,
    memoryLimit: { bytes: 159e6, isReached: true },
    pressure: { cpu: 0.27, io: 0.5, memory: 0 },
  };
  assert.equal(listCodes(withHostLoad(load, silentMember(1, 'timeout')))[0], 'critical memory-shortage');
});

test('a measured cause replaces the guess about the network, and the question why its member does not serve', () => {
  const plain = reportOk('', 'm1');
  const cause = toFinding(hostResourcesRule, {
    ...plain,
    code: 'cpu-shortage',
    severity: 'critical',
    explainsSlowness: true,
  });
  const open = [
    toFinding({ id: 'start-failure' }, reportUnknown('', '', '', 'm1')),
    toFinding(peerSpeedRule, { ...plain, code: 'slow-peer-network', members: ['m1', 'm2'] }),
  ];
  assert.deepEqual(explainSymptoms<Finding>(withHostLoad({}), [...open, cause]), [cause]);
  assert.deepEqual(explainSymptoms(withHostLoad({}), open), open);
});

test('a request that did slow work is named before the many requests that waited', () => {
  const cases = [
    [
      { msg: 'apply request took too long', took: '3.03s', request: 'header:<ID:7 > lease_revoke:<id:4d>' },
      /^1 × leaserevoke/u,
      /one lease/u,
    ],
    [
      { msg: 'request stats', 'time spent': '467ms', 'response type': '/etcdserverpb.Auth/Authenticate' },
      /^1 × authenticate/u,
      /token/u,
    ],
  ] as const;
  for (const [fields, first, advice] of cases) {
    const { groups } =
      sumUpSlowRequests('', [{ message: fields.msg, fields, atMs: probedAtMs, kind: 'logged' }]) ??
      assert.fail();
    const [finding] = listShown(addSlowRequests(withHostLoad({}), groups));
    assert.match(formatFacts(finding?.evidence), first);
    assert.match(stepsText(finding?.next), advice);
  }
});

test('the CPU time of many password checks is client load', () => {
  const judgeLogins = (perSecond: number) => {
    const evidence = withBusyClient(1_000);
    const { name, metrics } = evidence.load?.members[0] ?? assert.fail();
    const readings = metrics.readings.map((reading, seconds) => ({
      ...reading,
      calls: new Map([['Authenticate', { requests: seconds * perSecond, failures: 0 }]]),
    }));
    return listShown({
      ...evidence,
      load: loadOf({ members: [{ name, metrics: { ...metrics, readings } }] }),
    });
  };
  const [finding] = judgeLogins(17);
  assert.equal(finding?.code, 'client-load');
  assert.match(stepsText(finding.next), /reuse its token/u);
  assert.deepEqual(judgeLogins(1), []);
});
