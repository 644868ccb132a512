import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSeriesParser } from '../../../../source/etcd/metrics/parse-series.js';
import { runWithTimeout } from '../../../support/timeouts.js';

const parseSeries = createSeriesParser(['wanted', 'wanted_bucket']);
const parse = (page: string) =>
  parseSeries(page)?.map(({ name, labels, value }) => [name, Object.fromEntries(labels), value]);

test('the example of the format itself: labels, escapes, timestamps, special values, comments', () => {
  const page = `# HELP wanted A thing. wanted 3
# TYPE wanted gauge

wanted 1027 1395066363000
wanted{code="400",method="post"}    3
wanted{path="C:\\\\DIR\\\\FILE.TXT",error="Cannot find file:\\n\\"FILE.TXT\\""} 1.458255915e9
wanted_bucket{ le="+Inf" , } +Inf
  wanted {a="b"}	9
wanted -Inf
wanted .5e-3
wanted_not 12`;
  assert.deepEqual(parse(page), [
    ['wanted', {}, 1027],
    ['wanted', { code: '400', method: 'post' }, 3],
    ['wanted', { path: 'C:\\DIR\\FILE.TXT', error: 'Cannot find file:\n"FILE.TXT"' }, 1_458_255_915],
    ['wanted_bucket', { le: '+Inf' }, Number.POSITIVE_INFINITY],
    ['wanted', { a: 'b' }, 9],
    ['wanted', {}, Number.NEGATIVE_INFINITY],
    ['wanted', {}, 0.0005],
  ]);
});

test('a page whose wanted lines are broken is refused, and other lines may be anything', () => {
  assert.deepEqual(parse('other{{{ x\n<html>\nwanted 1'), [['wanted', {}, 1]]);
  for (const line of [
    'wanted',
    'wanted x',
    'wanted{',
    'wanted{a="1" 2',
    'wanted{a=1} 2',
    'wanted{a="1"',
    'wanted 0x10',
  ]) {
    assert.equal(parse(`wanted 1\n${line}\nwanted 2`), undefined, line);
  }
});

test('a page with more series than etcd has is refused', () => {
  assert.equal(parse('wanted 1\n'.repeat(20_001)), undefined);
  assert.equal(parse('wanted 1\n'.repeat(20_000))?.length, 20_000);
});

// A parser that is quadratic in the length of a line needs hours for these lines.
test('hostile lines of four megabytes are refused or skipped, without a hang', () => {
  const length = 4_000_000;
  runWithTimeout(() => {
    for (const piece of ['{a="', '\\', 'a="x",', '}', ' ', '{', '"', 'a', '1', '\\"', '\t}']) {
      const line = piece.repeat(length / piece.length);
      // A letter or a digit continues the name, so the line belongs to another series.
      assert.deepEqual(parse(`wanted${line}`), /^\w/u.test(piece) ? [] : undefined, piece);
      assert.equal(parse(`wanted{a="${line}`), undefined, piece);
      assert.equal(parse(`wanted{${line}`), undefined, piece);
      assert.equal(parse(`wanted ${line}x`), undefined, piece);
      assert.deepEqual(parse(`${line}\nwanted 1`), [['wanted', {}, 1]], piece);
    }
  });
});
