import assert from 'node:assert/strict';
import { chmod, readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { openShell, type Shell } from '../../support/program/shell.js';
import { openTerminal, type Terminal, type TerminalOptions } from '../../support/program/terminal.js';

const key = '/config/limits';

/**
 * An editor that prints how often it was started, reads a line from the keyboard, and runs it on the file.
 */
const editor = `#!/bin/sh
echo >> "$0.runs"
printf 'editing number %s: ' "$(wc -l < "$0.runs")"
read line
eval "$line"
`;

async function editing<Opened extends Terminal>(
  t: TestContext,
  etcd: RunningEtcd,
  open: (args: readonly string[], options: TerminalOptions) => Opened | Promise<Opened>,
): Promise<{ readonly shell: Opened; readonly directory: string }> {
  const directory = await emptyFolder(t);
  const file = path.join(directory, 'editor');
  await writeFile(file, editor);
  await chmod(file, 0o700);
  const env = { EDITOR: file, XDG_STATE_HOME: directory, XDG_RUNTIME_DIR: directory };
  const endpoint = etcd.endpoints[0] ?? '';
  const shell = await open(['--endpoints', endpoint, '--write'], { env });
  await shell.see(/❯▾ \/config\/[\s\S]* limits /u);
  shell.type('l');
  await shell.see(/❯ +limits/u);
  return { shell, directory };
}

async function confirm(shell: Shell, etcd: RunningEtcd): Promise<void> {
  const name = `m1:${new URL(etcd.endpoints[0] ?? '').port}`;
  await shell.see(/Type \S+ to confirm/u);
  shell.type(name);
  await shell.see(`to confirm: ${name}`);
  shell.type('\r');
  await shell.see('─ done');
  shell.type('\r');
  await shell.unsee('─ done');
}

const storedValue = async (etcd: RunningEtcd): Promise<string> =>
  (await etcd.etcdctl('get', key, '--print-value-only')).trimEnd();

for (const version of oldestAndNewest) {
  test(`etcd ${version}: a value is edited, a conflict merged, changes and a deletion undone`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    await etcd.etcdctl('put', key, 'one\ntwo\nthree\nfour\nfive'); // rev 2
    const { shell, directory } = await editing(t, etcd, (args, options) => openShell(t, args, options));
    shell.type('v');
    await shell.see('rev 2 · created 2');

    // The editor uses the keyboard and the main screen, and returns both.
    shell.type('e');
    await shell.see('editing number 1: ');
    assert.equal(shell.emulator.buffer.active.type, 'normal');
    shell.type('sed -i s/two/TWO/ "$1"\r');
    await shell.see('Write /config/limits');
    assert.equal(shell.emulator.buffer.active.type, 'alternate');
    await confirm(shell, etcd);
    assert.equal(await storedValue(etcd), 'one\nTWO\nthree\nfour\nfive'); // rev 3
    await shell.see('rev 3 · created 2 · version 2');

    // Another client changes the value while the editor is open.
    shell.type('e');
    await shell.see('editing number 2: ');
    await etcd.etcdctl('put', key, 'one\nTWO\nthree\nfour\nFIVE'); // rev 4
    shell.type('sed -i s/one/ONE/ "$1"\r');
    await shell.see('Changed meanwhile: /config/limits');
    await shell.see('Your changes and theirs do not overlap.');
    shell.type('e');
    await shell.see('editing number 3: ');
    shell.type('true\r');
    await confirm(shell, etcd);
    assert.equal(await storedValue(etcd), 'ONE\nTWO\nthree\nfour\nFIVE'); // rev 5

    await shell.see('rev 5 · created 2 · version 4');
    shell.type('u');
    await shell.see('Restore /config/limits');
    await confirm(shell, etcd);
    assert.equal(await storedValue(etcd), 'one\nTWO\nthree\nfour\nFIVE'); // rev 6

    await shell.see('rev 6 · created 2 · version 5');
    shell.type('\x1b[3~');
    await shell.see('Delete /config/limits');
    await confirm(shell, etcd);
    assert.equal(await storedValue(etcd), '');
    // The plan shows the key to press. The command also works if another key is selected.
    await shell.see(/✖ deleted|Select a key to see its value/u);
    shell.type(version === '3.4' ? 'u' : ':undelete\r');
    await shell.see('Restore /config/limits');
    await confirm(shell, etcd);
    assert.equal(await storedValue(etcd), 'one\nTWO\nthree\nfour\nFIVE');

    const left = (await readdir(directory)).filter((file) => file.startsWith('etcdscope-edit-'));
    assert.deepEqual(left, []);
    const lines = (await readFile(path.join(directory, 'etcdscope', 'audit.log'), 'utf8'))
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { action: string; outcome: string });
    assert.deepEqual(
      lines.filter(({ action }) => action !== 'confirm').map(({ action }) => action),
      ['put', 'put', 'put', 'delete', 'put'],
    );
    assert.ok(lines.every(({ outcome }) => outcome === 'confirmed' || outcome === 'done'));
    shell.type('\x03');
    assert.equal(await shell.backInShell(), 0);
  });

  test(`etcd ${version}: an edit keeps the lease of a deleted key, or warns that it is gone`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const readLease = async () => (await client.kv.range({ key: bytes(key) })).kvs[0]?.lease;
    const { id } = await client.lease.grant({ ttl: 600 });
    await client.kv.put({ key: bytes(key), value: bytes('one'), lease: id });
    const { shell } = await editing(t, etcd, (args, options) => openShell(t, args, options));
    shell.type('v');
    await shell.see('rev 2 · created 2');

    // The key is deleted while it is in the editor, and its lease lives.
    shell.type('e');
    await shell.see('editing number 1: ');
    await etcd.etcdctl('del', key);
    shell.type('echo two > "$1"\r');
    await shell.see(/Its lease \w+ ended, or/u);
    shell.type('o');
    await confirm(shell, etcd);
    assert.equal(await readLease(), id);
    await shell.see('rev 4 · created 4');

    // The lease ends at the plan's prompt, and the operator merges.
    shell.type('e');
    await shell.see('editing number 2: ');
    shell.type('echo three > "$1"\r');
    await shell.see('Type y to confirm');
    await client.lease.revoke(id);
    shell.type('y');
    await shell.see('to confirm: y');
    shell.type('\r');
    await shell.see(/Its lease \w+ ended, or/u);
    shell.type('e');
    await shell.see('editing number 3: ');
    shell.type('echo four > "$1"\r');
    await shell.see(/▲ the key had lease[\s\S]*Type m1:\d+ to confirm/u);
    assert.equal(await readLease(), undefined);
    await confirm(shell, etcd);
    assert.deepEqual([await storedValue(etcd), await readLease()], ['four', 0n]);
  });

  test(`etcd ${version}: y deletes one key, but neither two keys nor a key with a lease`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const [, lease = ''] = (await etcd.etcdctl('lease', 'grant', '3600')).split(' ');
    await etcd.etcdctl('put', key, 'one');
    await etcd.etcdctl('put', '/config/owner', 'me', '--lease', lease);
    const { shell } = await editing(t, etcd, openTerminal);
    t.after(() => shell.kill('SIGKILL'));
    for (const prefix of ['/config/', '/config/owner']) {
      shell.type(`:delete-prefix ${prefix}\r`);
      await shell.see(/Type m1:\d+ to confirm/u);
      shell.type('y\r');
      await shell.see('Not started');
      shell.type('\x1b');
      await shell.unsee('Not started');
    }
    shell.type(`:delete-prefix ${key}\r`);
    await shell.see('Type y to confirm');
    shell.type('y\r');
    assert.doesNotMatch(await shell.see(/─ done.*Undo +Press u/su), /etcdscope undo/u);
    assert.equal(await storedValue(etcd), '');
    shell.type('\x0f');
    await shell.see(/etcdscope undo \d+ del \/config\/limits/u);
  });

  test(`etcd ${version}: an interrupt in the editor is the editor's, and a signal ends both`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    await etcd.etcdctl('put', key, 'one');
    const { shell, directory } = await editing(t, etcd, openTerminal);
    t.after(() => shell.kill('SIGKILL'));
    shell.type('v');
    await shell.see('rev 2 · created 2');
    shell.type('e');
    await shell.see('editing number 1: ');
    shell.type('\x03');
    await shell.see(/The editor .* ended with/u);
    await shell.see('Nothing was written');
    shell.type('e');
    await shell.see('editing number 2: ');
    shell.kill('SIGTERM');
    assert.equal(await shell.exited, 143);
    const left = (await readdir(directory)).filter((file) => file.startsWith('etcdscope-edit-'));
    assert.deepEqual(left, []);
    assert.equal(await storedValue(etcd), 'one');
  });
}
