import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { openShell } from '../../support/program/shell.js';

test('This session undoes the selected change after a visit to another cluster, and leaves the later change', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/old/a', '1');
  await etcd.etcdctl('put', '/old/b', '2');
  await etcd.etcdctl('put', '/tmp/a', '3');
  await etcd.etcdctl('put', '/tmp/b', '4');
  const shell = await openShell(t, ['--endpoints', etcd.endpoints.join(), '--write'], {
    columns: 120,
    rows: 40,
  });
  await shell.see(/● healthy .* RW /u);
  const confirm = async (): Promise<void> => {
    const prompt = /Type (\S+) to confirm:/u;
    shell.type(`${prompt.exec(await shell.see(prompt))?.[1]}\r`);
    await shell.see('─ done');
    shell.type('\r');
    await shell.unsee('─ done');
  };
  for (const prefix of ['/old/', '/tmp/']) {
    shell.type(`:delete-prefix ${prefix}\r`);
    await confirm();
  }
  const other = await startEtcd({ version: '3.6' });
  t.after(other.stop);
  shell.type(`:ctx ${other.endpoints.join()}\r`);
  await shell.see('Switched to');
  shell.type(':audit\r');
  await shell.see('No undo here');
  shell.type(`:ctx ${etcd.endpoints.join()}\r`);
  await shell.unsee('No undo here');
  shell.type(':audit\r');
  await shell.see('Press u for its plan');
  await shell.see(/❯\d\d:\d\d:\d\d ✔ Delete 2 keys with the prefix \/tmp\//u);
  shell.type('j');
  await shell.see(/❯.*prefix \/old\//u);
  shell.type('u');
  await shell.see('Undo: Delete 2 keys with the prefix /old/');
  await confirm();
  assert.equal((await etcd.etcdctl('get', '/', '--prefix')).trim(), '/old/a\n1\n/old/b\n2');
});

test('u on the result takes back a new key, a copy, a move and an import', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/a/1', 'one');
  await etcd.etcdctl('put', '/a/2', 'two');
  const file = join(etcd.directory, 'keys.json');
  const kvs = ['/a/2', '/a/3'].map((key) => ({ key: btoa(key), value: btoa('imported') }));
  await writeFile(file, JSON.stringify({ header: { revision: 1 }, count: kvs.length, kvs }));
  const read = () => etcd.etcdctl('get', '/', '--prefix');
  const before = await read();
  const shell = await openShell(t, ['--endpoints', etcd.endpoints.join(), '--write'], {
    columns: 120,
    rows: 40,
  });
  await shell.see(/● healthy .* RW /u);
  shell.type('1');
  await shell.see(/❯[ ▸▾]+\/a\//u);
  const confirm = async (): Promise<void> => {
    const prompt = /Type (\S+) to confirm:/u;
    shell.type(`${prompt.exec(await shell.see(prompt))?.[1]}\r`);
    await shell.see('─ done');
  };
  const forms = { N: ['/new', 'value', ''], C: ['/b/'], M: ['/b/'], I: [file] };
  for (const [shortcut, answers] of Object.entries(forms)) {
    shell.type('g');
    await shell.see(/❯[ ▸▾]+\/a\//u);
    shell.type(shortcut);
    await shell.see('▏');
    for (const answer of answers) {
      shell.type('\x15');
      await shell.see(': ▏');
      shell.type(answer);
      await shell.see(`${answer.slice(-10)}▏`);
      shell.type('\r');
    }
    await confirm();
    assert.notEqual(await read(), before, shortcut);
    shell.type('u');
    await shell.see('Undo: ');
    await confirm();
    assert.equal(await read(), before, shortcut);
    shell.type('\r');
    await shell.unsee('─ done');
  }
});
