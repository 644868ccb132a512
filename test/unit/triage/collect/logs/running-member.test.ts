import assert from 'node:assert/strict';
import { utimes } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { findFailure, findValue } from '../../../../../source/host/probe-result.js';
import { readHostLog } from '../../../../../source/triage/collect/host/host-checks.js';
import { readLogEvidence } from '../../../../../source/triage/collect/logs/running-member.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import { judgeCluster } from '../../../../../source/triage/rules/judge-etcd.js';
import { tree } from '../../../../support/hosts/searching.js';
import { clusterOf, hostOf, membersOf, probedAtMs } from '../../../../support/triage/cluster-evidence.js';
import {
  criFile,
  etcdOf,
  installJournal,
  type LoggedVersion,
  podLogs,
  realLines,
} from '../../../../support/triage/logs/host-logs.js';
import { test } from '../../../../support/untimed-test.js';

const ago = (minutes: number): number => probedAtMs - minutes * 60_000;
const [serving, stop, crc] = [realLines('3.6', 'serving'), realLines('3.6', 'stop'), realLines('3.6', 'crc')];
const crash = [...serving, 'panic: runtime error: invalid memory address'];

const journald = '/run/systemd/units/invocation:systemd-journald.service';

/** `files` are the logs of the pod, by their number. */
async function judge(t: TestContext, files: Readonly<Record<number, string>>, others = {}, bootMs?: number) {
  const { root } = await tree(t, {
    ...others,
    ...Object.fromEntries(Object.entries(files).map(([n, text]) => [`${podLogs}/${n}.log`, text])),
  });
  await (bootMs && utimes(`${root}${journald}`, bootMs / 1_000, bootMs / 1_000));
  const log = await readLogEvidence(machineHostFiles(root), etcdOf(), probedAtMs);
  const evidence = clusterOf(membersOf(3), { host: hostOf(), hostLog: { ...log, readAtMs: probedAtMs } });
  const findings = judgeCluster(evidence).filter(
    ({ rule }) => rule === 'crash-loop' || rule === 'slow-requests',
  );
  return {
    findings,
    severities: findings.map(({ severity }) => severity),
    groups: findValue(log)?.slowRequests?.groups ?? [],
  };
}

const runsBefore = (lines: readonly string[], ...minutes: readonly number[]) => [
  ...minutes.map((each) => criFile(lines, ago(each))),
  criFile(serving, ago(1)),
];

test('three crashes within an hour are a warning with the last fatal line', async (t) => {
  const [finding] = (await judge(t, runsBefore(crash, 50, 30, 10))).findings;
  assert.equal(finding?.severity, 'warning');
  assert.match(finding.title, /m1 .* 3 times/u);
  assert.match(formatFacts(finding.evidence), /10m.* ago.*panic: runtime error.*2\.log/u);
  assert.deepEqual((await judge(t, runsBefore(serving, 50, 30, 10))).severities, ['warning'], 'killed');
});

test('what is over, old, single or asked for is no warning', async (t) => {
  const severitiesOf = async (files: readonly string[]) => (await judge(t, files)).severities;
  assert.deepEqual(await severitiesOf(runsBefore(crc, 5, 4, 3, 2)), ['ok']);
  assert.deepEqual(await severitiesOf(runsBefore(crash, 300, 200, 100)), ['ok']);
  assert.deepEqual(await severitiesOf(runsBefore(crash, 3000, 2000, 1500)), []);
  assert.deepEqual(await severitiesOf(runsBefore(crash, 5)), []);
  assert.deepEqual(await severitiesOf(runsBefore([...serving, ...stop], 5, 4, 3)), []);
  assert.deepEqual(await severitiesOf([]), []);
});

