/** The program of the second thread of `readIndex`. */

import { parentPort, workerData } from 'node:worker_threads';
import { countStripes } from '../../formats/bbolt/file-order.js';
import type { TableContents } from '../../storage/mvcc/change-table.js';
import { readChanges } from '../../storage/mvcc/restore.js';
import { openDatabase } from './database-file.js';
import { FileBackend } from './file-backend.js';

export interface IndexWork {
  /** The file descriptor of the open database file. */
  readonly descriptor: number;
  /** The memory for `countStripes`. */
  readonly counter: SharedArrayBuffer;
}

const { descriptor, counter }: IndexWork = workerData;
const backend = new FileBackend({ database: openDatabase(descriptor), takeStripe: countStripes(counter) });
const changes = readChanges(backend, { isShared: true });
parentPort?.postMessage(changes.contents);
parentPort?.once('message', (others: TableContents) => {
  changes.absorb(others);
  const upper = changes.pack('upper');
  parentPort?.postMessage(
    upper,
    upper.chunks.flatMap(({ keys, rows }) => [keys, rows.buffer]),
  );
});
