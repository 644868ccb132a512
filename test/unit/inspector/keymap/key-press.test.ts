import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Binding } from '../../../../source/inspector/keymap/binding.js';
import { findBinding, pastedPress, pressesOf } from '../../../../source/inspector/keymap/key-press.js';
import { hintsOf, keyLabels } from '../../../../source/inspector/keymap/labels.js';
import { keyMatcher } from '../../../../source/keyspace/search/matcher.js';

const names = (chunk: string): readonly string[] => pressesOf(chunk).map(({ name }) => name);

describe('presses', () => {
  test('takes a chunk apart: a slow line delivers several keys at once', () => {
    assert.deepEqual(names('jjj'), ['j', 'j', 'j']);
    assert.deepEqual(names('j\r'), ['j', 'return']);
    assert.deepEqual(names('a b\t\x7f'), ['a', 'space', 'b', 'tab', 'backspace']);
  });

  test('keeps a character together that is made of several', () => {
    assert.deepEqual(names('e\u0301漢'), ['e\u0301', '漢']);
  });

  test('drops control characters that no key sends', () => {
    assert.deepEqual(names('a\x00\x9b\x1cb'), ['a', 'b']);
  });

  test('drops what a paste brings that would not be seen, turn a line round, or tower over it', () => {
    assert.deepEqual(names(`a\u202eb\u2066\u200b\ufeffc${'\u0301'.repeat(50)}d`), ['a', 'b', 'd']);
  });

  test('keeps an emoji with a joiner, so that a search finds its key', () => {
    const emoji = '🧑\u200d💻';
    const { text, unescaped = '' } = pastedPress(emoji);
    assert.deepEqual([text, unescaped], ['🧑\\u{200d}💻', emoji]);
    const matches = keyMatcher('filter', unescaped);
    assert.notEqual(matches(Buffer.from(`/team/${emoji}`).toString('latin1')), undefined);
    assert.equal(matches('/team/a'), undefined);
  });

  test('lets a paste only type', () => {
    const press = pastedPress('rm -rf\r\n\tq\x1b\x03');
    assert.equal(press.text, 'rm -rf q');
    assert.equal(pastedPress('x'.repeat(1_000_000)).text.length, 4_096);
    assert.ok(!['return', 'tab', 'escape'].includes(press.name));
  });
});

const bindings: readonly Binding<{ readonly isReady: boolean }, string>[] = [
  { keys: ['down', 'j'], action: 'list.down', description: 'next', hint: 'next', run: () => ['down'] },
  {
    keys: ['return'],
    action: 'list.open',
    description: 'open',
    hint: 'open',
    disabled: ({ isReady }) => (isReady ? undefined : 'Nothing is here yet.'),
    run: () => ['open'],
  },
  { keys: ['G'], action: 'list.last', description: 'last', run: () => ['last'] },
];

describe('bindings', () => {
  test('are found by any of their keys, and letters by their case', () => {
    assert.equal(findBinding(bindings, { name: 'j', text: 'j' })?.action, 'list.down');
    assert.equal(findBinding(bindings, { name: 'down', text: '' })?.action, 'list.down');
    assert.equal(findBinding(bindings, { name: 'g', text: 'g' }), undefined);
  });

  test('hint at what works now, by their first key', () => {
    assert.deepEqual(hintsOf(bindings, { isReady: true }), [
      { key: '↓', text: 'next' },
      { key: '⏎', text: 'open' },
    ]);
    assert.deepEqual(hintsOf(bindings, { isReady: false }), [{ key: '↓', text: 'next' }]);
  });

  test('are labelled as keyboards are', () => {
    assert.equal(keyLabels({ keys: ['pageup', 'ctrl+b', 'space'] }), 'PgUp ctrl+b space');
  });
});
