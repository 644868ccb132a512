/** Scans a database file for its index, with a second thread if the file is large. */

import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { SyncDatabase } from '../bbolt/sync-reader.js';
import type { ChangeTable, TableContents } from '../mvcc/change-table.js';
import { readChanges } from '../mvcc/restore.js';
import { FileBackend } from './file-backend.js';

/** The program of the thread. The build sets it. Without a build, the thread loads the module in this folder. */
declare const __ETCDSCOPE_CHANGES_WORKER__: string | undefined;

/** A smaller file is read before a thread has started. */
const sharedBytesMin = 100e6;

/**
 * Reads all changes of a database. A second thread reads half of a large one.
 * @param descriptor of the open file
 * @param onProgress gets the share that was read, from 0 to 1
 * @throws CorruptDatabaseError, DamagedStoreError, MalformedRevisionKeyError
 */
export async function readAllChanges(
  descriptor: number,
  database: SyncDatabase,
  onProgress: (share: number) => void,
): Promise<ChangeTable> {
  if (database.sizeBytes < sharedBytesMin || availableParallelism() === 1) {
    return readChanges(new FileBackend({ database, onProgress }));
  }
  const worker = startWorker(descriptor);
  const second = once(worker, 'message').then(
    ([contents]: TableContents[]) => contents,
    () => undefined,
  );
  try {
    const changes = readChanges(new FileBackend({ database, onProgress, half: 'first' }));
    // A thread that has failed found damage, or had too little memory. This one finds out which.
    const contents = (await second) ?? readChanges(new FileBackend({ database, half: 'second' })).contents;
    changes.absorb(contents);
    return changes;
  } finally {
    // It must not read once the file is closed.
    await worker.terminate();
  }
}

const startWorker = (descriptor: number): Worker =>
  typeof __ETCDSCOPE_CHANGES_WORKER__ === 'string'
    ? new Worker(__ETCDSCOPE_CHANGES_WORKER__, { eval: true, workerData: descriptor })
    : new Worker(new URL('./changes-worker.ts', import.meta.url), { workerData: descriptor });
