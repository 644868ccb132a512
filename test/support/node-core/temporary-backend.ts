import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Clock } from '../../../node-core/ports/clock.js';
import { openBackend } from '../../../node-core/storage/backend/open.js';
import type { Backend } from '../../../node-core/storage/backend/types.js';
import { removeAtEnd } from '../empty-folder.js';
import { testClock } from './clocks.js';

export function temporaryDirectory(t: Pick<TestContext, 'after'>): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdscope-backend-'));
  removeAtEnd(t, directory);
  return directory;
}

/** Opens a backend that commits after 20 ms. */
export function openIn(directory: string, clock: Clock = testClock): Promise<Backend> {
  return openBackend({
    directory,
    clock,
    commitIntervalMs: 20,
    commitBytes: 1024 * 1024,
    onWriteError: (error) => {
      throw error;
    },
  });
}

/** Opens an empty backend. The end of the test closes and removes it. */
export async function temporaryBackend(t: TestContext, clock: Clock = testClock): Promise<Backend> {
  const backend = await openIn(temporaryDirectory(t), clock);
  t.after(() => backend.close());
  return backend;
}
