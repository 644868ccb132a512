import { existsSync } from 'node:fs';

const memoryDirectory = '/dev/shm';

/**
 * Keeps the servers' data in memory. Their responses do not depend on the disk, and waiting for it would take
 * most of the time.
 */
export function keepDataInMemory(): void {
  if (existsSync(memoryDirectory)) {
    process.env['TMPDIR'] = memoryDirectory;
  }
}
