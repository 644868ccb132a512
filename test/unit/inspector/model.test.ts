import { test } from 'node:test';
import { type Fault, playSeed } from '../../support/inspector/model/play.js';
import { bundledServer } from '../../support/inspector/model/servers.js';

/** One round each. `test/stress/endurance/inspector-model.test.ts` plays whole seeds on real etcd. */
const cases: readonly (readonly [seed: number, Fault])[] = [
  [16, 'cut'],
  [21, 'restore'],
  [5, 'twin'],
  [5, 'compacted twin'],
];

for (const [seed, fault] of cases) {
  test(`the screen stays true through a ${fault}, with seed ${seed}`, async (t) => {
    t.diagnostic((await playSeed(bundledServer, seed, [fault])).join(', '));
  });
}
