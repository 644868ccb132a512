import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../host/random.js';
import { findContradiction, type Operation } from './registers.js';

/** Tries every order of the requests. */
function isPossible(operations: readonly Operation[], value = 0): boolean {
  const open = operations.filter(({ kind, end }) => kind === 'write' || end !== undefined);
  if (open.every(({ end }) => end === undefined)) {
    return true;
  }
  const mustBeNext = Math.min(...open.map(({ end }) => end ?? Number.POSITIVE_INFINITY));
  return open
    .filter(({ start }) => start < mustBeNext)
    .some((next) => {
      const rest = open.filter((other) => other !== next);
      return next.kind === 'write'
        ? isPossible(rest, next.value)
        : next.value === value && isPossible(rest, value);
    });
}

/** Draws a short history of three clients with one register. Reads return any value that is ever written. */
function drawHistory(random: Random): Operation[] {
  const history: Operation[] = [];
  const running = new Map<number, Operation>();
  for (let time = 0, written = 0; time < 14; time += 1) {
    const client = random.drawBelow(3);
    const operation = running.get(client);
    if (operation === undefined) {
      const kind = random.chance(0.4) ? 'write' : 'read';
      written += kind === 'write' ? 1 : 0;
      const value = kind === 'write' ? written : random.drawBelow(written + 1);
      const started: Operation = { kind, register: 1, value, start: time, end: undefined };
      history.push(started);
      running.set(client, started);
    } else {
      operation.end = random.chance(0.9) ? time : undefined;
      running.delete(client);
    }
  }
  return history;
}

test('the check of a history agrees with a trial of every order', () => {
  const random = new Random(1);
  const counts = { possible: 0, impossible: 0 };
  for (let round = 0; round < 5_000; round += 1) {
    const history = drawHistory(random);
    const expected = isPossible(history);
    counts[expected ? 'possible' : 'impossible'] += 1;
    assert.equal(findContradiction(history) === undefined, expected, JSON.stringify(history));
  }
  assert.ok(Math.min(counts.possible, counts.impossible) > 500, JSON.stringify(counts));
});
