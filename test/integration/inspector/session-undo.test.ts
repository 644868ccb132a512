import assert from 'node:assert/strict';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { openShell } from '../../support/program/shell.js';

test('This session undoes the selected change, and leaves the later change', async (t) => {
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
  shell.type(':audit\r');
  await shell.see(/❯\d\d:\d\d:\d\d ✔ Delete 2 keys with the prefix \/tmp\//u);
  shell.type('j');
  await shell.see(/❯.*prefix \/old\//u);
  shell.type('u');
  await shell.see('Undo: Delete 2 keys with the prefix /old/');
  await confirm();
  assert.equal((await etcd.etcdctl('get', '/', '--prefix')).trim(), '/old/a\n1\n/old/b\n2');
});