test('systemd tells a planned restart from a timeout and a kill', async (t) => {
  const judgeEnds = async (...ends: readonly string[]) => {
    const host = await tree(t);
    const lines = [...serving, ...ends.map((end) => `systemd: ${end}`)];
    const earlier = [50, 30, 10].map((minutes) => ({ atMs: ago(minutes), lines }));
    await installJournal(t, host, { etcd: [...earlier, { atMs: ago(1), lines: serving }] });
    const etcd = etcdOf({ kind: 'service', unit: 'etcd' });
    const log = await readLogEvidence(machineHostFiles(host.root), etcd, probedAtMs);
    const evidence = clusterOf(membersOf(3), { host: hostOf(), hostLog: { ...log, readAtMs: probedAtMs } });
    const finding = judgeCluster(evidence).find(({ rule }) => rule === 'crash-loop');
    return finding && formatFacts(finding.evidence);
  };
  assert.equal(
    await judgeEnds('etcd.service: Deactivated successfully.', 'Stopped etcd.service.'),
    undefined,
  );
  assert.match(
    (await judgeEnds('etcd.service: start operation timed out. Terminating.')) ?? '',
    /TimeoutStartSec/u,
  );
  assert.match(
    (await judgeEnds('etcd.service: Main process exited, code=killed, status=9/KILL')) ?? '',
    /SIGKILL/u,
  );
});

test('a run that has ended with its host is no crash', async (t) => {
  const files = { 3: criFile(serving, ago(5)), 4: criFile(serving, ago(1)) };
  const systemd = { [journald]: '', '/lib/systemd/system/systemd-journald.service': '' };
  assert.deepEqual((await judge(t, files, systemd, ago(3))).severities, []);
  assert.deepEqual((await judge(t, files, systemd, ago(30))).severities, ['warning']);
});

test('where the kubelet has removed logs, its count stands for short runs only', async (t) => {
  const now = criFile(serving, ago(1));
  const { findings } = await judge(t, { 16: criFile(crash, ago(5)), 17: now });
  assert.match(`${findings[0]?.severity} ${findings[0]?.title}`, /^warning .* 17 times/u);
  const longRun = criFile(serving, ago(90_000)) + criFile(crash.slice(-1), ago(5));
  assert.deepEqual((await judge(t, { 16: longRun, 17: now })).severities, []);
});

test('stops are a loop if they are recent and many, or if the cgroup drivers differ', async (t) => {
  const codesOf = async (restarts: number, minutes: number, driver = 'systemd', socket?: string) => {
    const logs = {
      [restarts - 1]: criFile([...serving, ...stop], ago(minutes)),
      [restarts]: criFile(serving, ago(1)),
    };
    const { findings } = await judge(t, logs, {
      '/var/lib/kubelet/config.yaml': `cgroupDriver: ${driver}\n${socket ? `containerRuntimeEndpoint: unix://${socket}\n` : ''}`,
      '/etc/containerd/config.toml': '  SystemdCgroup = true\n',
    });
    return findings.map(({ code }) => code);
  };
  assert.deepEqual(await codesOf(4, 5), ['member-restarted']);
  assert.deepEqual(await codesOf(4, 5, 'cgroupfs'), ['member-keeps-stopping']);
  assert.deepEqual(await codesOf(4, 5, 'cgroupfs', '/run/containerd/containerd.sock'), [
    'member-keeps-stopping',
  ]);
  for (const socket of ['/var/run/crio/crio.sock', '/run/cri-dockerd.sock', '/run/other.sock']) {
    assert.deepEqual(await codesOf(4, 5, 'cgroupfs', socket), ['member-restarted'], socket);
  }
  assert.deepEqual(await codesOf(17, 5), ['member-keeps-stopping']);
  assert.deepEqual(await codesOf(17, 60, 'cgroupfs'), ['member-restarted']);
});

const warning = (msg: string, fields = {}): string => JSON.stringify({ level: 'warn', msg, ...fields });

