import assert from 'node:assert/strict';
import { test } from 'node:test';
import { indent } from '../../../../source/commands/shared/output/indent.js';

const text = 'Drops the history before revision 260: every key keeps its value.';

test('a text is wrapped between its words on a terminal alone', () => {
  assert.equal(indent(text, 4, undefined), `    ${text}`);
  const lines = indent(text, 4, 44).split('\n');
  assert.deepEqual(lines, ['    Drops the history before revision 260:', '    every key keeps its value.']);
});

test('a very narrow terminal gets lines that can still be read', () => {
  assert.ok(indent(text, 4, 5).split('\n').length < 4);
});
