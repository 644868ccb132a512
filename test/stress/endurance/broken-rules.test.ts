import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokenRules } from '../simulation/broken-rules.js';
import { findViolation } from '../simulation/run-seeds.js';

for (const broken of brokenRules.filter(({ isRare }) => isRare !== true)) {
  test(`the simulation notices without the rule "${broken.rule}"`, async () => {
    const noticed = await findViolation(broken, 50);
    assert.ok(noticed !== undefined, `the check of ${broken.caughtBy} noticed nothing in 50 runs`);
  });
}
