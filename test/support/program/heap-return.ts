/** Has two floods that end without a further change. Prints `returned` when the heap has shrunk after each. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import {
  boundHeap,
  relaxHeap,
  restWhenUnused,
  shrinkHeapWhenCalm,
} from '../../../source/base/heap-bounds.js';
import { eventually } from '../eventually.js';

const floodBytes = 60_000_000;
const measureHeap = (): number => getHeapStatistics().total_physical_size;

async function flood(untilBytes: number): Promise<void> {
  const living: object[] = [];
  while (measureHeap() < untilBytes) {
    relaxHeap(true);
    for (let index = 0; index < 10_000; index += 1) {
      living.push({ text: `key ${living.length}` });
    }
    await nextTurn();
  }
  living.length = 0;
}

boundHeap();
shrinkHeapWhenCalm();
setInterval(() => restWhenUnused(true), 1_000).unref();
const calmBytes = measureHeap();
for (let round = 0; round < 2; round += 1) {
  await flood(calmBytes + floodBytes);
  await eventually('the heap has shrunk', () => measureHeap() < calmBytes + floodBytes / 4);
  process.stdout.write('returned\n');
}
