import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { createLessor } from '../../../../node-core/storage/lease/lessor.js';
import { openMvccStore } from '../../../../node-core/storage/mvcc/store.js';
import { textOf } from '../../../support/node-core/byte-strings.js';
import { testClock } from '../../../support/node-core/clocks.js';
import { applyToStore, nextOperation, type Subject } from '../../../support/node-core/random-operations.js';
import { openIn, temporaryDirectory } from '../../../support/node-core/temporary-backend.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';
import { runUntilKilled } from './kill.js';

const childProgram = fileURLToPath(new URL('./store-child.ts', import.meta.url));
const longestRunMs = 400;

for (const round of [1, 2, 3]) {
  test(`killed in the middle of writes, the store is what it was at some entry (round ${round})`, async (t) => {
    const seed = testSeed() + round;
    t.diagnostic(`TEST_SEED=${seed - round}`);
    const directory = temporaryDirectory(t);
    const reported = await runUntilKilled(childProgram, [directory, String(seed)], longestRunMs);
    const survivor = await openSubject(t, directory);
    const { index } = survivor.store.applied;
    t.diagnostic(`killed after entry ${index}`);
    assert.ok(index >= reported, `${reported} was reported durable, and ${index} is there`);
    assert.deepEqual(survivor.store.durable, survivor.store.applied);
    const witness = await openSubject(t, temporaryDirectory(t));
    const random = seededRandom(seed);
    await replay(witness, random, 1, index);
    await assertEqual(survivor, witness);
    const sameRandom = random.copy();
    await replay(witness, random, index + 1, index + 100);
    await replay(survivor, sameRandom, index + 1, index + 100);
    await assertEqual(survivor, witness);
  });
}

async function openSubject(t: TestContext, directory: string): Promise<Subject> {
  const backend = await openIn(directory);
  const lessor = createLessor(backend);
  const store = openMvccStore(backend, lessor, testClock, {
    compaction: { batchRevisions: 1000, pauseMs: 0 },
  });
  t.after(async () => {
    await store.close();
    await backend.close();
  });
  return { store, lessor };
}

async function replay(subject: Subject, random: SeededRandom, from: number, to: number): Promise<void> {
  for (let index = from; index <= to; index += 1) {
    await applyToStore(subject, nextOperation(random, subject), index);
  }
}

/**
 * Compares the stores at the retained revisions; the hash covers keys, values, revisions, versions and
 * leases. The compacted revision is left out, because a store that was not reopened returns the hash from
 * before the compaction.
 */
async function assertEqual(actual: Subject, expected: Subject): Promise<void> {
  assert.deepEqual(pointOf(actual), pointOf(expected));
  const { revision, compactRevision } = expected.store;
  const step = Math.max(1, Math.floor((revision - compactRevision) / 50));
  for (let at = revision; at >= Math.max(1, compactRevision + 1); at -= step) {
    assert.deepEqual(await actual.store.hashKv(at), await expected.store.hashKv(at));
  }
  assert.deepEqual(await actual.store.hashKv(0), await expected.store.hashKv(0));
  assert.deepEqual(leasesOf(actual), leasesOf(expected));
}

function pointOf({ store }: Subject) {
  const { applied, revision, compactRevision } = store;
  return { applied, revision, compactRevision };
}

function leasesOf({ lessor }: Subject) {
  return lessor.list().map((id) => ({ id, keys: lessor.keysOf(id).map(textOf) }));
}
