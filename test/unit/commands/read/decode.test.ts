import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { parseArguments } from '../../../../source/commands/parse.js';
import { decodeCommand } from '../../../../source/commands/read/decode.js';
import { type CommandIo, UsageError } from '../../../../source/commands/shared/command.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { encryptValue, testKey, writeConfiguration } from '../../../support/kubernetes/encryption.js';
import { entry, field, int, stored } from '../../../support/kubernetes/wire-writer.js';

interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

async function decode(
  argv: readonly string[],
  stdin: Uint8Array = Buffer.alloc(0),
  isTTY = false,
): Promise<Ran> {
  const [stdout, stderr] = [Object.assign(new PassThrough(), { isTTY }), new PassThrough()];
  const io: CommandIo = {
    stdin: Readable.from([stdin]),
    stdout,
    stderr,
    env: { ETCDSCOPE_ROOT: import.meta.dirname },
    signal: new AbortController().signal,
    now: () => 0,
  };
  const { operands, flags } = parseArguments(argv, decodeCommand.flags);
  const [out, err] = [text(stdout), text(stderr)];
  const code = await decodeCommand.run({ operands, flags, rest: argv, io });
  stdout.end();
  stderr.end();
  return { code, stdout: await out, stderr: await err };
}

const map = stored('v1', 'ConfigMap', field(1, field(1, 'settings')), entry(2, 'mode', 'on'));
const mapYaml = 'apiVersion: v1\ndata:\n  mode: "on"\nkind: ConfigMap\nmetadata:\n  name: settings\n';
const lineFeed = Buffer.from('\n');

async function saved(t: TestContext, values: Readonly<Record<string, Uint8Array>>): Promise<string> {
  const directory = await emptyFolder(t);
  for (const [name, value] of Object.entries(values)) {
    await writeFile(path.join(directory, name), value);
  }
  return directory;
}

