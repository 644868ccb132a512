import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';

/** Removes a folder after all other `after` hooks of the test, which stop the servers that still write to it. */
export function removeAtEnd(t: Pick<TestContext, 'after'>, folder: string): void {
  // Hooks run in the order of their registration, so a hook that another one registers runs last.
  t.after(() => t.after(() => rm(folder, { recursive: true, force: true, maxRetries: 3 })));
}

/** Creates an empty folder that is removed when the test has ended. */
export async function emptyFolder(t: Pick<TestContext, 'after'>): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), 'etcdscope-test-'));
  removeAtEnd(t, folder);
  return folder;
}
