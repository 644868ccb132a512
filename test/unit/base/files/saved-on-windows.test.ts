import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { after, test } from 'node:test';
import { loadSettings as loadNodeSettings } from '../../../../node-core/config/load-settings.js';
import { withoutByteOrderMark } from '../../../../source/commands/read/decode-formats.js';
import { readContexts } from '../../../../source/etcd/connect/contexts/contexts-file.js';
import { discover } from '../../../../source/etcd/connect/discovery/discover.js';
import { parseConnection } from '../../../../source/etcd/connect/parse-connection.js';
import { readTxn } from '../../../../source/etcd/txn-text/read-txn.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { loadSettings } from '../../../../source/inspector/config/settings-file.js';
import { createAuthority } from '../../../support/etcd/certificates.js';

/** A user's file is UTF-8, with any line ends. A host's file is read as the program that owns it reads it. */

const authority = await createAuthority();
after(authority.remove);
const client = await authority.issue({ commonName: 'client' });
const folder = await mkdtemp(join(tmpdir(), 'etcdscope-windows-'));
after(() => rm(folder, { recursive: true, force: true }));

const mark = '\uFEFF';

type Forms = Readonly<Record<string, (text: string) => Buffer>>;

const utf8Forms: Forms = {
  'a byte-order mark': (text) => Buffer.from(mark + text),
  'Windows line ends': (text) => Buffer.from(text.replaceAll('\n', '\r\n')),
};
const littleEndian = (text: string): Buffer => Buffer.from(text.replaceAll('\n', '\r\n'), 'utf16le');
const utf16Forms: Forms = {
  'UTF-16LE': (text) => littleEndian(mark + text),
  'UTF-16BE': (text) => littleEndian(mark + text).swap16(),
};
const namesUtf16 = /it is in UTF-16; convert it to UTF-8 with "iconv -f UTF-16 -t UTF-8/u;

async function save(path: string, bytes: Buffer): Promise<string> {
  await mkdir(dirname(join(folder, path)), { recursive: true });
  await writeFile(join(folder, path), bytes);
  return join(folder, path);
}

async function discoverWith(files: Readonly<Record<string, Buffer | string>>) {
  const root = await mkdtemp(join(folder, 'host-'));
  for (const [path, bytes] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), bytes);
  }
  const host = machineHostFiles(root);
  return discover({ host, nowMs: Date.now(), clientIsGiven: false, authorityIsGiven: false });
}

const endpoint = 'http://127.0.0.1:4444';
const unit = '/etc/systemd/system/etcd.service';

const yamlFiles = {
  '/etc/kubernetes/manifests/etcd.yaml': `spec:\n  containers:\n  - command:\n    - etcd\n    - --listen-client-urls=${endpoint}\n`,
  '/etc/etcd/etcd.conf.yml': `listen-client-urls: ${endpoint}\nname: a\n`,
};
const systemdFiles = {
  [unit]: `[Service]\nExecStart=/usr/bin/etcd \\\n  --listen-client-urls ${endpoint}\n`,
  '/etc/default/etcd': `ETCD_NAME=a\nETCD_LISTEN_CLIENT_URLS="${endpoint}"\n`,
};

const contexts = JSON.stringify(
  { version: 1, current: 'prod', contexts: { prod: { endpoints: ['a'] } } },
  null,
  2,
);
const settings = '{\n  "skin": "light"\n}\n';
const namedFiles = {
  'password-file': 'pässword\nnot this\n',
  cacert: authority.certificate,
  cert: client.certificate,
  key: client.key,
};

async function connectWith(encode: (flag: string, text: string) => Buffer) {
  const flags = new Map([['user', 'root']]);
  for (const [flag, text] of Object.entries(namedFiles)) {
    flags.set(flag, await save(flag, encode(flag, text)));
  }
  return parseConnection({ flags, env: {}, readFile, nowMs: Date.now() });
}

const readTransaction = (bytes: Buffer) =>
  readTxn(Readable.from([bytes]), { requireOperations: () => Promise.resolve() });
const transaction = 'mod("a") > "0"\n\nput a b\n\n\n';

for (const [form, encode] of Object.entries({ ...utf8Forms, ...utf16Forms })) {
  test(`YAML with ${form} is read, as etcd and the kubelet read it`, async () => {
    const path = await save('node.yml', encode('name: m7\nquota-backend-bytes: 4096\n'));
    assert.equal((await loadNodeSettings(['--config-file', path], {})).given.get('name')?.text, 'm7');
    for (const [path, text] of Object.entries(yamlFiles)) {
      assert.deepEqual((await discoverWith({ [path]: encode(text) })).found?.endpoints, [endpoint], path);
    }
  });
}

