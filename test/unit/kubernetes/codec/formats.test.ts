import assert from 'node:assert/strict';
import { createCipheriv, generateKeyPairSync } from 'node:crypto';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { findRefusal } from '../../../../source/actions/edit/refusal.js';
import { diffLines, diffValues } from '../../../../source/keyspace/history/value-diff.js';
import { detectNature, isLarge, listFormats } from '../../../../source/keyspace/values/document.js';
import { previewText } from '../../../../source/keyspace/watch/preview.js';
import { recognizeValue } from '../../../../source/kubernetes/codec/formats/recognize.js';
import { isYamlText } from '../../../../source/kubernetes/codec/formats/yaml.js';
import { isSecretValue } from '../../../../source/kubernetes/codec/secret-value.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { scaleRounds } from '../../../support/rounds.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

/** The bytes follow the specifications of protobuf and MessagePack, and iconv. */
const samples: readonly (readonly [bytes: Buffer, format: string, text: string])[] = [
  [gzipSync('{"a":1}'), 'gzip', '{"a":1}'],
  [gzipSync(hex('81 a1 61 01')), 'gzip → msgpack', '{"a":1}'],
  [Buffer.from('\ufeff{"a":1}'), 'UTF-8 with BOM', '{"a":1}'],
  [utf16('\ufeff配置'), 'UTF-16LE', '配置'],
  [utf16('port=80'), 'UTF-16LE', 'port=80'],
  [utf16('Grüße aus Köln').swap16(), 'UTF-16BE', 'Grüße aus Köln'],
  [latin1('München'), 'Latin-1', 'München'],
  [latin1('Größe'), 'Latin-1', 'Größe'],
  [latin1('{"name":"Jürgen"}'), 'Latin-1', '{"name":"Jürgen"}'],
  [latin1('configuração à mão'), 'Latin-1', 'configuração à mão'],
  [latin1('Preis: 5 \x80'), 'Windows-1252', 'Preis: 5 €'],
  [hex('d6d0 cec4'), 'GBK', '中文'],
  [latin1('{"name":"\xd5\xc5\xc8\xfd","port":80}'), 'GBK', '{"name":"张三","port":80}'],
  [
    latin1('sex=\xc4\xd0 and a longer line of text in ASCII'),
    'GBK',
    'sex=男 and a longer line of text in ASCII',
  ],
  [hex('0000 0000 0000 002a'), 'big-endian int64', '42'],
  [hex('2a00 0000 0000 0000'), 'little-endian int64', '42'],
  [hex('ffff ffff ffff fffe'), 'big-endian int64', '-2'],
  [hex('08 9601'), 'protobuf', '{"field #1":150}'],
  [hex('12 07 74657374696e67'), 'protobuf', '{"field #2":"testing"}'],
  [hex('0a 03 776562 1a 03 08 9601'), 'protobuf', '{"field #1":"web","field #3":{"field #1":150}}'],
  [hex('82 a7 636f6d70616374 c3 a6 736368656d61 00'), 'msgpack', '{"compact":true,"schema":0}'],
  [
    hex('97 ff d1 fc18 cf ffffffffffffffff cb 3ff8000000000000 c0 c4 02 0001 d6 ff 00000001'),
    'msgpack',
    '[-1,-1000,18446744073709551615,1.5,null,"base64:AAE=","1970-01-01T00:00:01Z"]',
  ],
];

test('each format is named and decoded', () => {
  for (const [bytes, format, text] of samples) {
    assert.deepEqual(recognizeValue(bytes), { format, text });
  }
});

test('UTF-8, also if it is cut, and the values of Kubernetes are left alone', () => {
  const cut = Buffer.from('Grüße aus München, Köln und Düsseldorf ü').subarray(0, -1);
  for (const bytes of [
    Buffer.from('München'),
    Buffer.from('12345678'),
    cut,
    latin1('k8s:enc:aescbc:v1:key:f\xfcr'),
  ]) {
    assert.equal(recognizeValue(bytes), undefined);
  }
});

test('YAML is told from other text, and is shown as it was written', () => {
  for (const text of ['a: 1\nb: 2', '# c\r\nloop_wait: 10\r\npg:\r\n  - x\r\n', '---\na: 1', '- a\n- b']) {
    assert.deepEqual(listFormats(detectNature('k', Buffer.from(text))), ['yaml', 'text', 'hex', 'base64']);
  }
  for (const text of [
    'Error: timeout',
    'a=1\nb=2',
    'Dear all: hello\nbye',
    'http://a\nhttp://b',
    '[a]\nb: 1\nc: 2',
  ]) {
    assert.equal(isYamlText(text), false, text);
  }
});

