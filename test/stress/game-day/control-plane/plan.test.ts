import assert from 'node:assert/strict';
import { test } from 'node:test';
import { controlPlaneFaults } from './faults/fault-list.js';
import { choosePlan } from './plan.js';

const choosePlans = (count: number) => Array.from({ length: count }, (_, index) => choosePlan(index + 1));

test('three seeds in a row play every fault of the control plane', () => {
  assert.deepEqual(new Set(choosePlans(3).flatMap(({ faults }) => faults)), new Set(controlPlaneFaults));
});

test('36 seeds play each fault with each of three ciphers on each of four versions', () => {
  for (const fault of controlPlaneFaults) {
    const plans = choosePlans(36).filter(({ faults }) => faults.includes(fault));
    assert.equal(new Set(plans.map(({ cipher, version }) => `${cipher} ${version}`)).size, 12, fault.name);
  }
});
