import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Program, runSeeds } from '../simulation/run-seeds.js';
import type { Summary } from '../simulation/worker.js';

/** Runs seeds of a program. @returns the counts of each run */
async function runAll(program: Program, seeds: number, seconds: number): Promise<readonly Summary[]> {
  const summaries: Summary[] = [];
  const campaign = { firstSeed: 1, seeds, seconds, jobs: 1, program };
  for await (const { seed, summary, violation } of runSeeds(campaign)) {
    const option = program === 'server' ? '--server ' : '';
    assert.ok(
      summary !== undefined,
      `npm run simulate -- ${option}--seeds 1 --seed ${seed} repeats: ${violation?.rule}: ${violation?.report}`,
    );
    summaries.push(summary);
  }
  return summaries;
}

function requireEvents(summaries: readonly Summary[], least: number): void {
  for (const count of Object.keys(summaries[0] ?? {})) {
    const total = summaries.reduce((sum, summary) => sum + (summary[count] ?? 0), 0);
    assert.ok(total >= least, `only ${total} ${count}`);
  }
}

test('the protocol keeps its rules under crashes, lost writes, partitions and changes of members', async () => {
  requireEvents(await runAll('raft', 15, 60), 5);
});

test('whole servers keep their rules under the same faults, and the same seed gives the same run', async () => {
  const summaries = await runAll('server', 10, 30);
  requireEvents(summaries, 1);
  assert.deepEqual(await runAll('server', 1, 30), summaries.slice(0, 1));
});
