import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Key } from 'ink';
import { parseInput, parsePaste } from '../../../../source/inspector/app/input/input.js';
import { separateEscape } from '../../../../source/inspector/app/input/keyboard.js';
import { initialApp } from '../../../../source/inspector/app/reduce.js';

const noKey: Key = {
  upArrow: false,
  downArrow: false,
  leftArrow: false,
  rightArrow: false,
  pageDown: false,
  pageUp: false,
  home: false,
  end: false,
  return: false,
  escape: false,
  ctrl: false,
  shift: false,
  tab: false,
  backspace: false,
  delete: false,
  meta: false,
  super: false,
  hyper: false,
  capsLock: false,
  numLock: false,
};

const names = (input: string, key: Partial<Key> = {}): readonly string[] =>
  parseInput(input, { ...noKey, ...key }).presses.map(({ name }) => name);

describe('input', () => {
  test('names keys as bindings do', () => {
    assert.deepEqual(names('', { upArrow: true }), ['up']);
    assert.deepEqual(names('', { tab: true, shift: true }), ['shift+tab']);
    assert.deepEqual(names('c', { ctrl: true }), ['ctrl+c']);
    assert.deepEqual(names('x', { meta: true }), ['alt+x']);
    assert.deepEqual(names('T', { shift: true }), ['T']);
    assert.deepEqual(names('\r', { return: true }), ['return']);
  });

  test('takes apart what a slow line delivers at once', () => {
    assert.deepEqual(names('jjj'), ['j', 'j', 'j']);
    assert.deepEqual(names('q\x13\x15a\r\x03'), ['q', 'ctrl+s', 'ctrl+u', 'a', 'return', 'ctrl+c']);
    assert.equal(parseInput('jjj', noKey).isPaste, false);
  });

  test('keeps ctrl+c that arrives together with escape', () => {
    const { presses } = parseInput('c', { ...noKey, ctrl: true, meta: true });
    const separated = presses.flatMap((press) => separateEscape(initialApp, press));
    assert.deepEqual(
      separated.map(({ name }) => name),
      ['escape', 'ctrl+c'],
    );
  });

  test('takes more than anyone types at once for a paste', () => {
    assert.equal(parseInput('kubectl get pods -A; etcdctl del --prefix /', noKey).isPaste, true);
    assert.equal(parsePaste('q').isPaste, true);
  });

  test('takes a key that is held down for what it is, however late it comes', () => {
    assert.equal(parseInput('j'.repeat(40), noKey).isPaste, false);
    assert.equal(names('j'.repeat(40)).length, 40);
  });

  test('is nothing when nothing was pressed', () => {
    assert.deepEqual(names(''), []);
    assert.deepEqual(names('', { ctrl: true }), []);
  });
});
