import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createJsonMatcher } from '../../../../source/keyspace/search/json-matcher.js';

const finds = (wanted: string, value: string): boolean =>
  createJsonMatcher(Buffer.from(wanted))(Buffer.from(value));

test('every part of one layout of JSON is found in every other layout', () => {
  const tree = { id: '2', 'a, b': ['x: y', 'say "hi", \\', 1.5], ü: { on: true, none: null } };
  const layouts = [JSON.stringify(tree), JSON.stringify(tree, null, 2), JSON.stringify(tree, null, '\t')];
  for (const shown of layouts) {
    for (let from = 0; from < shown.length; from += 1) {
      // A part that begins with an escaped character cannot be read as JSON.
      for (let to = from + 1; to <= shown.length && shown[from - 1] !== '\\'; to += 1) {
        const part = shown.slice(from, to);
        assert.ok(!/[:,]/u.test(part) || layouts.every((stored) => finds(part, stored)), part);
      }
    }
  }
});

test('white space counts inside of strings, between words, and in values that are no JSON', () => {
  assert.equal(finds('a, b', '{"text":"a,b"}'), false);
  assert.equal(finds('"a,b"', '{"text":"a, b"}'), false);
  assert.equal(finds('[1 2]', '[12]'), false);
  assert.equal(finds('port: 1', 'port:1'), false);
  assert.equal(finds('"id": "2"', '{"id":"21"}'), false);
});
