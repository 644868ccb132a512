/**
 * Creates objects like a flood of changes, of which the last 150,000 stay in use. Prints the largest sizes of
 * V8's spaces for new and for old objects, in bytes, as one line of JSON.
 *
 *   heap-flood bounded|free
 */
import { getHeapSpaceStatistics } from 'node:v8';
import { boundHeap } from '../../../source/base/heap-bounds.js';

const livingMax = 150_000;
const objectsMax = 3_000_000;
/**
 * Number of objects in one turn of the event loop. A collection is reported a few turns later. If those turns held further
 * collections, the young generation would double a varying number of times before the bound is set.
 */
const turnObjects = 1_000;

const living = new Array<object>(livingMax);
let made = 0;
const largest = { young: 0, old: 0 };

function spaceBytes(name: string): number {
  return getHeapSpaceStatistics().find(({ space_name }) => space_name === name)?.space_size ?? 0;
}

function flood(): void {
  for (let index = 0; index < turnObjects; index += 1) {
    made += 1;
    living[made % livingMax] = { made, around: [made - 1, made + 1], text: `key ${made}` };
  }
  largest.young = Math.max(largest.young, spaceBytes('new_space'));
  largest.old = Math.max(largest.old, spaceBytes('old_space'));
  if (made < objectsMax) {
    setImmediate(flood);
  } else {
    process.stdout.write(`${JSON.stringify(largest)}\n`);
  }
}

if (process.argv[2] === 'bounded') {
  boundHeap();
}
flood();
