import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findMinutesOrMonths, parseAge } from '../../../../source/base/text/parse-age.js';
import { planRetention } from '../../../../source/etcd/snapshots/retention.js';

const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];

const every = (intervalMs: number, count: number, fromMs = 0): readonly number[] =>
  Array.from({ length: count }, (_, index) => fromMs + index * intervalMs);

const toBackup = (savedAtMs: number) => ({ clusterId: 1n, revision: 1, keys: 1, savedAtMs, path: '' });
const reader = { isOwn: async () => true, isDamaged: async () => false, countKeys: async () => 1 };

/** Runs a job at each of `runs`, in a directory with the backups of `before`. */
async function runJob(age: string, before: readonly number[], runs: readonly number[]) {
  const keep = { kind: 'age', ageMs: parseAge(age) ?? 0, minutesOrMonths: findMinutesOrMonths(age) } as const;
  let backups = before.map(toBackup);
  const warnings: boolean[] = [];
  for (const saved of runs.map(toBackup)) {
    const { expired, warning } = await planRetention([...backups, saved], saved, keep, reader);
    backups = [...backups, saved].filter((each) => !expired.includes(each));
    warnings.push(warning !== undefined);
  }
  return { left: backups.map(({ savedAtMs }) => savedAtMs), warnings };
}

test('m is offered as months and as minutes, unless the other units decide', () => {
  const read = (age: string) => {
    const found = findMinutesOrMonths(age);
    return found && [parseAge(found.asMonths), parseAge(found.asMinutes), found.minutesMs];
  };
  assert.deepEqual(read('12m'), [12 * 31 * day, 12 * minute, 12 * minute]);
  assert.deepEqual(read('1y 6m'), [(365 + 186) * day, 365 * day + 6 * minute, 6 * minute]);
  assert.deepEqual(read('6m2d3h'), [188 * day + 3 * hour, 2 * day + 3 * hour + 6 * minute, 6 * minute]);
  for (const age of ['6mo', '6min', '6MIN', '1h30m', '5m30s', '7d']) {
    assert.ok(parseAge(age) !== undefined && read(age) === undefined, age);
  }
});

test('a daily job with --keep 6m loses no backup in 200 days, on one master or three, early or late', async () => {
  for (const masters of [[0], [0, 2_000, 5_000]]) {
    const days = every(day, 200).map((timeMs, index) => timeMs + ((index * 37) % 60) * minute);
    const runs = days.flatMap((timeMs) => masters.map((delayMs) => timeMs + delayMs));
    const { left, warnings } = await runJob('6m', [], runs);
    assert.deepEqual(left, runs);
    assert.equal(warnings.lastIndexOf(false), masters.length - 1, 'only the first day has no interval');
  }
});

test('daily backups outlast an operator who tries the command many times', async () => {
  for (const before of [every(day, 2), every(day, 10)]) {
    const { left } = await runJob('6m', before, every(minute, 20, 11 * day));
    assert.deepEqual(left.slice(0, before.length), before);
  }
});

test('an hourly job with --keep 30m keeps its old backups, and the directory stops growing', async () => {
  const { left, warnings } = await runJob('30m', every(hour, 48), every(hour, 200, 48 * hour));
  assert.deepEqual(left, [...every(hour, 25), ...every(hour, 3, 245 * hour)]);
  assert.ok(warnings.every(Boolean));
});

test('a frequent job with --keep 30m gets no warning, also after pauses, or if it is late', async () => {
  for (const intervalMs of [minute, 5 * minute, 15 * minute, 30 * minute + 1_000]) {
    const runs = [0, 3 * day, 3.5 * day, 9 * day].flatMap((fromMs) => every(intervalMs, 12, fromMs));
    const { left, warnings } = await runJob('30m', [], [...runs, ...every(intervalMs, 40, 20 * day)]);
    assert.ok(!warnings.includes(true), String(intervalMs));
    assert.ok(left.every((timeMs) => timeMs >= 20 * day));
  }
});

test('--keep 6min leaves a daily job its newest three', async () => {
  assert.deepEqual(await runJob('6min', every(day, 10), [10 * day]), {
    left: every(day, 3, 8 * day),
    warnings: [false],
  });
});