test('bombs are named, not unpacked, and leave the main thread', () => {
  const bomb = gzipSync(Buffer.alloc(17_000_000, 'a'));
  assert.deepEqual(recognizeValue(bomb), { format: 'gzip, more than 16 MB unpacked', text: undefined });
  assert.equal(isLarge(bomb), true);
  assert.equal(recognizeValue(bomb.subarray(0, 99))?.format, 'gzip, damaged');
  assert.equal(recognizeValue(Buffer.alloc(900_000, hex('dd ffffffff'))), undefined);
});

test('ciphertext is rarely mistaken for a format', (t) => {
  const seed = testSeed();
  const cipher = createCipheriv('aes-128-ctr', Buffer.alloc(16, String(seed)), Buffer.alloc(16));
  const rounds = Number(process.env['ETCDSCOPE_SEEDS'] ?? 5_000);
  for (const length of [4, 8, 12, 16, 32, 64, 256]) {
    const values = Array.from({ length: rounds }, () => recognizeValue(cipher.update(Buffer.alloc(length))));
    const share = values.filter((each) => each !== undefined).length / rounds;
    t.diagnostic(`${length} bytes: ${(100 * share).toFixed(4)} %`);
    assert.ok(share < (length < 16 ? 0.02 : 0.002), `${length} bytes: ${share}, TEST_SEED=${seed}`);
  }
});

test('damaged values never throw, structures stay JSON, and no preview has a control character', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  for (let round = 0; round < scaleRounds(10_000); round += 1) {
    const [sample] = random.pick(samples);
    const bytes = Buffer.concat(random.chance(20) ? [sample, random.pick(samples)[0]] : [sample]);
    bytes[random.below(bytes.length)] = random.below(256);
    const value = random.chance(20) ? bytes.subarray(0, random.below(bytes.length)) : bytes;
    const hint = `${value.toString('hex')}, TEST_SEED=${seed}`;
    assert.doesNotThrow(() => {
      const { format = '', text = '0' } = recognizeValue(value) ?? {};
      JSON.parse(/msgpack|protobuf/u.test(format) ? text : '0');
      diffLines(diffValues(sample, value));
    }, hint);
    assert.doesNotMatch(previewText('k', value, value.length), /\p{C}/u, hint);
  }
});

test('a diff compares the contents, and names a change of the format', () => {
  const compare = (before: Buffer, after: Buffer) => diffLines(diffValues(before, after));
  assert.deepEqual(compare(gzipSync('{"a":1}'), gzipSync('{"a":2}')), ['Stored as gzip.', '~ a: 1 → 2']);
  assert.equal(
    compare(latin1('München'), Buffer.from('München'))[0],
    'Stored as Latin-1, now UTF-8, with the same content.',
  );
});

test('a value that would have to be encoded again is not edited', () => {
  for (const [value, format] of samples.filter(([, name]) => name !== 'UTF-8 with BOM')) {
    assert.ok(
      renderPlain(findRefusal('edit', { key: Buffer.from('k'), value }, false)?.reason ?? '').includes(
        format,
      ),
      format,
    );
  }
});

test('a private key is secret in every wrapping, and a public key is not', () => {
  const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const wrap = (pem: string): readonly Buffer[] => [
    ...[pem, JSON.stringify({ ssl: { key: pem } }), `key: |\n  ${pem.replaceAll('\n', '\r\n  ')}`].flatMap(
      (text) => [Buffer.from(text), gzipSync(text), utf16(text), gzipSync(utf16(`\ufeff${text}`))],
    ),
    ...['', 'a', 'ab'].map((lead) => Buffer.from(`client-key-data: ${btoa(lead + pem)}`)),
    Buffer.concat([hex('81 a1 6b da'), hex(pem.length.toString(16).padStart(4, '0')), Buffer.from(pem)]),
  ];
  for (const type of ['pkcs8', 'sec1'] as const) {
    for (const value of wrap(pair.privateKey.export({ type, format: 'pem' }).toString())) {
      assert.equal(isSecretValue('k', value), true);
      assert.match(previewText('k', value, value.length), /masked$/u);
    }
  }
  for (const value of wrap(pair.publicKey.export({ type: 'spki', format: 'pem' }).toString())) {
    assert.equal(isSecretValue('k', value), false);
  }
  assert.equal(
    isSecretValue('k', Buffer.from('It begins with -----BEGIN PRIVATE KEY----- and so on.')),
    false,
  );
  assert.equal(isSecretValue('k', gzipSync('{"data":{"a":"YQ=="},"kind":"Secret"}')), true);
});
