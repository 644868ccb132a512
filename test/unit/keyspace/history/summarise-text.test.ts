import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { cutToDifference, summariseText } from '../../../../source/keyspace/history/summarise-text.js';
import { randomFrom } from '../../../support/etcd/fake-range.js';
import { testSeed } from '../../../support/seeded-random.js';

const registry = 'registry.example.com/team/platform';
const hex = (digit: string): string => digit.repeat(64);
const file = (...lines: readonly string[]): string =>
  ['# settings of the shop', 'server:', '  port: 8080', ...lines, 'log: info', ''].join('\n');

describe('a changed text in words', () => {
  const cases: readonly (readonly [before: string, after: string, words: string])[] = [
    ['on', 'off', 'on→off'],
    ['', 'n2', 'none→n2'],
    ['n2', '', 'n2→none'],
    [`${registry}/web:1.4.2`, `${registry}/web:1.5.0`, '…/web:1.4.2→1.5.0'],
    [`${registry}/web:1.4`, `${registry}/web:1.4-rc1`, '…/web:1.4→1.4-rc1'],
    [
      `${registry}/web@sha256:${hex('a')}`,
      `${registry}/web@sha256:${hex('b')}`,
      `…/web@sha256:${'a'.repeat(31)}…→${'b'.repeat(31)}…`,
    ],
    [
      'old.example.com/team/platform/web:1',
      'new.example.com/team/platform/web:1',
      'old.example.com→new.example.com/…',
    ],
    ['--v=2 --bind-address=0.0.0.0 --secure', '--v=4 --bind-address=0.0.0.0 --secure', '--v=2→4 …'],
    [
      'ip-10-0-12-34.eu-west-1.compute.internal',
      'ip-10-0-13-99.eu-west-1.compute.internal',
      'ip-10-0-12-34→13-99.…',
    ],
    [file('timeout: 30'), file('timeout: 60'), 'timeout: 30→60'],
    [
      file(`dsn: postgres://db/shop?pool=${'1'.repeat(20)}&ssl=on`),
      file(`dsn: postgres://db/shop?pool=${'1'.repeat(20)}&ssl=off`),
      `…p?pool=${'1'.repeat(20)}&ssl=on→off`,
    ],
    [file('a: 1', 'b: 2'), file('a: 2', 'b: 3'), 'a: 1→2 and 1 more line'],
    [file(), file('cache: true'), '+cache: true'],
    [file('cache: true'), file(), '−cache: true'],
    [file('  a: 1'), file('    a: 1'), 'blanks in a: 1'],
    ['a\nb\n', 'a\nb', 'last line end changed'],
  ];
  for (const [before, after, words] of cases) {
    test(words, () => assert.equal(summariseText(before, after), words));
  }

  test('never has two sides that look the same, and stays short', () => {
    const seed = testSeed();
    const random = randomFrom(seed);
    const piece = (): string =>
      ['a', 'b', 'web', '/', ':', ' ', '.', '-', '1', '😀', '"', '='][Math.floor(random() * 12)] ?? '';
    const text = (pieces: number): string =>
      Array.from({ length: Math.floor(random() * pieces) }, piece).join('');
    for (let round = 0; round < 5_000; round += 1) {
      const [head, tail] = [text(80), text(80)];
      const [before, after] = [`${head}${text(8)}${tail}`, `${head}${text(8)}${tail}`];
      if (before.replaceAll(/\s+/g, ' ').trim() === after.replaceAll(/\s+/g, ' ').trim()) {
        continue;
      }
      const about = `seed ${seed}: ${JSON.stringify([before, after])}`;
      const words = summariseText(before, after);
      const [old, now, ...more] = words.split('→');
      assert.ok(old !== now && more.length === 0, `${about} ${words}`);
      assert.ok(words.length <= 110 && words.isWellFormed(), `${about} ${words}`);
      const sides = cutToDifference(before, after, 64);
      assert.ok(sides[0] !== sides[1], `${about} ${JSON.stringify(sides)}`);
      assert.ok(
        sides.every((side) => side.length <= 64 && side.isWellFormed()),
        `${about} ${JSON.stringify(sides)}`,
      );
    }
  });
});
