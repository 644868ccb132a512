import assert from 'node:assert/strict';
import { isUtf8 } from 'node:buffer';
import { test } from 'node:test';
import { JsonBytes } from '../../../../source/base/text/json-bytes.js';
import { safeJson } from '../../../../source/base/text/json-escape.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const readText = (json: JsonBytes): string => Buffer.from(json.bytes).toString();

test("base64 equals Node's for each length, also while the buffer grows", () => {
  const random = seededRandom(testSeed());
  const json = new JsonBytes();
  let expected = '';
  for (let length = 0; length < 600; length += 1) {
    const bytes = Buffer.from(Array.from({ length }, () => random.below(256)));
    json.writeBase64(bytes);
    json.writeInteger(',', length);
    expected += `${bytes.toString('base64')},${length}`;
  }
  assert.equal(readText(json), expected);
});

test('writeString matches JSON.stringify for every byte pair at every offset in a 32-bit word', () => {
  const json = new JsonBytes();
  const whole = new DataView(new ArrayBuffer(16));
  const bytes = Buffer.from(whole.buffer, 3, 11);
  for (let pair = 0; pair < 4 * 65_536; pair += 1) {
    bytes.fill('a').writeUInt16LE(pair & 0xffff, pair >> 16);
    json.clear();
    const expected = isUtf8(bytes) ? safeJson(JSON.stringify(bytes.toString())) : '';
    assert.equal(json.writeString(bytes, whole), expected !== '');
    assert.equal(readText(json), expected);
  }
});
