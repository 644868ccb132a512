import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseCompactTarget } from '../../../../source/actions/plans/compact-target.js';
import { findMinutesOrMonths, parseAge } from '../../../../source/base/text/parse-age.js';
import { parseMoment } from '../../../../source/keyspace/history/parse-moment.js';

const dayMs = 86_400_000;

test('ages have units from seconds to years', () => {
  const ages = {
    '3m': 180_000,
    '1h 30 m ': 5_400_000,
    '1.5D': 1.5 * dayMs,
    '3mo': 93 * dayMs,
    '3MO': 93 * dayMs,
    '1y2w': 379 * dayMs,
  };
  for (const [text, ms] of Object.entries(ages)) {
    assert.equal(parseAge(text), ms, text);
  }
  for (const text of [
    '',
    '3',
    'm',
    '1 2m',
    '3m o',
    '5ms',
    '-1d',
    '3months',
    '1h30M',
    `${'9'.repeat(400)}d`,
  ]) {
    assert.equal(parseAge(text), undefined, text);
  }
});

test('a capital M is refused with its reason, because it may mean months or millions', () => {
  for (const parsed of [parseCompactTarget('keep 1M'), parseMoment('3M', 0), parseMoment('3 M ago', 0)]) {
    assert.match(parsed.kind === 'refused' ? parsed.reason : '', /M is ambiguous/u);
  }
});

test('m is offered as months and as minutes, unless the other units decide', () => {
  const read = (age: string) => {
    const found = findMinutesOrMonths(age);
    return found && [parseAge(found.asMonths), parseAge(found.asMinutes)];
  };
  const [minuteMs, hourMs] = [60_000, 3_600_000];
  assert.deepEqual(read('12m'), [12 * 31 * dayMs, 12 * minuteMs]);
  assert.deepEqual(read('1y 6m'), [(365 + 186) * dayMs, 365 * dayMs + 6 * minuteMs]);
  assert.deepEqual(read('6m2d3h'), [188 * dayMs + 3 * hourMs, 2 * dayMs + 3 * hourMs + 6 * minuteMs]);
  for (const age of ['6mo', '6min', '6MIN', '1h30m', '5m30s', '7d']) {
    assert.ok(parseAge(age) !== undefined && read(age) === undefined, age);
  }
});
