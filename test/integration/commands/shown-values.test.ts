import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { findCommand } from '../../../source/commands/registry.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runCommand } from '../../support/program/run-command.js';
import { runProgram } from '../../support/program/run-program.js';

const createKey = (): string =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' })
    .privateKey.export({ type: 'pkcs8', format: 'pem' })
    .toString();

test('commands show formats and names, and mask private keys', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(() => etcd.stop());
  const client = connect(t, { endpoints: etcd.endpoints });
  const put = (key: string, value: string | Buffer) =>
    client.kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
  const say = async (name: string, ...argv: string[]): Promise<string> => {
    const command = await findCommand(name)?.load();
    assert.ok(command !== undefined);
    return (await runCommand(command, etcd, ...argv)).stdout;
  };

  await t.test('a private key is in no output for people, until it is asked for', async () => {
    const pems = [createKey(), createKey()];
    const keys = ['/p/text', '/p/json', '/p/gzip', '/registry/configmaps/default/tls'] as const;
    for (const pem of pems) {
      const metadata = { name: 'tls', namespace: 'default' };
      await put(keys[0], pem);
      await put(keys[1], JSON.stringify({ padding: 'x'.repeat(300), key: pem }));
      await put(keys[2], gzipSync(JSON.stringify({ key: pem })));
      await put(
        keys[3],
        JSON.stringify({ kind: 'ConfigMap', apiVersion: 'v1', metadata, data: { key: pem } }),
      );
    }
    // The first 48 characters are the same for all such keys, and a summary shows a few after the first difference.
    const parts = pems.map((pem) => pem.split('\n')[1]?.slice(49, 55) ?? '');
    const isShown = (text: string): boolean => parts.some((part) => text.includes(part));
    const lines = [
      ['get', '--prefix', '/', '-w', 'yaml'],
      ['get', '--prefix', '/', '-w', 'table'],
      ['watch', '/', '--rev', '2', '--max-events', '8'],
      ['watch', '/', '--rev', '2', '--max-events', '8', '-w', 'json'],
      ['kube', 'get', 'configmaps', '-A', '-o', 'yaml'],
      ['kube', 'describe', 'configmap', 'tls'],
      ...keys.flatMap((key) => [['diff', key] as const, ['history', key] as const]),
    ] as const;
    for (const [name, ...argv] of lines) {
      const said = await say(name, ...argv);
      assert.ok(said.includes('masked') && !isShown(said), `${name} ${argv.join(' ')}: ${said}`);
    }
    for (const key of keys) {
      assert.ok(isShown(await say('get', key, '-w', 'yaml', '--show-secrets')), key);
    }
    assert.ok(isShown(await say('kube', 'get', 'configmaps', '-A', '-o', 'yaml', '--show-secrets')));
    assert.equal(await say('get', keys[0], '--print-value-only'), `${pems[1]}\n`);
    const asked = ['--rev', '2', '--max-events', '1', '-w', 'json', '--show-secrets'];
    assert.ok(isShown(await say('watch', keys[0], ...asked)));
  });

  await t.test('plans and the rows of many keys mask credentials, and a named key is exact', async () => {
    const { header } = await put('/c/password', 'QZJ-old');
    await put('/c/config', '{"host":"db1","token":"QZJ-a7"}');
    await put('/e/password', 'QZJ-other');
    const first = header?.revision ?? 0;
    const backup = join(await emptyFolder(t), 'backup.db');
    await say('snapshot', 'save', backup);
    await put('/c/password', 'QZJ-new');
    await put('/c/config', '{"host":"db2","token":"QZJ-b7"}');
    const event = {
      kind: 'Event',
      apiVersion: 'v1',
      metadata: { name: 'tls.1', namespace: 'default' },
      involvedObject: { kind: 'ConfigMap', name: 'tls' },
      message: 'cannot reach postgres://app:QZJ-c7@db/app',
    };
    await put('/registry/events/default/tls.1', JSON.stringify(event));
    const lines = [
      ['kube', 'get', 'events'],
      ['kube', 'describe', 'events'],
      ['kube', 'describe', 'configmap', 'tls'],
      ['put', '/c/password', 'QZJ-next', '--dry-run'],
      ['put', '/c/new/password', 'QZJ-next', '--dry-run'],
      ['put', '/c/config', `--from-revision=${first + 1}`, '--dry-run'],
      ['del', '/c/config', '--dry-run'],
      ['cp', '/c/password', '/e/password', '--overwrite', '--dry-run'],
      ['mv', '/c/password', '/c/config', '--overwrite', '--dry-run'],
      ['watch', '/c/', `--rev=${first}`, '--max-events=4', '--prev-kv'],
    ] as const;
    for (const [name, ...argv] of lines) {
      const said = await say(name, ...argv);
      assert.ok(said.includes('••') && !said.includes('QZJ'), `${name} ${argv.join(' ')}: ${said}`);
      assert.match(await say(name, ...argv, '--show-secrets'), /QZJ/u);
    }
    const diff = ['diff', '/c/', '--prefix', '--file', backup, '--live', `--endpoints=${etcd.endpoints[0]}`];
    const { stdout } = await runProgram(diff);
    assert.ok(stdout.includes('••changed••') && stdout.includes('db2') && !stdout.includes('QZJ'), stdout);
    assert.match((await runProgram([...diff, '--show-secrets'])).stdout, /QZJ-new/u);
    assert.doesNotMatch(await say('put', '/c/password', 'QZJ-next', '--dry-run', '--json'), /QZJ/u);
    assert.match(
      await say('watch', '/c/password', '--exact', `--rev=${first}`, '--max-events=1'),
      /QZJ-old/u,
    );
    assert.match(await say('watch', '/c/', `--rev=${first}`, '--max-events=1', '--json'), /QZJ-old/u);
    assert.match(await say('diff', '/c/password'), /QZJ-old.*QZJ-new/su);
  });

  await t.test('gzip is unpacked for people, and stays as it is for programs', async () => {
    await put('/g', gzipSync('{"a":1}'));
    await put('/g', gzipSync('{"a":2}'));
    assert.equal(await say('get', '/g', '-w', 'yaml'), '# /g\n# stored as gzip\na: 2\n');
    assert.match(await say('diff', '/g'), /^~ a: 1 → 2$/mu);
    assert.match(
      await say('watch', '/g', '--rev', '2', '--max-events', '2'),
      /gzip: \{"a":1\}.*gzip: a: 1 → 2/su,
    );
    assert.equal(JSON.parse(await say('diff', '/g', '-w', 'json')).kind, 'bytes');
    assert.equal(
      JSON.parse(await say('get', '/g', '-w', 'json')).kvs[0].valueBase64,
      gzipSync('{"a":2}').toString('base64'),
    );
  });

  await t.test('tree shows the key of a directory itself, and a space at the end of a name', async () => {
    await Promise.all(['/d/', '/d/a', '/d/a '].map((key) => put(key, '')));
    assert.equal(await say('tree', '/d/'), '(the directory’s own key)\na\na\\x20\n');
    assert.equal(await say('get', '/d/a ', '--keys-only'), '/d/a \n');
  });
});
