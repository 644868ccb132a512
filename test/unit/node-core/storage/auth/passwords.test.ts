import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { realEntropy } from '../../../../../node-core/ports/real-entropy.js';
import { decodePasswordHash } from '../../../../../node-core/storage/auth/password-hash.js';
import { Passwords } from '../../../../../node-core/storage/auth/passwords.js';

test('passwords are hashed in the order of the requests, and the event loop continues meanwhile', async () => {
  const passwords = new Passwords(10, realEntropy);
  const done: number[] = [];
  const works = [1, 2, 3].map((number) => passwords.hash('p').then(() => done.push(number)));
  let turns = 0;
  while (done.length < works.length) {
    await nextTurn();
    turns += 1;
  }
  assert.deepEqual(done, [1, 2, 3]);
  // If bcrypt ran on this thread, it would allow at most ten turns, one in each tenth of a second.
  assert.ok(turns > 100, `${turns} turns`);
});

test('more than can wait are refused at once', async () => {
  const passwords = new Passwords(4, realEntropy);
  const works = await Promise.allSettled(Array.from({ length: 300 }, () => passwords.hash('p')));
  const refused = works.filter(({ status }) => status === 'rejected');
  assert.equal(refused.length, 300 - 256);
  assert.ok(refused.every((work) => work.status === 'rejected' && work.reason.failure === 'too-many-logins'));
});

test('a failed job does not stop the others', async () => {
  const passwords = new Passwords(4, realEntropy);
  const tooLong = passwords.hash('x'.repeat(73));
  const hashed = passwords.hash('p');
  await assert.rejects(tooLong, { failure: 'password-too-long' });
  assert.equal(await passwords.matches('p', decodePasswordHash(await hashed)), true);
});
