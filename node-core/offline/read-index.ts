/** Makes the index of a database file, with a second thread if the file is large. */

import { on } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { SyncDatabase } from '../bbolt/sync-reader.js';
import type { PackedIndex, TableContents } from '../mvcc/change-table.js';
import { readChanges } from '../mvcc/restore.js';
import { FileBackend } from './file-backend.js';

/** The program of the thread. The build sets it. Without a build, the thread loads the module in this folder. */
declare const __ETCDSCOPE_INDEX_WORKER__: string | undefined;

/** A smaller file is read before a thread has started. */
const sharedBytesMin = 100e6;

/**
 * Reads and sorts all changes of a database. With a large one, each of two threads reads half of the pages into memory
 * that both can see, and then sorts half of the keys.
 * @param descriptor of the open file
 * @param onProgress gets the share that was read, from 0 to 1
 * @throws CorruptDatabaseError, DamagedStoreError, MalformedRevisionKeyError
 */
export async function readIndex(
  descriptor: number,
  database: SyncDatabase,
  onProgress: (share: number) => void,
): Promise<PackedIndex> {
  if (database.sizeBytes < sharedBytesMin || availableParallelism() === 1) {
    return readChanges(new FileBackend({ database, onProgress })).pack();
  }
  const worker = startWorker(descriptor);
  const messages = on(worker, 'message', { close: ['exit'] });
  // A thread that has failed found damage, or had too little memory. This one then does its work, and finds out which.
  const receive = <Message>(): Promise<Message | undefined> =>
    messages.next().then(
      ({ value }) => value?.[0],
      () => undefined,
    );
  try {
    const changes = readChanges(new FileBackend({ database, onProgress, half: 'first' }), { isShared: true });
    worker.postMessage(changes.contents);
    changes.absorb(
      (await receive<TableContents>()) ?? readChanges(new FileBackend({ database, half: 'second' })).contents,
    );
    const lower = changes.pack('lower');
    const upper = (await receive<PackedIndex>()) ?? changes.pack('upper');
    return { ...lower, chunks: [...lower.chunks, ...upper.chunks] };
  } finally {
    // It must not read once the file is closed.
    await worker.terminate();
  }
}

const startWorker = (descriptor: number): Worker =>
  typeof __ETCDSCOPE_INDEX_WORKER__ === 'string'
    ? new Worker(__ETCDSCOPE_INDEX_WORKER__, { eval: true, workerData: descriptor })
    : new Worker(new URL('./index-worker.ts', import.meta.url), { workerData: descriptor });
