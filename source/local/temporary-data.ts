import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';

const prefix = 'etcdscope-local-';

/** Creates a directory for the data of a temporary local cluster. @throws WriteError */
export async function makeTemporaryData(): Promise<string> {
  // The servers only remove such data, and start faster without this module.
  return (await import('../etcd/files/temporary-directory.js')).makeTemporaryDirectory(prefix);
}

/**
 * Deletes the directory that `makeTemporaryData` created and that has this path. Does nothing to any other.
 */
export async function removeTemporaryData(directory: string): Promise<void> {
  const [name = ''] = path.relative(tmpdir(), path.resolve(directory)).split(path.sep);
  if (name.startsWith(prefix)) {
    await rm(path.join(tmpdir(), name), { recursive: true, force: true, maxRetries: 3 });
  }
}
