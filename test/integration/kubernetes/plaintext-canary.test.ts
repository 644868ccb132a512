/** The plaintext of encrypted values reaches no file and no etcd, and that of Secrets no output unless it is asked for. */

import assert from 'node:assert/strict';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';
import {
  encryptValue,
  type TestKey,
  testKey,
  writeConfiguration,
} from '../../support/kubernetes/encryption.js';
import { entry, field, stored } from '../../support/kubernetes/wire-writer.js';
import { runProgram } from '../../support/program/run-program.js';
import { openTerminal } from '../../support/program/terminal.js';

const [secretCanary, mapCanary] = ['kiwi-of-the-secret', 'lark-of-the-config'];
const [secretKey, mapKey] = ['/registry/secrets/shop/db', '/registry/configmaps/shop/settings'];
const [oldKey, newKey, lostKey] = [
  testKey('aescbc', 'old'),
  testKey('aesgcm', 'new:1'),
  testKey('aescbc', 'lost'),
];

/** The canary as text, in hexadecimal, and in base64 at each alignment. */
function listForms(canary: string): readonly string[] {
  const base64 = [0, 1, 2].map((skip) => Buffer.from(canary.slice(skip, skip + 15)).toString('base64'));
  return [canary, Buffer.from(canary).toString('hex'), ...base64];
}

const hasCanary = (text: string, canary: string): boolean =>
  listForms(canary).some((form) => text.includes(form));

function secret(version: number): Buffer {
  const copy = entry(12, 'kubectl.kubernetes.io/last-applied-configuration', `${secretCanary} ${version}`);
  const metadata = field(1, field(1, 'db'), field(3, 'shop'), copy);
  return stored('v1', 'Secret', metadata, entry(2, 'password', `${secretCanary} ${version}`));
}

const configMap = (version: number): Buffer =>
  encodeObject('v1', 'ConfigMap', {
    metadata: { name: 'settings', namespace: 'shop' },
    data: version === 1 ? { first: mapCanary } : { second: mapCanary },
  });

async function readFiles(directory: string): Promise<readonly (readonly [path: string, text: string])[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const paths = entries.filter((each) => each.isFile()).map((each) => join(each.parentPath, each.name));
  return Promise.all(paths.map(async (path) => [path, await readFile(path, 'latin1')] as const));
}

