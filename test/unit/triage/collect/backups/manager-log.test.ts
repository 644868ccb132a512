/** The messages and their order are from etcd-manager v3.0.20260707. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { noCommandFlags } from '../../../../../source/messages/command-flags.js';
import { formatForRoot } from '../../../../../source/messages/command-text.js';
import { readLogEvidence } from '../../../../../source/triage/collect/logs/running-member.js';
import { judgeStores } from '../../../../../source/triage/rules/backups/stores/judge-stores.js';
import { judgeSameCluster } from '../../../../../source/triage/rules/data-directories/same-cluster.js';
import { search, tree } from '../../../../support/hosts/searching.js';
import { kopsFiles } from '../../../../support/hosts/uploading-hosts.js';
import { printGuide } from '../../../../support/printed-plans.js';
import { clusterOf, hostOf, withStatus } from '../../../../support/triage/cluster-evidence.js';
import { stepsText } from '../../../../support/triage/steps-text.js';
import { test } from '../../../../support/untimed-test.js';

const line = (message: string, time = '09:02:09') =>
  `I0101 ${time}.286975     528 controller.go:359] ${message}\n`;
const noSpec = line('no cluster spec set - must seed new cluster');
const noFiles = line('detected that there is no existing cluster') + line('refreshing commands') + noSpec;
const healthy = line('spec member_count:3 etcd_version:"3.6.11"') + line('controller loop complete');

async function judge(
  t: TestContext,
  log: string,
  { path = '/var/log/etcd.log', store = 'gs://b', silentMs = 0, variables = {} } = {},
) {
  const host = await tree(t, {
    ...kopsFiles('http://127.0.0.1:4001', store, variables),
    '/var/log/etcd.log': healthy,
    [path]: log,
  });
  const etcd = (await search(host)).etcd ?? assert.fail('no member');
  const readAtMs = statSync(host.root + path).mtimeMs + silentMs;
  const hostLog = { ...(await readLogEvidence(machineHostFiles(host.root), etcd, readAtMs)), readAtMs };
  const [verdict] = judgeStores(clusterOf([], { hostLog }));
  return { code: verdict?.code, commands: verdict?.commands?.map((each) => formatForRoot(each)) ?? [] };
}

test('only the last check of a manager that still repeats it counts', async (t) => {
  for (const [log, code] of [
    [healthy + noFiles, 'kops-marker-missing'],
    [noFiles + line('starting controller iteration'), 'kops-marker-missing'],
    [noFiles + noSpec, 'kops-spec-missing'],
    [noFiles + healthy, undefined],
    [noFiles + line('we are not leader'), undefined],
    [noFiles + line('skipping update of unchanged /etc/hosts', '09:12:00'), undefined],
    [`${healthy}{"level":"warn","msg":"no cluster spec set"}\n`, undefined],
  ] as const) {
    assert.equal((await judge(t, log)).code, code, log);
  }
  assert.equal((await judge(t, noFiles, { silentMs: 600_000 })).code, undefined);
});

test('the only command writes the marker, into the store of the cluster that has lost it', async (t) => {
  const { root } = await tree(t);
  const { commands } = await judge(t, noFiles, {
    path: '/var/log/etcd-events.log',
    store: `file:///rootfs${root}`,
  });
  assert.equal(commands.length, 1);
  execFileSync('sh', ['-c', commands.join()]);
  assert.equal(readFileSync(`${root}/backups/etcd/events/control/etcd-cluster-created`, 'utf8'), '{}\n');
  assert.deepEqual((await judge(t, noSpec)).commands, []);
  assert.deepEqual(
    (await judge(t, noFiles, { store: 'do://key:secret@b', variables: { S3_ENDPOINT: 's3.test' } })).commands,
    [
      "echo '{}' | aws s3 cp - s3://b/backups/etcd/main/control/etcd-cluster-created --endpoint-url=https://s3.test",
    ],
  );
});

const served = ['Running: ', 'ready to serve client requests']
  .map((msg) => `${JSON.stringify({ level: 'info', msg })}\n`)
  .join('');
const stop = line('Stopping etcd for reconfigure request: header:{}') + line('killing etcd with datadir /d');
const exit = line('etcd process exited (datadir /d; pid=7); exitCode=-1, exitErr=<nil>');
const managerStart = `etcd-manager\n${line('peerClientIPs: [10.77.0.1]')}`;

async function readLog(t: TestContext, log: string) {
  const host = await tree(t, {
    ...kopsFiles('http://127.0.0.1:4001', 'gs://b', {}),
    '/var/log/etcd.log': log,
  });
  const etcd = (await search(host)).etcd ?? assert.fail('no member');
  // No line is too old at this time.
  const hostLog = { ...(await readLogEvidence(machineHostFiles(host.root), etcd, 0)), readAtMs: 0 };
  return { host: hostOf(etcd), hostLog };
}

test('a run has crashed only if it ended before etcd-manager announced a stop, or was restarted', async (t) => {
  const restore =
    line('starting etcd to read backup') + served + line('stopping etcd that was reading backup');
  for (const [end, crashes] of [
    [stop + exit, 0],
    [restore + exit + stop + exit, 0],
    [exit, 3],
    [managerStart, 0],
    [exit + managerStart, 3],
    [`panic: bad page\n${managerStart}`, 3],
    ['', 3],
    [exit + stop, 3],
    [`panic: bad page\n${stop}`, 3],
  ] as const) {
    const { hostLog } = await readLog(t, managerStart + (served + end).repeat(3) + served);
    assert.equal(hostLog.known && hostLog.value.failedRuns.length, crashes, end);
  }
});

test('lost control files are the proven cause of a wipe only if they were missed while etcd served', async (t) => {
  const seenBefore = { clusterId: 1n, revision: 9e9, seenAtMs: 0, olderData: [] };
  for (const [log, isProven] of [
    [served + noFiles + stop + served, true],
    [noFiles + served + stop + served, false],
    ['', false],
  ] as const) {
    const evidence = clusterOf([withStatus(1, { revision: 5 })], { ...(await readLog(t, log)), seenBefore });
    for (const text of [
      stepsText(judgeSameCluster(evidence)[0]?.next),
      printGuide(evidence, noCommandFlags).first.join(),
    ]) {
      assert.match(text, /lifecycle rule.*gs:\/\/b\/backups\/etcd\/main\/control\//u);
      assert.equal(text.includes('not proven'), !isProven, text);
    }
  }
});
