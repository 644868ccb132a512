import { test } from 'node:test';
import { runOutages } from '../outages/run-outages.js';

test('answers are linearizable while members are killed, paused, cut off, restarted and replaced', (t) =>
  runOutages({ members: 3, rounds: 1, seed: 1, report: (line) => t.diagnostic(line) }));