test('the plaintext of encrypted values stays where it belongs', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const home = await emptyFolder(t);
  await mkdir(join(home, 'tmp'));
  const env = {
    HOME: home,
    TMPDIR: join(home, 'tmp'),
    XDG_RUNTIME_DIR: join(home, 'tmp'),
    XDG_STATE_HOME: home,
    XDG_CONFIG_HOME: home,
  };
  const [etcd, target] = await Promise.all([startEtcd({ version: '3.6' }), startEtcd({ version: '3.6' })]);
  t.after(() => Promise.all([etcd.stop(), target.stop()]));
  const client = connect(t, { endpoints: etcd.endpoints });
  const live = `--endpoints=${etcd.endpoints[0]}`;
  const debug = `--debug=${join(home, 'debug.log')}`;
  const keys = await writeConfiguration(join(home, 'keys.json'), { 'secrets,configmaps': [newKey, oldKey] });
  const put = (key: string, cipher: TestKey, plaintext: Buffer) =>
    client.kv.put({ key: Buffer.from(key), value: encryptValue(cipher, key, plaintext) });
  const read = async (key: string, revision = 0) =>
    (await client.kv.range({ key: Buffer.from(key), revision })).kvs[0]?.value;

  // Revisions 2 to 7: created, changed, re-encrypted.
  const backup = join(home, 'backup.db');
  for (const [cipher, version] of [
    [oldKey, 1],
    [oldKey, 2],
    [newKey, 2],
  ] as const) {
    await put(secretKey, cipher, secret(version));
    await put(mapKey, cipher, configMap(version));
    if (version === 1) {
      await etcd.etcdctl('snapshot', 'save', backup);
    }
  }
  await put('/registry/secrets/shop/cut', newKey, secret(1).subarray(0, -12));
  await put('/registry/secrets/shop/sealed', lostKey, secret(1));

  async function run(line: string, isTerminal = false): Promise<string> {
    const args = [
      ...line.split(' '),
      ...(line.includes('--file') && !line.includes('--live') ? [] : [live]),
      debug,
    ];
    const output = isTerminal
      ? await runOnTerminal(args)
      : Object.values(await runProgram(args, { env })).join('\n');
    assert.doesNotMatch(output, /^64\n|--help/u, line);
    assert.equal(hasCanary(output, secretCanary), line.includes('--show-secrets'), `${line}\n${output}`);
    return output;
  }

  async function runOnTerminal(args: readonly string[]): Promise<string> {
    const terminal = openTerminal(args, { env, columns: 200 });
    await terminal.exited;
    return terminal.written();
  }

  await t.test('commands that read show ConfigMaps, and mask Secrets', async () => {
    const showing = [
      'get --prefix /registry/ -w yaml',
      'kube get secrets,configmaps -A -o yaml',
      `kube get secrets,configmaps -A -o json --file=${backup}`,
      'kube get secrets,configmaps -A -o custom-columns=D:.data,M:.metadata',
      'kube describe secrets,configmaps -n shop',
      `history ${mapKey}`,
      `diff ${mapKey} --from 3`,
      `diff --prefix /registry/ --file=${backup} --live -w json`,
      'watch /registry/ --rev 2 --max-events 8',
      'watch /registry/ --rev 2 --max-events 8 -w json',
      'kube get secrets,configmaps -A -o yaml --show-secrets',
    ];
    for (const line of showing) {
      assert.ok(hasCanary(await run(`${line} ${keys}`), mapCanary), line);
    }
    assert.ok(hasCanary(await run(`get --prefix /registry/ ${keys}`, true), mapCanary));
    assert.match(
      await run(`history ${secretKey} ${keys}`),
      /same content, re-encrypted: .*\n.*value changed, masked/u,
    );
    assert.match(
      await run(`diff ${secretKey} ${keys}`),
      /same content, re-encrypted: aescbc key old → aesgcm key new:1/u,
    );
    await run(`diff ${secretKey} --from 2 -w json ${keys}`);
    await run(`get --prefix /registry/ -w table ${keys}`);
    assert.match(await run(`search db --value ${secretCanary.slice(0, 8)} ${keys}`), /secrets\/shop\/db/u);
  });

  await t.test('raw outputs have the stored bytes', async () => {
    const base64 = Buffer.from((await read(mapKey)) ?? []).toString('base64');
    assert.ok((await run(`get ${mapKey} -w json ${keys}`)).includes(base64));
    assert.ok((await run(`watch ${mapKey} --rev 7 --max-events 1 -w json ${keys}`)).includes(base64));
    assert.match(await run(`get ${mapKey} --print-value-only ${keys}`), /k8s:enc:aesgcm:v1:new:1:/u);
  });

  await t.test('a damaged plaintext is damage, and a missing key is not', async () => {
    const output = await run(`damaged ${keys}`);
    assert.match(output, /shop\/cut\n {2}damaged protobuf/u);
    assert.doesNotMatch(output, /shop\/sealed/u);
    assert.match(output, /Not checked, because 1 value could not be read: .*key lost/u);
    assert.match(await run(`damaged /registry/secrets/shop/sealed ${keys}`), /^2\n/u);
  });

  await t.test('commands that write or report', async () => {
    const writing = [
      `put ${mapKey} --from-revision 3 --bypass-kubernetes --yes`,
      `del ${secretKey} --bypass-kubernetes --yes`,
      `put ${secretKey} --from-revision 6 --bypass-kubernetes --yes`,
      `copy /registry/ --to ${target.endpoints[0]} --once --yes`,
      `snapshot save ${join(home, 'saved.db')}`,
      `triage --report ${join(home, 'report')} ${keys}`,
      `kube triage ${keys}`,
      'du --exact --yes',
    ];
    for (const line of writing) {
      assert.ok(!hasCanary(await run(line), mapCanary), line);
    }
    assert.deepEqual(await read(mapKey), await read(mapKey, 3));
    assert.deepEqual(await read(secretKey), await read(secretKey, 6));
  });

  await t.test('the inspector', async (each) => {
    const screen = openTerminal([live, keys, '--write', debug], { env, columns: 120, rows: 40 });
    each.after(() => screen.kill());
    const press = (typed: string, expected: string | RegExp) => {
      screen.type(typed);
      return screen.see(expected);
    };
    const command = async (line: string, expected: string | RegExp) => {
      await press(':', '╭ Command');
      await press(line, line);
      return press('\r', expected);
    };
    await screen.see('/registry/');
    await put(secretKey, newKey, secret(3));
    await put(mapKey, newKey, configMap(2));
    await command('since 2', /same content, re-encrypted/u);
    await command(`export ${join(home, 'log.jsonl')}`, /Saved \d+ changes/u);
    await command(`key ${secretKey}`, /# Masked\. Press x/u);
    await command(`key ${mapKey}`, `second: ${mapCanary}`);
    await press('2', 'stored encrypted with aesgcm key new:1');
    await press('h', /REVISION[\s\S]*1 of 5/u);
    await press('j', '2 of 5');
    await press('\r', 'diff to older');
    await press('d', `first: ${mapCanary}`);
    const name = `:${new URL(etcd.endpoints[0] ?? '').port}`;
    const [, typed = ''] =
      new RegExp(`Type (\\S*${name}) to confirm`, 'u').exec(
        await command('bypass-undo', /Type \S+ to confirm/u),
      ) ?? [];
    await press(typed, `to confirm: ${typed}`);
    await press('\r', '─ done');
    assert.deepEqual(await read(mapKey), await read(mapKey, 3));
    assert.ok(!hasCanary(screen.written(), secretCanary));
  });

  await t.test('no file and no revision in etcd has plaintext', async () => {
    await etcd.etcdctl('snapshot', 'save', join(home, 'source.db'));
    await target.etcdctl('snapshot', 'save', join(home, 'target.db'));
    const files = await readFiles(home);
    for (const name of ['report.md', 'log.jsonl', 'saved.db', 'debug.log']) {
      assert.ok(
        files.some(([path]) => path.endsWith(name)),
        name,
      );
    }
    assert.ok(files.some(([path, text]) => path.endsWith('target.db') && text.includes('k8s:enc:')));
    const leaks = files.filter(([, text]) => hasCanary(text, secretCanary) || hasCanary(text, mapCanary));
    assert.deepEqual(
      leaks.map(([path]) => path),
      [],
    );
  });
});
