import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ProposalOutcome } from '../../../../../node-core/raft/types.js';
import { WaitingProposals } from '../../../../../node-core/server/cluster/waiting-proposals.js';
import { SimulatedClock } from '../../../../support/ports/simulated-clock.js';

test('proposals wait for a leader, keep their order, and are given up with their clients', () => {
  const clock = new SimulatedClock();
  const waiting = new WaitingProposals(clock, 1_000);
  const entered: string[] = [];
  let outcome: ProposalOutcome = 'no-leader';
  const propose = (name: string) =>
    waiting.propose(() => {
      if (outcome === 'accepted') {
        entered.push(name);
      }
      return outcome;
    });
  assert.equal(propose('forgotten'), 'accepted');
  clock.advance(600);
  assert.equal(propose('first'), 'accepted');
  outcome = 'transferring';
  waiting.release();
  clock.advance(600);
  outcome = 'accepted';
  assert.equal(propose('second'), 'accepted');
  assert.deepEqual(entered, [], 'nothing overtakes what waits');
  waiting.release();
  assert.deepEqual(entered, ['first', 'second']);
  outcome = 'too-much-uncommitted';
  assert.equal(propose('third'), 'too-much-uncommitted');
});