async function judgeLines(t: TestContext, lines: readonly string[], minutes: number) {
  const text = criFile(serving, ago(30)) + lines.map((line) => criFile([line], ago(minutes))).join('');
  const { root } = await tree(t, { [`${podLogs}/0.log`]: text });
  const log = await readLogEvidence(machineHostFiles(root), etcdOf(), probedAtMs);
  const [hostLog, split] = [
    { ...log, readAtMs: probedAtMs },
    { rivals: [], readAtMs: probedAtMs },
  ];
  const findings = judgeCluster(clusterOf(membersOf(3), { host: hostOf(), hostLog, split }));
  return {
    value: findValue(log),
    problems: findings.filter(({ severity }) => severity === 'warning').map(({ code }) => code),
  };
}

test('calls from another cluster and stalled syncs count only while they last', async (t) => {
  const calls = [warning('request cluster ID mismatch')];
  const syncs = Array.from({ length: 6 }, () => warning('slow fdatasync', { took: '2.1s' }));
  assert.deepEqual((await judgeLines(t, calls, 0)).problems, ['other-cluster-calls']);
  assert.deepEqual((await judgeLines(t, syncs, 0)).problems, ['slow-disk']);
  assert.deepEqual((await judgeLines(t, [...calls, ...syncs], 2)).problems, []);
});

test('two syncs that outlast the request timeout count for five minutes', async (t) => {
  const syncs = ['14.0s', '14.1s'].map((took) => warning('slow fdatasync', { took }));
  assert.deepEqual((await judgeLines(t, syncs, 2)).problems, ['slow-disk']);
  assert.deepEqual((await judgeLines(t, syncs, 6)).problems, []);
});

test('the most repeated error ignores addresses, port checks and old lines', async (t) => {
  const lines = [
    ...[1, 2, 3].map((host) => warning('no answer', { error: `dial 10.0.0.${host}:2380` })),
    ...[1, 2].map(() => warning('another error')),
    ...[1, 2, 3, 4].map(() => warning('rejected connection on peer endpoint', { error: 'EOF' })),
    ...[1, 2, 3, 4].map(() => JSON.stringify({ level: 'info', msg: 'compacted' })),
  ];
  assert.deepEqual((await judgeLines(t, lines, 1)).value?.repeatedError, {
    line: 'no answer: dial 10.0.0.3:2380',
    count: 3,
  });
  assert.equal((await judgeLines(t, lines, 8)).value?.repeatedError, undefined);
});

/**
 * The lines of a member that read 63 MB of secrets, then a lease while its peers were paused, and then wrote an event,
 * a pod and a user while each fdatasync took 1.2 s. They keep their distances, and end at `endMs`.
 */
function slowFile(version: LoggedVersion, endMs: number): string {
  const lines = realLines(version, 'slow');
  const timeOf = (line = ''): number =>
    Date.parse(line.startsWith('{') ? JSON.parse(line).ts : line.slice(0, 26));
  return lines.map((line) => criFile([line], endMs + timeOf(line) - timeOf(lines.at(-1)))).join('');
}

for (const version of ['3.4', '3.6', '3.7'] as const) {
  test(`the slow requests of etcd ${version} have their prefix, client and delay`, async (t) => {
    const { groups, severities } = await judge(t, [slowFile(version, ago(1))]);
    const delayOf = (request: string) =>
      groups.filter((group) => group.request === request).map(({ delay }) => delay);
    assert.deepEqual(['range /registry/secrets/', 'range /registry/leases/', 'useradd'].map(delayOf), [
      ['size'],
      ['agreement'],
      ['disk'],
    ]);
    const lease = groups.find(({ delay }) => delay === 'agreement');
    assert.deepEqual([lease?.count, lease?.clients], [1, version === '3.4' ? [] : ['10.77.0.1']]);
    assert.deepEqual(severities, ['ok']);
  });
}

test('slow requests are a warning only while they keep coming', async (t) => {
  const severitiesAt = async (...minutes: readonly number[]) =>
    (await judge(t, [minutes.map((each) => slowFile('3.6', ago(each))).join('')])).severities;
  assert.deepEqual(await severitiesAt(8, 6, 4, 2), ['warning']);
  assert.deepEqual(await severitiesAt(2, 2, 2, 2), ['ok']);
  assert.deepEqual(await severitiesAt(18, 16, 14, 12), []);
});

