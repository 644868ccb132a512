import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deferExports } from '../../../source/startup/defer-exports.js';

test('a module is evaluated once, at the first read of a name, and a variable that it exports stays live', () => {
  let evaluations = 0;
  let level = 'off';
  const deferred = deferExports(() => {
    evaluations += 1;
    return {
      limit: 3,
      get level() {
        return level;
      },
    };
  });
  assert.equal(evaluations, 0);
  assert.equal(Reflect.get(deferred, 'limit'), 3);
  level = 'debug';
  assert.equal(Reflect.get(deferred, 'level'), 'debug');
  assert.equal(evaluations, 1);
});

test('the error of a module reaches each reader', () => {
  const deferred = deferExports(() => {
    throw new Error('its file is missing');
  });
  assert.throws(() => Reflect.get(deferred, 'limit'), /its file is missing/u);
  assert.throws(() => Reflect.get(deferred, 'limit'), /its file is missing/u);
});
