/*
 * Applies random operations until it is killed, with a defragmentation now and then. Usage: `store-child.ts
 * DIRECTORY SEED`. It prints each Raft index that its backend reports as on disk, one a line.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { openBackend } from '../../../../node-core/storage/backend/open.js';
import { createLessor } from '../../../../node-core/storage/lease/lessor.js';
import { openMvccStore } from '../../../../node-core/storage/mvcc/store.js';
import { testClock } from '../../../support/node-core/clocks.js';
import { applyToStore, nextOperation } from '../../../support/node-core/random-operations.js';
import { seededRandom } from '../../../support/seeded-random.js';

const entriesBetweenDefragmentations = 300;

const [directory = '', seed = ''] = process.argv.slice(2);

const backend = await openBackend({
  directory,
  clock: testClock,
  commitIntervalMs: 1,
  commitBytes: 16 * 1024,
  onWriteError: (error) => {
    throw error;
  },
});
const lessor = createLessor(backend);
const pace = { compaction: { batchRevisions: 20, pauseMs: 1 } };
const store = openMvccStore(backend, lessor, testClock, pace);
const random = seededRandom(Number(seed));
let reported = 0;

for (let index = 1; ; index += 1) {
  applyToStore({ store, lessor }, nextOperation(random, { store, lessor }), index);
  if (index % entriesBetweenDefragmentations === 0) {
    void backend.defragment();
  }
  if (index % 10 === 0) {
    await nextTurn();
  }
  if (store.durable.index > reported) {
    reported = store.durable.index;
    process.stdout.write(`${reported}\n`);
  }
}
