/*
 * Writes until the disk refuses, and then runs on for a while. Usage: `full-disk-child.ts DIRECTORY`. It
 * prints, as JSON, the errors and the content of the disk at that time.
 */
import { readdirSync } from 'node:fs';
import { openBackend } from '../../../../../node-core/storage/backend/open.js';
import { testClock } from '../../../../support/node-core/clocks.js';
import { actualKeys, writeEntry } from '../../../../support/node-core/numbered-entries.js';

const [directory = ''] = process.argv.slice(2);

const automatic: string[] = [];
const backend = await openBackend({
  directory,
  clock: testClock,
  commitIntervalMs: 5,
  commitBytes: 1024 * 1024,
  onWriteError: (error) => automatic.push(error.name),
});
let index = 0;
let refusal: unknown;
while (refusal === undefined) {
  index += 1;
  writeEntry(backend, index);
  await backend.commit().catch((error: unknown) => {
    refusal = error;
  });
}
const keysAfterRefusal = actualKeys(backend).size;
const defragmentation = await backend.defragment().catch((error: unknown) => error);
while (automatic.length === 0) {
  await new Promise((resolve) => setTimeout(resolve, 5));
}
const leftovers = readdirSync(directory).filter((name) => /defrag\.\d+$/.test(name));
const { durable } = backend;
const closing = await backend.close().catch((error: unknown) => error);
const names = [refusal, defragmentation, closing].map((error) =>
  error instanceof Error ? error.name : 'none',
);
process.stdout.write(JSON.stringify({ names, durable: durable.index, index, keysAfterRefusal, leftovers }));
