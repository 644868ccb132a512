import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { fromBytes } from '../../../../source/base/bytes/byte-string.js';
import { KeyPattern } from '../../../../source/base/bytes/key-pattern.js';

const keyOf = (text: string) => fromBytes(Buffer.from(text));
const fits = (pattern: string, key: string, ignoresCase = false) =>
  new KeyPattern(pattern, ignoresCase).test(keyOf(key));

describe('a pattern of keys', () => {
  test('knows flags, boundaries, and classes of Unicode and POSIX', () => {
    assert.ok(fits('(?i)WEB-\\d+$', '/registry/pods/web-12'));
    assert.ok(fits('\\bweb\\b', '/pods/web/1') && !fits('\\bweb\\b', '/pods/webhook/1'));
    assert.ok(fits('^/\\p{L}+$', '/größe') && !fits('^/\\p{L}+$', '/größe1'));
    assert.ok(fits('^/[[:alpha:]]+$', '/web') && !fits('[[:alpha:]]', '/12:'));
    assert.ok(fits('gr.ße', 'größe'), 'a dot is a character, not a byte');
    assert.ok(fits('GRÖSSE|größe', 'größe') && fits('größe', 'GRÖßE', true));
  });

  test('matches bytes where it names some', () => {
    assert.ok(new KeyPattern('\\xff\\x00$').test('a\xff\0'));
    assert.ok(new KeyPattern('^\\xc3\\xb6').test(keyOf('ö')));
    assert.ok(!new KeyPattern('\\xe9', true).test('\xc9'), 'bytes have no case');
    assert.ok(new KeyPattern('^..$').test('\xff\xfe'), 'a key that is no text is a character a byte');
  });

  test('matches across line ends, and anywhere unless it is anchored', () => {
    assert.ok(fits('a.b', 'xa\nby'));
    assert.ok(!fits('^b', 'a\nb') && !fits('a$', 'a\nb'));
  });

  test('refuses invalid patterns, backreferences and patterns that are too large, with a reason', () => {
    for (const pattern of ['(', ')', '[a', '*a', 'a**', '\\', '(?=a)', '(?<!a)', '(a)\\1', '[b-a]']) {
      assert.throws(() => new KeyPattern(pattern), { name: 'PatternError', message: /^(?!error)./ }, pattern);
    }
    assert.throws(() => new KeyPattern('(a{100}b){9}'), { name: 'PatternError', message: /too large/ });
    assert.throws(() => new KeyPattern('[ö]\\xff'), { name: 'PatternError', message: /only ASCII/ });
  });

  test('counts a slow test by its time, a quick one by the length of the key', () => {
    let nowMs = 0;
    const quick = new KeyPattern('web', false, () => nowMs);
    quick.test('/pods/web');
    assert.equal(quick.work, 9);
    const slow = new KeyPattern('web', false, () => (nowMs += 3));
    slow.test('/pods/web');
    assert.equal(slow.work, 300_000);
  });
});
