import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { bytes, connect } from '../support/etcd/connect.js';
import { fileOf, sampleDatabase, withHash } from '../support/etcd/snapshots.js';
import { temporaryDirectory } from '../support/node-core/temporary-backend.js';
import { memberPid, openDemo } from '../support/program/demo.js';
import { runProgram } from '../support/program/run-program.js';
import { gone, openShell, temporaryDataGone } from '../support/program/shell.js';

test('the demo opens on an overview with one finding, and says what to try', async (t) => {
  const shell = await openShell(t, ['local', '--demo'], { env: { ETCDSCOPE_FIRST_PANE: '' } });
  await shell.see('Try it: p follows the rollout');
  await shell.see('1 of 1 responding');
  await shell.see(/Kubernetes ▲ kube-system\/metrics-server/u);
  await shell.see(/Pods ─ ▲ 1 of \d+ unhealthy/u);
  await shell.see(/rollout of .*shop\/cart/u);
  await shell.see(/coupons/u);
  shell.type('p');
  await shell.see(/shop\/web.*1\.\d+\.0/u);
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
});

test('a walk through the demo: a key, the log, the help, a compaction, and out', async (t) => {
  const shell = await openDemo(t);
  const member = await memberPid(shell);
  assert.match(shell.screen(), / RW .* local demo/u);

  shell.type('\r');
  await shell.see('motd');
  shell.type('jjj');
  await shell.see(/❯ +motd/u);
  shell.type('\r');
  await shell.see('This is the demo cluster of etcdscope.');

  shell.type('3');
  await shell.see(/pods \S+\/\S+/u);
  await shell.see(/ (?:[3-9]|\d{2,}) changes/u);

  shell.type('?');
  await shell.see('╭ Shortcuts');
  shell.type('\x1b');
  await shell.unsee('╭ Shortcuts');

  shell.type('6');
  await shell.see('Defragment');
  shell.type('j\r');
  await shell.see(/Compact: keep \d+▏/u);
  shell.type('\x15');
  await shell.unsee('Compact: keep');
  shell.type('keep 5\r');
  const plan = await shell.see('Type local to confirm:');
  assert.match(plan, /History from revision 1 to [\d,]+ is dropped/u);
  shell.type('\x0f');
  await shell.see(/etcdctl --endpoints=http:\/\/127\.0\.0\.1:\d+ compact \d+/u);
  shell.type('\x0f');
  await shell.see('Type local to confirm:');
  shell.type('loca\r');
  await shell.see('loca▏');
  shell.type('l\r');
  const done = await shell.see(/Compact at revision [\d,]+ ─ done/u);
  assert.match(done, /history before revision [\d,]+ is dropped/u);
  const audit = await readFile(path.join(shell.directory, 'etcdscope', 'audit.log'), 'utf8');
  assert.match(audit, /compact/u);
  shell.type('\x1b');
  await shell.unsee('─ done');

  shell.type('q');
  assert.equal(await shell.backInShell(), 0);
  await gone(member);
  await temporaryDataGone(shell.directory);
});

test('Triage explains the finding of the demo, and Actions frees its space', async (t) => {
  const shell = await openDemo(t);
  shell.type('5');
  await shell.see(/╭ Triage.*metrics-server.*OOMKilled.*memory limit is 256Mi/su);

  shell.type('4');
  await shell.see(/local +leader/u);
  shell.type('\r');
  const clientUrl = /endpoint +(http:\S+\d),/u;
  const [, url = ''] = clientUrl.exec(await shell.see(clientUrl)) ?? [];
  shell.type('\x1b');
  await shell.unsee(clientUrl);
  const { kv } = connect(t, { endpoints: [url] });
  await Promise.all(
    Array.from({ length: 200 }, () => kv.put({ key: bytes('/busy'), value: Buffer.alloc(20_000) })),
  );

  shell.type('6');
  await shell.see(/❯ *Free space/u);
  shell.type('\r');
  await shell.see(/Snapshot: \S+▏/u);
  shell.type('\x15');
  await shell.see('Snapshot: ▏');
  shell.type(`${shell.directory}/before.db`);
  await shell.see('before.db▏');
  shell.type('\r');
  await shell.see('Type local to confirm:');
  shell.type('local');
  await shell.see('local▏');
  shell.type('\r');
  await shell.see('─ done');
  const audit = await readFile(path.join(shell.directory, 'etcdscope', 'audit.log'), 'utf8');
  assert.match(audit, /"action":"defrag/u);
});

test('the demo does not write into other data', async (t) => {
  const snapshot = await fileOf(t, withHash(await sampleDatabase()));
  const directory = path.join(temporaryDirectory(t), 'mine');
  const restored = await runProgram(['snapshot', 'restore', snapshot, '--data-dir', directory]);
  assert.equal(restored.code, 0, restored.stderr);
  const { code, stderr } = await runProgram(['local', '--demo', '--data-dir', directory]);
  assert.equal(code, 1);
  assert.match(stderr, /mine has other data, and --demo would write into it: leave out --demo/u);
});
