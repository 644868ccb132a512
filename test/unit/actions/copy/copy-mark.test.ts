import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatMark, parseMark } from '../../../../source/actions/copy/copy-mark.js';

test('a mark keeps keys of any bytes', () => {
  const mark = { clusterId: 0xfedcba9876543210n, prefix: '/a\0\xff/', revision: 7, next: '\xfe\0', begun: 3 };
  assert.deepEqual(parseMark(formatMark(mark, '1')), mark);
  assert.deepEqual(parseMark(formatMark({ ...mark, next: undefined }, '1')), { ...mark, next: undefined });
});

test('a key of the same name that is no mark is not taken for one', () => {
  for (const text of [
    '',
    'null',
    '[]',
    '{}',
    '"x"',
    '{"cluster":"zz","prefixHex":"","revision":1,"begun":0}',
  ]) {
    assert.equal(parseMark(Buffer.from(text)), undefined, text);
  }
});