for (const [form, encode] of Object.entries(utf8Forms)) {
  test(`a user's files with ${form} are read`, async () => {
    assert.equal((await readContexts(await save('contexts.json', encode(contexts)))).current, 'prod');
    const loaded = await loadSettings(await save('config.json', encode(settings)));
    assert.deepEqual([loaded.settings.skin, loaded.problems], ['light', []]);
    const { tls, user } = await connectWith((_, text) => encode(text));
    assert.deepEqual(user, { name: 'root', password: 'pässword' });
    assert.equal(tls?.ca?.toString(), authority.certificate);
    assert.equal(tls?.key?.toString(), client.key);
    assert.deepEqual(
      await readTransaction(encode(transaction)),
      await readTransaction(Buffer.from(transaction)),
    );
  });

  test(`a unit and a file of variables with ${form} are read`, async () => {
    for (const [path, text] of Object.entries(systemdFiles)) {
      assert.deepEqual((await discoverWith({ [path]: encode(text) })).found?.endpoints, [endpoint], path);
    }
  });
}

for (const [form, encode] of Object.entries(utf16Forms)) {
  test(`a user's files in ${form} are refused, with the command that converts them`, async () => {
    await assert.rejects(readContexts(await save('contexts.json', encode(contexts))), namesUtf16);
    assert.match(
      (await loadSettings(await save('config.json', encode(settings)))).problems.join(),
      namesUtf16,
    );
    await assert.rejects(readTransaction(encode(transaction)), namesUtf16);
    for (const encoded of Object.keys(namedFiles)) {
      const connecting = connectWith((flag, text) => (flag === encoded ? encode(text) : Buffer.from(text)));
      await assert.rejects(connecting, new RegExp(`--${encoded}.*${namesUtf16.source}`, 'u'));
    }
  });

  test(`a unit or a file of variables in ${form} describes no member, because systemd refuses it`, async () => {
    for (const [path, text] of Object.entries(systemdFiles)) {
      const { found, etcd, attempts } = await discoverWith({ [path]: encode(text) });
      assert.deepEqual([found, etcd], [undefined, undefined], path);
      const problem = attempts
        .flatMap(({ problems }) => problems)
        .find((each) => each.includes(`file ${path} `));
      assert.match(problem ?? '', namesUtf16);
    }
  });
}

test('YAML in UTF-16 without a mark is invalid, as it is for etcd', async () => {
  const { etcd, attempts } = await discoverWith({
    [unit]: '[Service]\nExecStart=/usr/bin/etcd --config-file /srv/etcd.yml\n',
    '/srv/etcd.yml': littleEndian(`listen-client-urls: ${endpoint}\n`),
  });
  assert.equal(etcd, undefined);
  assert.match(
    attempts.flatMap(({ problems }) => problems).join(),
    /etcd\.yml .*line 1: a NUL byte.*UTF-16/u,
  );
});

test('a password in UTF-16 without a mark is refused, not sent with its NUL bytes', async () => {
  const connecting = connectWith((flag, text) =>
    Buffer.from(text, flag === 'password-file' ? 'utf16le' : 'utf8'),
  );
  await assert.rejects(connecting, /NUL bytes, like UTF-16/u);
});

// Sources: systemd's env-file.c, and parseKeyValueFile of Docker's CLI.
test('a byte-order mark hides the first variable from systemd, but not from Docker', async () => {
  const readName = async (service: string) => {
    const variables = `${mark}ETCD_NAME=a\nETCD_LISTEN_CLIENT_URLS=${endpoint}\n`;
    const { etcd } = await discoverWith({ [unit]: `[Service]\n${service}\n`, '/srv/etcd.env': variables });
    assert.equal(etcd?.settings?.get('listen-client-urls'), endpoint);
    return etcd?.settings?.get('name');
  };
  assert.equal(await readName('EnvironmentFile=/srv/etcd.env\nExecStart=/usr/bin/etcd'), undefined);
  assert.equal(
    await readName(
      'ExecStart=/usr/bin/docker run --net=host --env-file /srv/etcd.env quay.io/coreos/etcd:v3.5',
    ),
    'a',
  );
});

test('a value that was saved with a mark is the value; a binary one is lost, and that is said', () => {
  const json = '{"kind":"ConfigMap","data":{"ü":"1"}}';
  for (const encoding of ['utf8', 'utf16le'] as const) {
    assert.equal(withoutByteOrderMark(Buffer.from(mark + json, encoding)).toString(), json);
  }
  const binary = Buffer.from([0xff, 0xfe, 0x00, 0x00, 0x01]);
  assert.equal(withoutByteOrderMark(binary), binary);
  assert.throws(() => withoutByteOrderMark(Buffer.from(`${mark}k8s\0\n\f`, 'utf16le')), /saved as text/u);
});

test('a password in another code page is refused, not misread', async () => {
  const flags = new Map([
    ['user', 'root'],
    ['password-file', await save('latin', Buffer.from('pässword', 'latin1'))],
  ]);
  await assert.rejects(parseConnection({ flags, env: {}, readFile, nowMs: Date.now() }), /save it as UTF-8/u);
});
