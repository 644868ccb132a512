import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { appendFile, mkdir, symlink, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { readUnitJournal } from '../../../../../source/host/logs/journal.js';
import { collectGaps } from '../../../../../source/host/probe-budget.js';
import { examineLogs } from '../../../../../source/triage/collect/start/examine-logs.js';
import { examineStart } from '../../../../../source/triage/collect/start/examine-start.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import type { HostTree } from '../../../../support/hosts/host-tree.js';
import { search, tree } from '../../../../support/hosts/searching.js';
import {
  criFile,
  etcdOf,
  installJournal,
  installJournalctl,
  podLogs,
  realLines,
} from '../../../../support/triage/logs/host-logs.js';
import { test } from '../../../../support/untimed-test.js';

const nowMs = Date.parse('2026-12-26T13:00:00Z');
const ago = (seconds: number): number => nowMs - seconds * 1000;
const service = etcdOf({ kind: 'service', unit: 'etcd' });
const examine = ({ root }: HostTree, etcd = etcdOf()) => examineLogs(machineHostFiles(root), etcd, { nowMs });
const idsOn = async (host: HostTree, etcd = etcdOf()) =>
  (await examine(host, etcd)).causes.map(({ id }) => id);

/** A pod with one file for each run, a minute apart. */
const podWith = (t: TestContext, ...runs: readonly (readonly string[])[]) =>
  tree(
    t,
    Object.fromEntries(
      runs.map((lines, n) => [`${podLogs}/${n}.log`, criFile(lines, ago(60 * (runs.length - n)))]),
    ),
  );

const [crc, serving, stop] = [realLines('3.6', 'crc'), realLines('3.6', 'serving'), realLines('3.6', 'stop')];

/** The fault that each real etcd was given, which is the expected cause. */
const states = {
  address: 'address-missing',
  cert: 'certificate-file',
  cluster: 'initial-cluster',
  config: 'config-file',
  crc: 'damaged-wal',
  cut: 'damaged-database',
  env: 'conflicting-flags',
  flag: 'unknown-flag',
  join: 'peers-unreachable',
  meta: 'damaged-database',
  owner: 'wrong-owner',
  port: 'port-in-use',
  stale: 'stale-database',
  value: 'invalid-flag',
  walgap: 'missing-wal',
  zero: 'damaged-database',
  'removed-member': 'removed-member',
  'wiped-member': 'empty-directory',
  'cluster-id-mismatch': 'other-cluster',
  'peer-wrong-san': 'certificate-rejected',
};

for (const version of ['3.4', '3.6'] as const) {
  test(`each failure of etcd ${version} has its cause, until a run serves`, async (t) => {
    const host = await tree(t);
    const kops = etcdOf({ kind: 'kops' });
    const healthy = [...realLines(version, 'serving'), ...realLines(version, 'stop')];
    for (const [state, id] of Object.entries(states)) {
      const lines = realLines(version, state);
      await host.write({ [`${podLogs}/0.log`]: criFile(lines, ago(5)) });
      assert.deepEqual(await idsOn(host), [id], state);
      await host.write({ '/var/log/etcd.log': [...healthy, ...lines].join('\r\n') });
      assert.deepEqual(await idsOn(host, kops), [id], `${state} after a healthy run in the same file`);
      await host.write({ '/var/log/etcd.log': [...lines, ...healthy].join('\n') });
      assert.deepEqual(await idsOn(host, kops), [], `${state} before a healthy run`);
    }
  });
}

test('the fatal line comes with its file, its time and the failures in a row', async (t) => {
  const { lastRun, causes } = await examine(
    await podWith(t, crc, [...serving, ...stop], crc, crc, crc.slice(0, 1)),
  );
  assert.equal(lastRun?.source, `${podLogs}/3.log`);
  assert.match(lastRun.fatal?.text ?? '', /^discovery failed: walpb: crc mismatch/u);
  assert.equal(lastRun.fatal?.atMs, ago(120));
  assert.deepEqual([lastRun.failures, lastRun.restarts], [{ count: 2, sinceMs: ago(180) }, 4]);
  assert.match(formatFacts(causes[0]?.evidence), /crc mismatch.*3\.log, 2026-12-2\d \d\d:\d\d:00/u);
});

test('a start that runs in a crash loop is awaited, because it hides the state of the data', async (t) => {
  const host = await tree(t, {
    [`${podLogs}/0.log`]: criFile(crc, Date.now() - 60_000),
    [`${podLogs}/1.log`]: criFile(crc.slice(0, 1), Date.now()),
    // Like a database that etcd has locked, this data is not read.
    '/var/lib/etcd/member/format': '1\n',
    '/var/lib/etcd/member/backend/data.mdb': '',
  });
  const etcd = { ...etcdOf(), dataDirectory: '/var/lib/etcd' };
  const { causes } = await examineStart(machineHostFiles(host.root), etcd, Date.now(), {
    isThorough: true,
    signal: t.signal,
    onProgress: () => writeFileSync(`${host.root}${podLogs}/1.log`, criFile(crc, Date.now())),
  });
  assert.deepEqual(
    causes.map(({ id }) => id),
    ['damaged-wal'],
  );
});

test('a member that was stopped or killed after serving has no cause', async (t) => {
  const aboutPeers = ['cluster-id-mismatch', 'peer-wrong-san'].flatMap((state) =>
    realLines('3.6', state).slice(1, 2),
  );
  for (const last of [
    serving,
    [...serving, ...aboutPeers],
    [...serving, ...stop, 'panic: close of closed channel'],
  ]) {
    assert.deepEqual(await idsOn(await podWith(t, crc, last)), []);
  }
  // At level warn a healthy run writes nothing.
  const quiet = { ...etcdOf(), settings: new Map([['log-level', 'warn']]) };
  assert.deepEqual(await idsOn(await podWith(t, crc.slice(1), aboutPeers), quiet), []);
});

test('a run that waits for a quorum has overcome the failure before it', async (t) => {
  const waiting = [
    serving[0] ?? '',
    '2026-12-26 12:38:21.253763 E | etcdserver: publish error: etcdserver: request timed out',
  ];
  const host = await podWith(t, crc, waiting);
  await host.write({ [`${podLogs}/1.log`]: criFile(waiting, ago(3)) });
  assert.deepEqual(await idsOn(host), ['no-quorum']);
  await host.write({ [`${podLogs}/1.log`]: criFile(waiting, ago(3600)) });
  assert.deepEqual(await idsOn(host), []);
});

test('an unknown fatal line is quoted', async (t) => {
  const line =
    '{"level":"fatal","ts":"2026-12-26T12:00:00Z","msg":"the moon is full","error":"try tomorrow"}';
  const [cause] = (await examine(await podWith(t, [line]))).causes;
  assert.equal(cause?.concerns, 'unknown');
  assert.match(formatFacts(cause.evidence), /^"the moon is full: try tomorrow"/u);
});

test("the kubelet's podLogsDir names the directory of the logs", async (t) => {
  const config = '/var/lib/kubelet/config.yaml';
  const host = await tree(t, {
    [`${podLogs}/0.log`]: criFile(crc, ago(100)),
    [`${podLogs.replace('/var/log/pods', '/data/logs')}/0.log`]: criFile(realLines('3.6', 'flag'), ago(50)),
    [config]: 'kind: KubeletConfiguration\n# podLogsDir: /data/logs\n',
  });
  assert.deepEqual(await idsOn(host), ['damaged-wal']);
  await host.write({ [config]: 'kind: KubeletConfiguration\npodLogsDir: "/data/logs/"\n' });
  assert.deepEqual(await idsOn(host), ['unknown-flag']);
});

test('the newest directory of the static pod counts, whatever its name', async (t) => {
  const directory = (uid: string) => `/var/log/pods/kube-system_etcd-m1_${uid.repeat(32)}/etcd`;
  const host = await tree(t, {
    [`${directory('f')}/9.log`]: criFile(crc, ago(100)),
    [`${directory('1')}/9.log`]: criFile(crc, ago(60)),
    [`${directory('1')}/10.log`]: criFile(realLines('3.6', 'flag'), ago(50)),
    '/var/log/pods/shop_etcd-0_0f0e/etcd/0.log': criFile(crc, ago(1)),
    '/var/log/pods/kube-system_etcd-backup-2x_8c0a6f9e-1b1c-4a57-9d3e-0f5a1c2b3d4e/etcd/0.log': criFile(
      crc,
      ago(1),
    ),
  });
  assert.deepEqual(await idsOn(host), ['unknown-flag']);
});

test('a line is joined from its parts, also across streams and a rotation', async (t) => {
  const [time, fatal] = ['2026-12-26T20:59:00.123456789+08:00', crc[1] ?? ''];
  const host = await tree(t, {
    [`${podLogs}/0.log.20261226-120000.gz`]: '\x1f',
    [`${podLogs}/0.log.20261226-125900`]: `${time} stderr P ${fatal.slice(0, 60)}\n${time} stdout F other\n`,
    [`${podLogs}/0.log`]: `${time} stderr P ${fatal.slice(60, 99)}\n${time} stderr F ${fatal.slice(99)}\n\0\0\0`,
  });
  const { causes, lastRun } = await examine(host);
  assert.deepEqual([causes[0]?.id, lastRun?.fatal?.atMs], ['damaged-wal', ago(60) + 123]);
});

test("Docker's files are read behind the links of the kubelet and of RKE", async (t) => {
  const target = '/var/lib/docker/containers/ab/ab-json.log';
  const parts = crc.flatMap((line) => [line.slice(0, 50), `${line.slice(50)}\n`]);
  const records = parts.map((log) =>
    JSON.stringify({ log, stream: 'stderr', time: '2026-12-26T12:59:00.1Z' }),
  );
  const host = await tree(t, { [target]: records.join('\n') });
  for (const [directory, name] of [
    [podLogs, '0.log'],
    ['/var/lib/rancher/rke/log', 'etcd_ab.log'],
  ] as const) {
    await mkdir(join(host.root, directory), { recursive: true });
    await symlink(target, join(host.root, directory, name));
  }
  assert.deepEqual(await idsOn(host), ['damaged-wal']);
  assert.deepEqual(await idsOn(host, etcdOf({ kind: 'rke1' })), ['damaged-wal']);
});

test('the head of a long trace is found, also at the end of gigabytes', async (t) => {
  const cut = realLines('3.6', 'cut');
  const long = [...cut, ...Array.from({ length: 1_500 }, () => cut.slice(-8)).flat()];
  const host = await tree(t, { [`${podLogs}/0.log`]: '' });
  await truncate(join(host.root, podLogs, '0.log'), 5e9);
  await appendFile(join(host.root, podLogs, '0.log'), `\n${criFile(long, ago(5))}`);
  await installJournal(t, host, { etcd: [{ atMs: ago(5), lines: long }] });
  assert.deepEqual(await idsOn(host), ['damaged-database']);
  assert.deepEqual(await idsOn(host, service), ['damaged-database']);
});

test('a log that cannot be read is unchecked, and an earlier run does not stand in for it', async (t) => {
  const host = await podWith(t, crc);
  execFileSync('mkfifo', [join(host.root, podLogs, '1.log')]);
  const { causes, unchecked, lastRun } = await examine(host);
  assert.deepEqual([causes, lastRun], [[], undefined]);
  assert.match(unchecked[0] ?? '', /1\.log cannot be read/u);
  assert.match((await examine(host, service)).unchecked[0] ?? '', /has no journal/u);
});

test('a journalctl that fails, hangs or never ends is given up', async (t) => {
  const host = await tree(t);
  const problemOf = async (timeoutMs: number) =>
    (await readUnitJournal(machineHostFiles(host.root), 'etcd', timeoutMs)).problem;
  await installJournalctl(t, host, 'exit 1');
  assert.equal(await problemOf(60_000), 'journalctl failed with exit code 1');
  await host.write({ '/bin/journalctl': '#!/bin/sh\nexec sleep 600\n' });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const ticking = setInterval(() => t.mock.timers.tick(60_000));
  const late = await collectGaps(() => problemOf(60_000), 1).finally(() => clearInterval(ticking));
  t.mock.timers.reset();
  assert.equal(late.value, 'journalctl did not respond in time');
  await host.write({ '/bin/journalctl': '#!/bin/sh\nexec cat /dev/zero\n' });
  assert.equal(await problemOf(60_000), 'the lines of the journal are too long');
});

test('the checks of one examination share a journal, and the next examination reads it again', async (t) => {
  const host = await tree(t);
  const opened = machineHostFiles(host.root);
  const problemOf = async (files = opened, unit = 'kubelet') => (await readUnitJournal(files, unit)).problem;
  await installJournalctl(t, host, 'exit 1');
  assert.equal(await problemOf(), 'journalctl failed with exit code 1');
  await host.write({ '/bin/journalctl': '#!/bin/sh\nexit 2\n' });
  assert.equal(await problemOf(), 'journalctl failed with exit code 1');
  assert.equal(await problemOf(opened, 'containerd'), 'journalctl failed with exit code 2');
  assert.equal(await problemOf(machineHostFiles(host.root)), 'journalctl failed with exit code 2');
});

test('under systemd etcd 3.4 marks a fatal line only by its priority; the start limit follows it', async (t) => {
  const host = await tree(t);
  const failed = [
    'etcd Version: 3.4.23',
    '<2>listen tcp 127.0.0.1:2380: bind: address already in use\x1b[2J',
    'systemd: etcd.service: Main process exited, code=exited, status=1/FAILURE',
    'systemd: Stopped etcd.service - etcd.',
  ];
  const limit = 'systemd: etcd.service: Start request repeated too quickly.';
  await installJournal(t, host, {
    etcd: [
      { atMs: ago(9), lines: failed },
      { atMs: ago(8), lines: [...failed, limit] },
    ],
  });
  const { causes, lastRun } = await examine(host, service);
  assert.deepEqual(
    causes.map(({ id }) => id),
    ['port-in-use', 'start-limit'],
  );
  assert.equal(lastRun?.failures.count, 2);
  assert.match(lastRun.fatal?.text ?? '', /in use\\x1b\[2J$/u);
});

test('the file of --log-outputs is read with the journal', async (t) => {
  const host = await tree(t, { '/var/log/etcd/etcd.json': crc.join('\n') });
  const startMs = Date.parse(JSON.parse(crc[0] ?? '').ts) - 100;
  await installJournal(t, host, {
    etcd: [{ atMs: startMs, lines: ['systemd: Starting etcd.service - etcd...'] }],
  });
  const etcd = { ...service, settings: new Map([['log-outputs', '/var/log/etcd/etcd.json']]) };
  assert.deepEqual(await idsOn(host, etcd), ['damaged-wal']);
});

test('etcd is told from the other parts of k3s and k0s', async (t) => {
  const host = await tree(t);
  const logrus = (level: string, text: string, more = '') =>
    `time="2026-12-26T12:59:00Z" level=${level} msg=${JSON.stringify(text)}${more}`;
  const ofK0s = (component: string) => (line: string) =>
    logrus('info', line, ` component=${component} stream=stderr`);
  const noise =
    'E1226 12:59:00.000001    812 authentication.go:73] "Unable to authenticate the request" err="x509: certificate has expired or is not yet valid"';
  const notMember =
    'Failed to test data store connection: this server is a not a member of the etcd cluster. Found [a=https://10.0.0.1:2380], expect: a=https://10.0.0.9:2380';
  const units = {
    starting: [serving[0] ?? '', noise],
    token: [
      logrus(
        'fatal',
        'starting kubernetes: preparing server: bootstrap data already found and encrypted with different token',
      ),
    ],
    moved: [...serving, logrus('info', notMember)],
    stopped: [...serving, 'systemd: Stopping Lightweight Kubernetes...', logrus('fatal', 'context canceled')],
    k0scontroller: [...crc, ...crc].map(ofK0s('etcd')).concat(ofK0s('kube-apiserver')('panic: no etcd')),
  };
  await installJournal(
    t,
    host,
    Object.fromEntries(Object.entries(units).map(([unit, lines]) => [unit, [{ atMs: ago(5), lines }]])),
  );
  const onK3s = (unit: string) =>
    idsOn(
      host,
      etcdOf({ kind: 'k3s', server: { unit, configFile: '', filesWithServer: [], unitFlags: [] } }),
    );
  assert.deepEqual(await Promise.all(['starting', 'token', 'moved', 'stopped'].map(onK3s)), [
    [],
    ['other-token'],
    ['not-a-member'],
    [],
  ]);
  const { causes, lastRun } = await examine(host, etcdOf({ kind: 'k0s' }));
  assert.deepEqual([causes[0]?.id, lastRun?.failures.count], ['damaged-wal', 2]);
});

test('the etcd of MicroK8s is found with its unit', async (t) => {
  const host = await tree(t, {
    '/var/snap/microk8s/current/args/kube-apiserver': '--etcd-servers=http://127.0.0.1:12379\n',
    '/var/snap/microk8s/current/args/etcd': '',
  });
  await installJournal(t, host, { 'snap.microk8s.daemon-etcd': [{ atMs: ago(5), lines: crc }] });
  assert.deepEqual(await idsOn(host, (await search(host)).etcd), ['damaged-wal']);
});

test('without a fatal line, the last words before an exit are quoted, but never a piece of a trace', async (t) => {
  const host = await tree(t);
  const exit = 'etcd.service: Main process exited, code=exited, status=2/INVALIDARGUMENT';
  const endWith = (lines: readonly string[]) => [{ atMs: ago(5), lines: [...lines, `systemd: ${exit}`] }];
  await installJournal(t, host, {
    script: endWith(['start.sh: no such disk']),
    trace: endWith(realLines('3.6', 'cut').slice(-8)),
  });
  const fatalOf = async (unit: string) =>
    (await examine(host, etcdOf({ kind: 'service', unit }))).lastRun?.fatal?.text;
  assert.deepEqual([await fatalOf('script'), await fatalOf('trace')], ['start.sh: no such disk', exit]);
});