describe('decode', () => {
  test('prints YAML of what is piped in, with and without a line feed at its end', async () => {
    for (const input of [map, Buffer.concat([map, lineFeed])]) {
      assert.deepEqual(await decode([], input), { code: 0, stdout: mapYaml, stderr: '' });
      assert.equal((await decode(['-'], input)).stdout, mapYaml);
    }
  });

  test('passes over the key that etcdctl prints before the value', async () => {
    const input = Buffer.concat([Buffer.from('/registry/configmaps/default/settings\n'), map, lineFeed]);
    assert.equal((await decode([], input)).stdout, mapYaml);
  });

  test('prints JSON with integers exact', async () => {
    const { stdout } = await decode(
      ['-o', 'json'],
      stored('v1', 'Pod', field(1, int(7, 9_007_199_254_740_993n))),
    );
    assert.match(stdout, /"generation": 9007199254740993\n/);
    assert.equal((JSON.parse(stdout) as { kind: string }).kind, 'Pod');
  });

  test('prints several files, and continues after one that it cannot read', async (t) => {
    const directory = await saved(t, { a: map, b: Buffer.from([0, 1]), c: Buffer.from('29253440') });
    const names = ['a', 'b', 'missing', 'c'].map((name) => path.join(directory, name));
    const { code, stdout, stderr } = await decode(names);
    assert.equal(code, 1);
    assert.equal(stdout, `${mapYaml}---\n29253440\n`);
    assert.equal(
      stderr,
      `etcdscope: ${names[1]}: its 2 bytes are neither a Kubernetes object nor text\n` +
        `etcdscope: ${names[2]}: the file does not exist\n`,
    );
    assert.match((await decode([directory])).stderr, /it is a directory/);
  });

  test('says who can read an encrypted value', async () => {
    const { code, stdout, stderr } = await decode([], Buffer.from('k8s:enc:aescbc:v1:key1:\x01\x02'));
    assert.deepEqual([code, stdout], [1, '']);
    assert.match(stderr, /encrypted at rest with aescbc, key key1; give --encryption-provider-config/);
  });

  test('masks Secrets on a terminal unless asked not to, and pipes them unmasked', async () => {
    const secret = stored('v1', 'Secret', entry(2, 'password', 'hunter2'));
    const masked = await decode([], secret, true);
    assert.match(masked.stdout, /password: \(masked, 7 bytes\)/);
    assert.match(masked.stderr, /--show-secrets/);
    for (const open of [await decode(['--show-secrets'], secret, true), await decode([], secret)]) {
      assert.deepEqual([open.code, open.stderr], [0, '']);
      assert.match(open.stdout, /password: aHVudGVyMg==/);
    }
  });

  test('shows what there is of a damaged object, says what is wrong, and fails', async () => {
    const damaged = stored(
      'v1',
      'Pod',
      field(1, field(1, 'web')),
      field(2, field(2, Buffer.from([0x0a, 0x50]))),
    );
    const { code, stdout, stderr } = await decode([], damaged);
    assert.equal(code, 1);
    assert.match(
      stdout,
      /^# The stored bytes are damaged: spec\.containers\.0: field 1 at byte \d+.*\napiVersion: v1\n/,
    );
    assert.match(stdout, /name: web/);
    assert.match(stderr, /The stored bytes are damaged/);
  });

  test('labels a kind that it does not know', async () => {
    const { code, stdout } = await decode([], stored('route.openshift.io/v1', 'Route', field(2, 'x')));
    assert.equal(code, 0);
    assert.match(stdout, /^# route\.openshift\.io\/v1 Route is not a kind of Kubernetes/);
    assert.match(stdout, /^'?unknown field #2'?: x$/m);
  });

  test('says what is wrong with bytes that only begin like an object, and with an empty input', async () => {
    const garbage = await decode([], Buffer.from('k8s\0garbage'));
    assert.equal(garbage.code, 1);
    assert.match(garbage.stderr, /it begins as a Kubernetes object, but wire type 7/);
    assert.match((await decode([])).stderr, /it is empty/);
  });

  test('restores a value that went through a terminal, and says so', async () => {
    const lines = stored('v1', 'ConfigMap', entry(2, 'a', 'one\ntwo\n'));
    const printed = Buffer.concat([Buffer.from('/registry/configmaps/a/b\n'), lines, lineFeed]);
    const typed = Buffer.from(printed.toString('latin1').replaceAll('\n', '\r\n'), 'latin1');
    const { code, stdout, stderr } = await decode([], typed);
    assert.deepEqual([code, stdout], [0, (await decode([], printed)).stdout]);
    assert.match(stderr, /line feeds had become CR LF/);
  });

  test('fails for damaged values, and for text that is no object', async () => {
    const flipped = Buffer.from(map);
    flipped[3] = 1;
    for (const [input, cause] of [
      [map.subarray(0, 30), /too long for its message/],
      [flipped, /it begins with 6b 38 73 01/],
      [Buffer.from('{"apiVersion":"v1","kind":'), /JSON that does not parse/],
      [Buffer.from('{"apiVersion":"v1","kind":"Secret","data":{"a":"?"}}'), /data\.a is illegal base64 data/],
      [Buffer.from('hello\n'), /text, not a Kubernetes object/],
      [gzipSync(map).subarray(0, 20), /it is damaged gzip/],
    ] as const) {
      const { code, stderr } = await decode([], input);
      assert.equal(code, 1, stderr);
      assert.match(stderr, cause);
    }
    assert.equal((await decode([], Buffer.from('29253440\n'))).code, 0);
  });

  test('prints the formats of other programs, also with the line feed of etcdctl, and names them', async () => {
    for (const [value, format, printed] of [
      [gzipSync('{"a":1}'), 'gzip', 'a: 1\n'],
      [gzipSync('hello'), 'gzip', 'hello\n'],
      [Buffer.from('81a16101', 'hex'), 'msgpack', 'a: 1\n'],
      [Buffer.from('000000000000002a', 'hex'), 'big-endian int64', '42\n'],
      [Buffer.from('München', 'latin1'), 'Latin-1', 'München\n'],
      [Buffer.from('b: 1\r\na: 2'), 'YAML', 'b: 1\na: 2\n'],
    ] as const) {
      for (const input of [value, Buffer.concat([value, Buffer.from('\n')])]) {
        const stderr = `etcdscope: standard input: recognized as ${format}\n`;
        assert.deepEqual({ ...(await decode([], input)) }, { code: 0, stdout: printed, stderr });
      }
    }
  });

  test('leaves out who wrote which field unless asked', async () => {
    const managed = stored('v1', 'ConfigMap', field(1, field(17, field(1, 'kubectl'))));
    assert.doesNotMatch((await decode([], managed)).stdout, /managedFields/);
    assert.match((await decode(['--show-managed-fields'], managed)).stdout, /manager: kubectl/);
  });

  test('does not wait for input from a terminal', async () => {
    const stdin = Object.assign(Readable.from([]), { isTTY: true });
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    const io: CommandIo = {
      stdin,
      stdout,
      stderr,
      env: {},
      signal: new AbortController().signal,
      now: () => 0,
    };
    await assert.rejects(decodeCommand.run({ operands: [], flags: new Map(), rest: [], io }), UsageError);
  });

  test('escapes control characters', async () => {
    const { stdout } = await decode([], stored('v1', 'ConfigMap', entry(2, 'a\x1b[2J', '\u202eb\x07')));
    assert.doesNotMatch(stdout, /[\x00-\x09\x0b-\x1f\x7f\u202e]/);
    assert.doesNotMatch((await decode([], Buffer.from('text \u202e\n'))).stdout, /\u202e/);
  });
});

describe('decode with an EncryptionConfiguration', () => {
  const keys = (['aescbc', 'aesgcm', 'secretbox'] as const).map((cipher) => testKey(cipher));
  const etcdKey = '/registry/configmaps/shop/settings';
  const configure = async (t: TestContext) =>
    writeConfiguration(path.join(await saved(t, {}), 'keys.json'), { 'configmaps,secrets': keys });

  test('finds the ends of ciphertexts, whatever bytes they have', async (t) => {
    const flag = await configure(t);
    const large = stored('v1', 'ConfigMap', field(1, field(1, 'large')), entry(2, 'a', 'b'.repeat(100_000)));
    const values = [...keys, ...keys].map((key) => encryptValue(key, etcdKey, large));
    for (const before of [`${etcdKey}\n`, '']) {
      const input = Buffer.concat(values.flatMap((value) => [Buffer.from(before), value, lineFeed]));
      const { code, stdout, stderr } = await decode([flag, `--etcd-key=${etcdKey}`], input);
      assert.equal(code, 0, stderr);
      assert.equal(stdout.match(/name: large/gu)?.length, values.length);
    }
  });

  test('keeps a line feed that is the last byte of the ciphertext', async (t) => {
    let value: Buffer = Buffer.alloc(0);
    while (value.at(-1) !== 0x0a) {
      value = encryptValue(testKey('aescbc'), etcdKey, map);
    }
    assert.equal((await decode([await configure(t)], value)).stdout, mapYaml);
  });

  test('asks for the key that GCM authenticates', async (t) => {
    const { code, stderr } = await decode(
      [await configure(t)],
      encryptValue(testKey('aesgcm'), etcdKey, map),
    );
    assert.equal(code, 1);
    assert.match(stderr, /aesgcm, key key1; .*give --etcd-key KEY/u);
  });

  test('masks an encrypted Secret in a pipe, too', async (t) => {
    const flag = await configure(t);
    const secret = stored('v1', 'Secret', field(1, field(1, 'db')), entry(2, 'password', 'hunter22'));
    const value = encryptValue(testKey('secretbox'), '/registry/secrets/shop/db', secret);
    assert.match((await decode([flag], value)).stdout, /password: \(masked, 8 bytes\)/u);
    assert.match((await decode([flag, '--show-secrets'], value)).stdout, /password: aHVudGVyMjI=/u);
  });
});
