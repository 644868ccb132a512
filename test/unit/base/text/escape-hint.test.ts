import assert from 'node:assert/strict';
import { test } from 'node:test';
import { suggestHex } from '../../../../source/base/text/escape-hint.js';
import { keyText } from '../../../../source/base/text/safe-text.js';

test('a key that is typed as it is listed gets its bytes as a hint', () => {
  const texts = ['/a ', 'é\u202e\u{10ffff}', '\\x00\n\r\t', '\\u{41}'].map((text) => Buffer.from(text));
  const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
  for (const key of [...texts, everyByte]) {
    assert.equal(suggestHex(Buffer.from(keyText(key))).split('--hex ')[1], key.toString('hex'));
  }
});

test('a key without escapes gets no hint', () => {
  for (const text of ['/é', '\\q', '\\u{110000}']) {
    assert.equal(suggestHex(Buffer.from(text)), '');
  }
});
