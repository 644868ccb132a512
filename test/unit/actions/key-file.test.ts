import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'node:test';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { parseKeyFile } from '../../../source/actions/keys/key-file.js';
import { LargeFile, largeFileBytesMin } from '../../../source/actions/keys/large-file.js';
import { JsonReader } from '../../../source/base/text/json-reader.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';

const ofGet = (entry: string) => `{"kvs":[\n{"key":"a","value":"x"},\n${entry}\n],"revision":6}`;
const ofEtcdctl = (entry: string) => `{"kvs":[\n{"key":"YQ==","value":"eA=="},\n${entry}\n],"header":{}}`;

for (const [text, problem] of [
  [ofGet('{"key":"b","value":"HUSH München"}'), /not valid UTF-8/u],
  [ofGet('{"key":"b","Value":"HUSH"}'), /unknown field "Value"/u],
  [ofGet('{"key":"b","value":"HUSH","\\u0076alue":""}'), /duplicate field "value"/u],
  [ofGet('{"key":"b","value":"HUSH","valueBase64":""}'), /both/u],
  [ofGet('{"key":"b","value":null}'), /not a string/u],
  [ofGet('{"key":"b","value":{"a":"HUSH"}}'), /not a string/u],
  [ofGet('{"key":"b","value":"HUSH\\ud800"}'), /surrogate/u],
  [ofGet('{"key":"b","value":HUSH}'), /expected a value/u],
  [ofGet('{"key":"b"}'), /no value/u],
  [ofGet('{"key":"a","value":""}'), /twice/u],
  [ofGet('{"key":"Yg==","mod_revision":2,"value":"eA=="}'), /unknown field "mod_revision"/u],
  [ofEtcdctl('{"key":"Yg==","valueBase64":"eA=="}'), /unknown field "valueBase64"/u],
  [ofEtcdctl('{"key":"Yg==","value":"HUSH!"}'), /not base64/u],
  [ofEtcdctl('{"key":"Yg==","lease":7.5e18}'), /lease/u],
  ['{"header":{},\n\n"Kvs":[]}', /unknown field "Kvs"/u],
  ['{"header":{},\n"kvs":[],\n"kvs":[]}', /duplicate field "kvs"/u],
  ['{"header":{}}\r\n\r\n{"header":{}}', /more text/u],
] as const) {
  test(`line 3 is refused: ${text.split('\n')[2]}`, async () => {
    await assert.rejects(
      () => parseKeyFile(Buffer.from(text, 'latin1')),
      ({ message }: Error) =>
        /^line 3\b/u.test(message) && problem.test(message) && !message.includes('HUSH'),
    );
  });
}

async function readPuts(source: Uint8Array | LargeFile) {
  const file = await parseKeyFile(source);
  return [...file.listPuts(file.keys)].flat().map(({ put }) => put);
}

test('a large file gives its values from the disk, and none that have changed since', async (t) => {
  const path = join(await emptyFolder(t), 'keys.json');
  const kvs = ['a', 'b', 'c'].map((key) => ({
    key,
    value: `${key}"é\\`.padStart(1_001).repeat(largeFileBytesMin / 3_000),
  }));
  const text = JSON.stringify({ revision: 1, kvs });
  await writeFile(path, text);
  const large = await LargeFile.open(path, Infinity);
  assert.ok(large !== undefined);
  const file = await parseKeyFile(large);
  const puts = [...file.listPuts(file.keys)].flat();
  assert.ok(kvs.every(({ value }, index) => value === `${puts[index]?.put.value}`));
  await writeFile(path, text.replace('b\\"', 'x\\"'));
  await assert.rejects(file.verify(undefined), /file was changed/u);
  assert.throws(() => [...file.listPuts(file.keys)], /file was changed/u);
  await writeFile(path, Buffer.from(text, 'latin1'));
  assert.equal(await LargeFile.open(path, Infinity), undefined);
});

test("etcdctl's omitted value is empty, and its lease keeps 64 bits", async () => {
  const puts = await readPuts(Buffer.from(ofEtcdctl('{"key":"Yg==","lease":7587869753541234567}')));
  assert.deepEqual(puts[1], { key: 'b', value: Buffer.alloc(0), lease: 7587869753541234567n });
});

test('a replacement character that the file really has is kept, and UTF-16 is refused by name', async () => {
  const text = `\ufeff${ofGet('{"key":"b","value":"ü\ufffd"}')}`;
  assert.deepEqual((await readPuts(Buffer.from(text)))[1]?.value, Buffer.from('ü\ufffd'));
  for (const bytes of [Buffer.from(text, 'utf16le'), Buffer.from(text, 'utf16le').swap16()]) {
    await assert.rejects(() => parseKeyFile(bytes), /is in UTF-16; convert it.*iconv/u);
  }
  await assert.rejects(() => parseKeyFile(Buffer.from(text.slice(1), 'utf16le')), /NUL bytes, like UTF-16/u);
});

test('the reader accepts a mutated text exactly if JSON.parse does', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const sample = [...'{"first":[1,-2.5e3,true,null,{}],\n"other":"a\\"\\\\\\u00e9"}'];
  const succeeds = (read: () => boolean): boolean => {
    try {
      return read();
    } catch (error) {
      assert.ok(error instanceof ExpectedError || error instanceof SyntaxError);
      return false;
    }
  };
  for (let round = 0; round < 3_000; round += 1) {
    const text = sample
      .toSpliced(random.below(sample.length), random.below(3), random.pick(['', ...sample]))
      .join('');
    const [bytes, size] = [Buffer.from(text), 1 + random.below(60)];
    const readAround = (at: number) => {
      const start = at - (at % size);
      return { start, bytes: bytes.subarray(start, start + size) };
    };
    const reader = new JsonReader({ length: bytes.length, readAround });
    assert.equal(
      succeeds(() => reader.readValue() !== undefined && reader.peek() === ''),
      succeeds(() => JSON.parse(text) !== undefined),
      `TEST_SEED=${seed}: ${text}`,
    );
  }
});
