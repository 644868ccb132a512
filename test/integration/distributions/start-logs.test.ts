import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { examineLogs } from '../../../source/triage/collect/start/examine-logs.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../support/etcd/etcd-process.js';
import { eventually } from '../../support/eventually.js';
import { tree } from '../../support/hosts/searching.js';
import { freePorts } from '../../support/network/free-ports.js';
import { runProgram } from '../../support/program/run-program.js';
import { etcdOf } from '../../support/triage/logs/host-logs.js';
import { backUp, createMemberHost } from '../backups/member-host.js';
import { put } from '../backups/writes.js';

const run = promisify(execFile);

for (const version of ['3.4', '3.5', '3.6', '3.7'] as const) {
  test(`the log of etcd ${version} shows why it fails, and afterwards its failures and slow requests`, async (t) => {
    const binaries = haveEtcd(t, version) ? findEtcd(version) : undefined;
    if (binaries === undefined) {
      return;
    }
    const [client = '', peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    const flags = [
      '--name=m1',
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
    ];
    const { root } = await tree(t, {
      '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/etcd --data-dir=/data ${flags.join(' ')}\n`,
      '/var/log/etcd.log': '',
    });
    const log = join(root, 'var/log/etcd.log');
    const args = [...flags, `--data-dir=${root}/data`, `--initial-cluster=m1=${peer}`];
    const env = { PATH: process.env['PATH'], TZ: 'UTC', ETCDCTL_API: '3' };

    for (const [flag, id] of [
      ['--nope', 'unknown-flag'],
      ['--election-timeout=1', 'invalid-flag'],
      [`--initial-cluster=m2=${peer}`, 'initial-cluster'],
      [`--listen-client-urls=${peer}`, 'port-in-use'],
    ] as const) {
      await assert.rejects(
        run('sh', ['-c', 'exec "$@" >>"$0" 2>&1', log, binaries.etcd, ...args, flag], { env }),
      );
      const { causes } = await examineLogs(
        machineHostFiles(root),
        etcdOf({ kind: 'service', unit: 'etcd' }),
        { nowMs: Date.now() },
      );
      assert.deepEqual(
        causes.map((cause) => cause.id),
        [id],
        flag,
      );
    }

    const threshold = `--${version < '3.6' ? 'experimental-' : ''}warning-apply-duration=1ns`;
    // Its output goes to the file, and also to the test, which waits for it to serve.
    const etcd = await spawnEtcd(
      'bash',
      ['-c', 'exec "$@" 2> >(tee -a "$0" >&2)', log, binaries.etcd, ...args, threshold],
      env,
    );
    t.after(() => etcd.end('SIGKILL'));
    for (const name of 'abcde') {
      await run(binaries.etcdctl, [`--endpoints=${client}`, 'put', `/app/orders/${name}`, 'hunter2'], {
        env,
      });
    }
    await eventually('the last put is logged', async () =>
      (await readFile(log, 'utf8')).includes('/app/orders/e'),
    );
    // Triage shows the three slowest kinds of request. On a busy machine, the requests of the start would be slower than the puts.
    const lines = (await readFile(log, 'utf8')).split('\n');
    const isOtherRequest = (line: string) => line.includes('took too long') && !line.includes('/app/orders/');
    // Requests right after the first election would count as waiting for the start.
    const kept = lines.filter((line) => !isOtherRequest(line) && !line.includes(' elected leader '));
    await writeFile(log, kept.join('\n'));
    const { stdout } = await runProgram(['triage', '-w', 'json'], {
      env: { ETCDSCOPE_ROOT: root, HOME: root },
    });
    const findings: readonly Record<string, string>[] = JSON.parse(stdout).findings;
    const [loop, slow] = ['crash-loop', 'slow-requests'].map((id) =>
      findings.find(({ rule }) => rule === id),
    );
    assert.deepEqual([loop?.['severity'], slow?.['severity']], ['ok', 'ok']);
    assert.match(`${loop?.['title']} ${loop?.['evidence']}`, /restarted 4 times.*address already in use/u);
    assert.match(slow?.['evidence'] ?? '', /× put \/app\/orders\//u);
    assert.doesNotMatch(stdout, /hunter2/u);
  });
}

test('the panic of etcd 3.6 after a restore by etcdctl 3.4 is named, and rescue ends it', async (t) => {
  if (!haveEtcd(t, '3.6') || !haveEtcd(t, '3.4')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const client = await host.start();
  await put(client, 'kept', 'value');
  const backup = await backUp(host, client, 'backup.db');
  await host.stop();
  await rm(host.data, { recursive: true });
  // Without the member's flags, the restore creates a member with another id.
  await run(findEtcd('3.4')?.etcdctl ?? '', ['snapshot', 'restore', backup, `--data-dir=${host.data}`]);
  const panic = await run(findEtcd('3.6')?.etcd ?? '', [...host.flags, `--data-dir=${host.data}`]).then(
    () => assert.fail('etcd has exited without an error'),
    ({ stderr }) => stderr,
  );
  await mkdir(join(host.root, 'var/log'));
  await writeFile(join(host.root, 'var/log/etcd.log'), panic);

  const { stdout } = await host.run('triage', '-w', 'json');
  assert.equal(JSON.parse(stdout).findings[0].code, 'stale-member-list', stdout);
  const rescue = await host.run('rescue', '--yes', '--endpoints', host.endpoint);
  assert.equal(rescue.code, 0, rescue.stderr);
  await host.start();
  assert.equal(await host.etcdctl('get', 'kept', '--print-value-only'), 'value\n');
});