test('a prefix has no name that may be a secret', async (t) => {
  const keys = {
    '/registry/cert-manager.io/orders/shop/x': '/registry/cert-manager.io/orders/',
    '/sessions/aGhQzWtR9x7Lm2/user': '/sessions/…',
    '/tokens/letters': '/tokens/',
    hunter: '…',
    compact_rev_key: 'compact_rev_key',
  };
  const lines = Object.keys(keys).map((key) =>
    JSON.stringify({
      level: 'warn',
      msg: 'apply request took too long',
      took: '1s',
      prefix: 'read-only range ',
      request: `key:"${key}" `,
    }),
  );
  const { groups } = await judge(t, [criFile(lines, ago(1))]);
  assert.deepEqual(
    groups.map(({ request }) => request),
    Object.values(keys).map((prefix) => `range ${prefix}`),
  );
});

test("triage's own counts are no slow requests, but other reads of all keys are", async (t) => {
  const lines = ['\\000\\000', '\\x00\\x00', '\\000'].map((key) =>
    JSON.stringify({
      level: 'warn',
      msg: 'apply request took too long',
      took: '1s',
      prefix: 'read-only range ',
      request: `key:"${key}" range_end:"\\000" count_only:true `,
    }),
  );
  const { groups } = await judge(t, [criFile(lines, ago(1))]);
  assert.deepEqual(
    groups.map(({ count }) => count),
    [1],
  );
});

test('the log is read once a minute, also when it cannot be read', async () => {
  let readings = 0;
  const readLog = () => Promise.reject(new Error(`reading ${++readings}`));
  let hostLog: Awaited<ReturnType<typeof readHostLog>>;
  for (let seconds = 0; seconds < 100; seconds += 2) {
    const evidence = clusterOf(membersOf(3), { host: hostOf(), probedAtMs: probedAtMs + seconds * 1000 });
    hostLog = await readHostLog(evidence, hostLog, async () => ({ readLog }));
  }
  assert.equal(readings, 2);
  assert.match(findFailure(hostLog) ?? '', /reading 2/u);
});

/** The lines of one defragmentation, as the loggers of etcd 3.4.23, 3.5 and 3.6 write them. */
const defragmentationLogs = {
  zap: (endMs: number, seconds: number) =>
    criFile([`{"level":"info","msg":"finished defragmenting directory","took":"${seconds}s"}`], endMs),
  earlyZap: (endMs: number, seconds: number) =>
    criFile([`{"level":"info","msg":"defragmented","took":"${seconds}s"}`], endMs),
  capnslog(endMs: number, seconds: number) {
    const head = '2027-01-04 02:18:55.297945 N | etcdserver/api/v3rpc:';
    return (
      criFile([`${head} starting to defragment the storage backend...`], endMs - seconds * 1_000) +
      criFile([`${head} finished defragmenting the storage backend`], endMs)
    );
  },
};

for (const [logger, write] of Object.entries(defragmentationLogs)) {
  test(`only repeated, recent and long defragmentations are a warning (${logger})`, async (t) => {
    const judgeEnds = async (seconds: number, ...minutes: readonly number[]) => {
      const lines = minutes.map((each) => write(ago(each), seconds));
      return (await judge(t, [criFile(serving, ago(5_000)) + lines.join('')])).findings;
    };
    const [finding] = await judgeEnds(25, 3, 2, 1);
    assert.deepEqual([finding?.severity, finding?.code], ['warning', 'slow-requests-logged']);
    assert.match(finding?.title ?? '', /^m1 was defragmented 3 times .* 25 s/u);
    assert.deepEqual(await judgeEnds(25, 2, 1), [], 'reclaim twice in a row');
    assert.deepEqual(await judgeEnds(0.3, 4, 3, 2, 1), [], 'quick');
    assert.deepEqual(await judgeEnds(25, 13, 12, 11), [], 'old');
    assert.deepEqual(await judgeEnds(25, 2_881, 1_441, 1), [], 'nightly');
  });
}
