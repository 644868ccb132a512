import assert from 'node:assert/strict';
import test from 'node:test';
import { UsageError } from '../../../../source/commands/shared/command.js';
import { fromKeyRange, parseKeyOperand, prefixRange } from '../../../../source/commands/shared/key-range.js';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

test('the end of a prefix is its last byte below 0xff, raised by one', () => {
  const ends = ['2f61', '2fff', '00'].map((text) => hex(prefixRange(Buffer.from(text, 'hex')).rangeEnd));
  assert.deepEqual(ends, ['2f62', '30', '01']);
});

test('an empty prefix and one of only ff bytes reach to the end of all keys', () => {
  assert.deepEqual(prefixRange(new Uint8Array()), { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
  assert.equal(hex(prefixRange(Buffer.from('ffff', 'hex')).rangeEnd), '00');
});

test('from a key to the end; an empty key means the first', () => {
  assert.equal(hex(fromKeyRange(Buffer.from('k')).rangeEnd), '00');
  assert.equal(hex(fromKeyRange(new Uint8Array()).key), '00');
});

test('hexadecimal operands name any byte and refuse what is not hexadecimal', () => {
  assert.equal(hex(parseKeyOperand('2f00FF', true)), '2f00ff');
  assert.equal(hex(parseKeyOperand('2f', false)), '3266');
  assert.throws(() => parseKeyOperand('2f0', true), UsageError);
  assert.throws(() => parseKeyOperand('zz', true), UsageError);
});
