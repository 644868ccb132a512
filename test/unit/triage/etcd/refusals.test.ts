import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEntry } from '../../../../source/host/logs/entry.js';
import { quoteLine } from '../../../../source/host/logs/quote.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { MetricsReader } from '../../../../source/triage/collect/cluster/metrics-reader.js';
import { listLoggedRefusals } from '../../../../source/triage/collect/logs/refusals.js';
import { measureRefusals } from '../../../../source/triage/collect/refusals/measure-refusals.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { findMeasuredMembers } from '../../../../source/triage/evidence/cluster/measured-members.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { collectReport, type ReportPorts } from '../../../../source/triage/report/report.js';
import { reportJson } from '../../../../source/triage/report/report-json.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { writeExamplePage } from '../../../support/etcd/example-page.js';
import {
  clusterOf,
  healthyPage,
  memberId,
  memberOf,
  observed,
  probedAtMs,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { type EvidenceChange, withLocal } from '../../../support/triage/local.js';
import { type Calls, toCounters, withCalls, withSteadyCalls } from '../../../support/triage/refused-calls.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const judge = (evidence: ClusterEvidence) =>
  judgeCluster(evidence).find(({ code }) => code === 'requests-refused');

test('each fault of a client is a warning with its own advice', () => {
  for (const [kind, advice] of [
    ['Range Unauthenticated', /log in again/u],
    ['Range PermissionDenied', /role/u],
    ['Range OutOfRange', /compacted/u],
    ['RangeStream PermissionDenied', /role/u],
    ['Put InvalidArgument', /--max-request-bytes/u],
    ['Txn InvalidArgument', /--max-txn-ops/u],
    ['Authenticate InvalidArgument', /password/u],
    ['Put NotFound', /new lease/u],
    ['Txn NotFound', /new lease/u],
  ] as const) {
    const [method, code] = kind.split(' ');
    const finding = judge(withSteadyCalls({ [kind]: 15, [`${method} OK`]: 45 }));
    assert.equal(finding?.severity, 'warning', kind);
    assert.match(finding.title, new RegExp(`m1 .*25 % of ${method} .*${code}`, 'u'));
    assert.match(stepsText(finding.next), advice);
  }
  assert.equal(judge(withSteadyCalls({ 'Txn InvalidArgument': 1, 'Txn OK': 300 }))?.severity, 'ok');
});

const normal: readonly Calls[] = [
  { 'Watch Canceled': 50, 'Watch Unavailable': 50, 'Range Canceled': 20 },
  { 'Range OutOfRange': 1, 'Compact OutOfRange': 1 },
  { 'Put Unauthenticated': 3, 'Authenticate OK': 1, 'Put OK': 3 },
  { 'RangeStream Canceled': 50, 'RangeStream Unavailable': 50, 'RangeStream Unimplemented': 50 },
  { 'MemberList OK': 8, 'RangeStream PermissionDenied': 12 },
  { 'LeaseRevoke NotFound': 30 },
  { 'Put NotFound': 3, 'LeaseGrant OK': 1, 'Put OK': 3 },
  { 'Authenticate FailedPrecondition': 9 },
  { 'MemberList OK': 8, 'Range PermissionDenied': 12, 'UserList PermissionDenied': 2 },
  { 'MemberList OK': 2, 'Range InvalidArgument': 4 },
  { 'MemberList OK': 2, 'Range OutOfRange': 10 },
];

test('normal refusals, a burst and refusals that have ended are no finding', () => {
  for (const calls of normal) {
    assert.equal(judge(withSteadyCalls(calls)), undefined, JSON.stringify(calls));
  }
  const refused = { 'Put PermissionDenied': 500 };
  assert.equal(judge(withCalls([{}, refused, refused])), undefined);
  assert.equal(judge(withCalls([refused, refused, refused, {}], 12_000)), undefined);
});

test('logins do not excuse a client that is never served', () => {
  assert.equal(
    judge(withSteadyCalls({ 'Put Unauthenticated': 3, 'Authenticate OK': 3 }))?.severity,
    'warning',
  );
});

test('new leases do not excuse a client whose writes all fail', () => {
  assert.equal(judge(withSteadyCalls({ 'Put NotFound': 3, 'LeaseGrant OK': 3 }))?.severity, 'warning');
});

test('the refusals of an outage belong to its finding, and are no warning after the repair', () => {
  for (const [calls, status] of [
    [{ 'Put ResourceExhausted': 30 }, { alarms: [{ memberId: memberId(1), alarm: 'NOSPACE' }] }],
    [{ 'Put Unavailable': 30 }, { leader: undefined }],
  ] as const) {
    assert.equal(judge(withCalls([calls, calls, calls], 3_000, withStatus(1, status))), undefined);
    assert.equal(judge(withSteadyCalls(calls))?.severity, 'ok');
  }
});

test('Unavailable from a learner, as in etcd 3.5, is blamed on the client’s URLs', () => {
  const calls = { 'Put Unavailable': 30 };
  for (const isLearner of [true, false]) {
    const finding = judge(withCalls([calls, calls, calls], 3_000, { ...memberOf(1), isLearner }));
    assert.match(stepsText(finding?.next), isLearner ? /URLs of voting members/u : /elections/u);
  }
});

const tokenLines = [9, 5, 1].map((seconds) =>
  parseEntry({
    text: '2026-11-21 10:42:01.000000 W | auth: invalid auth token: sEcReT.17',
    atMs: probedAtMs - seconds * 1000,
  }),
);
const hostLog = {
  ...observed({
    failedRuns: [],
    restarts: undefined,
    slowRequests: undefined,
    refusals: listLoggedRefusals(tokenLines, probedAtMs),
  }),
  readAtMs: probedAtMs,
};

test('the log gives the reason of the same fault, and never the token', () => {
  const describe = (calls: Calls) =>
    formatFacts(judge(withLocal({ ...withSteadyCalls(calls), hostLog }))?.evidence ?? assert.fail());
  assert.match(describe({ 'Put Unauthenticated': 1 }), /3 × "invalid auth token"/u);
  assert.doesNotMatch(describe({ 'Put InvalidArgument': 1 }), /token/u);
  assert.doesNotMatch(tokenLines.map(quoteLine).join(), /sEcReT/u);
});

test('a write with a lost lease counts in the log, and a revocation does not', () => {
  const count = (request: string) => {
    const fields = { level: 'warn', msg: 'failed to apply request', request, error: 'lease not found' };
    const of34 = `2026-11-21 10:42:01.000000 W | etcdserver: failed to apply request ${JSON.stringify(request)} with response "" took (26µs) to execute, err is lease not found`;
    const entries = [JSON.stringify(fields), of34].map((text) => parseEntry({ text, atMs: probedAtMs }));
    return listLoggedRefusals(entries, probedAtMs).map(({ fault, count }) => `${count} ${fault}`);
  };
  assert.deepEqual(count('header:<ID:1004 > put:<key:"a" value_size:1 lease:119 >'), ['2 lease']);
  assert.deepEqual(count('header:<ID:1004 > lease_revoke:<id:0000000000000077>'), []);
});

test('refused watches are a warning only if the log and the streams both show them', () => {
  const refusals = listLoggedRefusals(Array(20).fill(tokenLines).flat(), probedAtMs);
  const log = { hostLog: { ...hostLog, ...observed({ ...hostLog.value, refusals }) } };
  const [served, refused] = [
    withSteadyCalls({ 'Watch Canceled': 30 }),
    withSteadyCalls({ 'Watch Canceled': 30 }),
  ];
  for (const reading of findMeasuredMembers(refused).flatMap(({ metrics }) => metrics.readings)) {
    Object.assign(reading, { watchers: 0 });
  }
  assert.deepEqual(
    [served, refused, withLocal({ ...served, ...log }), withLocal({ ...refused, ...log })].map(
      (each) => judge(each)?.severity,
    ),
    [undefined, undefined, 'ok', 'warning'],
  );
  Object.assign(findMeasuredMembers(refused)[0]?.metrics ?? {}, { uptimeMs: 20_000 });
  assert.equal(judge(refused)?.severity, 'ok', 'the requests have come since its start');
});

/** Measures as a command does, on a simulated clock. `count` returns the totals at a second of the command. */
async function measure(
  uptimeSeconds: number,
  count: (second: number) => Calls,
  change: EvidenceChange = {},
  isBrief = false,
) {
  let second = 0;
  const startedAtSeconds = probedAtMs / 1000 - uptimeSeconds;
  const metricsPage = async () =>
    writeExamplePage({ ...healthyPage(1), startedAtSeconds, values: toCounters([count(second)]) });
  const reader = new MetricsReader({
    client: { metricsPage, commandTimeoutMs: 5_000 },
    nowMs: () => probedAtMs + second * 1000,
  });
  const pause = async (ms: number) => {
    second += ms / 1000;
  };
  const first = await reader.addMetrics(clusterOf([memberOf(1)], change));
  await pause(1_000);
  const evidence = await measureRefusals(
    { pause, signal: new AbortController().signal },
    reader,
    await reader.addMetrics(first, { isNow: true }),
    isBrief,
  );
  return { waited: second - 1, severity: judge(evidence)?.severity };
}

const year = 365 * 86_400;

test('a command waits neither for normal refusals nor for old refusals', async () => {
  const results = await Promise.all([
    ...normal.map((calls) => measure(60, (second) => (second > 0 ? calls : {}))),
    measure(year, () => ({ 'Put InvalidArgument': 400_000, 'Range Unauthenticated': 900_000 })),
    measure(year, (second) => ({ 'Txn InvalidArgument': 9e6, 'Txn OK': 9e6 + 20 * second })),
    measure(60, () => ({ 'Put PermissionDenied': 500 })),
    measure(60, (second) => ({ 'Put Unavailable': 50 + second, 'Put ResourceExhausted': 50 })),
  ]);
  assert.deepEqual(
    results,
    results.map(() => ({ waited: 0, severity: undefined })),
  );
});

test('refused member lists count unless they come from a probe without a login', async () => {
  const lists = (second: number) => ({ 'MemberList InvalidArgument': 24 + Math.floor(second / 2.5) });
  assert.equal((await measure(60, lists)).severity, 'warning');
  const probes = (second: number) => ({
    ...lists(second),
    'Range InvalidArgument': 12 + Math.floor(second / 2.5),
  });
  assert.deepEqual(await measure(60, probes), { waited: 0, severity: undefined });
});

test('the check of a monitor finds a busy client within its 10 s, and does not wait for a slow client', async () => {
  const retry = (every: number) => (second: number) => ({
    'Put InvalidArgument': 20 + Math.floor(second / every),
  });
  assert.deepEqual(await measure(60, retry(0.5), {}, true), { waited: 6, severity: 'warning' });
  assert.ok((await measure(60, retry(3), {}, true)).waited <= 6);
});

test('a command finds a client that did not retry in its first second, by the totals or by the log', async () => {
  const retry = (kind: string, every: number) => (second: number) => ({
    [kind]: 15 + Math.floor(second / every),
    'Put OK': 60,
  });
  assert.deepEqual(await measure(40, retry('Put InvalidArgument', 2)), { waited: 9, severity: 'warning' });
  assert.equal((await measure(year, retry('Put Unauthenticated', 4), { hostLog })).severity, 'warning');
  assert.deepEqual(await measure(40, retry('Put InvalidArgument', Infinity)), {
    waited: 3,
    severity: undefined,
  });
});

/** The requests are those that the real programs have logged. */
const deniedLines = (request: string): readonly string[] => [
  JSON.stringify({
    level: 'warn',
    msg: 'failed to apply request',
    request,
    error: 'auth: permission denied',
  }),
  `2026-11-21 10:42:01.000000 W | etcdserver: failed to apply request ${JSON.stringify(request)} with response "" took (26µs) to execute, err is auth: permission denied`,
];

function withLogged(lines: readonly string[], calls: Calls): ClusterEvidence {
  const entries = lines.map((text) => parseEntry({ text, atMs: probedAtMs }));
  const log = observed({ ...hostLog.value, refusals: listLoggedRefusals(entries, probedAtMs) });
  return withLocal({ ...withSteadyCalls(calls), hostLog: { ...hostLog, ...log } });
}

const denied = { 'Put PermissionDenied': 15 };
const header = 'header:<ID:1004 username:"billing" auth_revision:7 >';

test('a refused request is named with its user and keys, in each format', () => {
  for (const [request, named] of [
    [`${header} put:<key:"/billing/beat" value_size:1 >`, 'user billing, key /billing/beat'],
    [
      'header:{ID:1004  username:"billing"  auth_revision:7}  delete_range:{key:"/é/"  range_end:"/é0"}',
      'user billing, key /é/',
    ],
    [
      `${header} txn:<compare:<target:VALUE key:"/a" value_size:6 > success:<request_range:{key:"/b"}> failure:<>>`,
      'user billing, keys /a and /b',
    ],
    [`${header} auth_role_get:<role:"root" > `, 'user billing'],
    [String.raw`header:<ID:1 > put:<key:"/\303\251username:\"root\"" >`, 'no login, key /éusername:"root"'],
  ] as const) {
    for (const line of deniedLines(request)) {
      const facts = formatFacts(judge(withLogged([line], denied))?.evidence);
      assert.equal(facts.split('in a minute: ')[1], named, line);
    }
  }
  for (const line of [
    '2026-11-21 10:42:01.000000 E | etcdserver: invalid authentication request to user billing was issued',
    '{"level":"warn","msg":"invalid authentication was requested","user":"billing"}',
  ]) {
    const finding = judge(withLogged([line], { 'Authenticate InvalidArgument': 15 }));
    assert.match(formatFacts(finding?.evidence), /user billing$/u);
  }
});

test('the names of refused requests are escaped, masked and few', () => {
  const requests = Array.from(
    { length: 400 },
    (_, index) =>
      String.raw`header:<username:"u\n${index % 20}" > put:<key:"\033[2J/postgres://ann:sEcReT@db/${index}${'x'.repeat(900)}" >`,
  );
  const finding = judge(withLogged(requests.flatMap(deniedLines), denied));
  const text = formatFacts(finding?.evidence) + stepsText(finding?.next);
  assert.match(text, /^[ -~×…•]{1,2000}$/u);
  assert.match(text, /17 more users/u);
  assert.doesNotMatch(text, /sEcReT/u);
});

test('a report names neither the user nor the key of a refused request', async (t) => {
  const evidence = withLogged(deniedLines(`${header} put:<key:"/invoices/1" >`), denied);
  const subject = {
    evidence,
    findings: judgeCluster(evidence),
    kubernetesFindings: undefined,
    commandFlags: noCommandFlags,
    connection: { source: 'flags', endpoints: [] },
  };
  const ports = {
    auditPath: `${await emptyFolder(t)}/audit`,
    signal: t.signal,
    nowMs: () => 0,
  } as ReportPorts;
  const json = reportJson(await collectReport(subject, ports));
  assert.match(json, /permission denied/u);
  assert.doesNotMatch(json, /billing|invoices/u);
});
