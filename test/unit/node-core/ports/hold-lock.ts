import { realLocker } from '../../../../node-core/ports/real-lock.js';

/** A separate process that locks the given directory, prints the result, and keeps running. */
const directory = process.argv[2] ?? '';
try {
  await realLocker.acquire(directory);
  process.stdout.write('held\n');
} catch (error) {
  process.stdout.write(`${error instanceof Error ? error.message : error}\n`);
}
process.stdin.resume();
