import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { runProgram } from '../../support/program/run-program.js';
import { openShell } from '../../support/program/shell.js';

test('check perf plans, tests, judges, and leaves a line in the audit log', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(etcd.stop);
  const state = await emptyFolder(t);
  const check = (...args: readonly string[]) =>
    runProgram(['check', 'perf', '--endpoints', etcd.endpoints.join(','), '--duration', '1s', ...args], {
      env: { XDG_STATE_HOME: state },
    });

  const unconfirmed = await check();
  assert.equal(unconfirmed.code, 64);
  assert.match(unconfirmed.stderr, /cannot ask for confirmation without a terminal/u);
  const dry = await check('--dry-run', '-w', 'json');
  assert.equal(dry.code, 0, dry.stderr);
  assert.equal(JSON.parse(dry.stdout).action, 'check-perf');
  assert.match(await etcd.etcdctl('get', 'a', '-w', 'json'), /"revision":1\b/u, 'something was written');

  const tested = await check('--yes', '-w', 'json');
  const { passed, writes, limit } = JSON.parse(tested.stdout);
  assert.equal(tested.code, passed ? 0 : 1, tested.stderr);
  assert.ok(writes > 0 && writes <= 150, `${writes} writes`);
  assert.notEqual(limit.part, 'unknown', 'the metrics of the members were not read');
  assert.equal(await etcd.etcdctl('get', '--prefix', '/', '--keys-only'), '');
  const audit = await readFile(path.join(state, 'etcdscope', 'audit.log'), 'utf8');
  assert.match(audit, /"action":"load-test","outcome":"done","prefix":"\/etcdscope-check-perf\/"/u);

  await etcd.kill(2);
  const refused = await check('--yes');
  assert.equal(refused.code, 3);
  assert.match(refused.stderr, /m3 does not respond/u);
  assert.equal((await check('--load', 'xxl')).code, 64);
});

test('the inspector tests a load, and removes the keys also when it is stopped', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(etcd.stop);
  const countKeys = () => etcd.etcdctl('get', '--prefix', '/', '--keys-only');
  const shell = await openShell(t, ['--endpoints', etcd.endpoints.join(), '--write'], {
    columns: 120,
    rows: 40,
  });
  await shell.see(/● healthy/u);
  const confirmLoad = async (load: string): Promise<void> => {
    shell.type(`:check-perf ${load}`);
    await shell.see(`check-perf ${load}▏`);
    shell.type('\r');
    const plan = await shell.see(/Type \S+ to confirm:/u);
    assert.equal(await countKeys(), '', 'something was written');
    shell.type(`${/Type (\S+) to confirm:/u.exec(plan)?.[1]}\r`);
  };
  await confirmLoad('s 1s');
  const done = await shell.see(/─ done/u);
  assert.match(done, /(?:Fast enough|Too slow) for load s/u);
  assert.match(done, /Bottleneck +\S/u);
  assert.match(done, /all are removed again/u);
  assert.equal(await countKeys(), '');
  shell.type('\r');

  await confirmLoad('s 5m');
  await shell.see(/of 5 m, \d+ writes a second/u);
  await eventually('keys are written', async () => (await countKeys()) !== '');
  shell.type('\x1b');
  await shell.see(/─ stopped/u);
  assert.equal(await countKeys(), '');
  assert.match(await etcd.etcdctl('lease', 'list'), /found 0 leases/u);
});
