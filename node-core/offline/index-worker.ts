/** The program of the second thread of `readIndex`. It gets the descriptor of the file. */

import { parentPort, workerData } from 'node:worker_threads';
import type { TableContents } from '../mvcc/change-table.js';
import { readChanges } from '../mvcc/restore.js';
import { openDatabase } from './database-file.js';
import { FileBackend } from './file-backend.js';

const database = openDatabase(workerData);
const changes = readChanges(new FileBackend({ database, half: 'second' }), { isShared: true });
parentPort?.postMessage(changes.contents);
parentPort?.once('message', (firstHalf: TableContents) => {
  changes.absorb(firstHalf);
  const upper = changes.pack('upper');
  parentPort?.postMessage(
    upper,
    upper.chunks.flatMap(({ keys, rows }) => [keys, rows.buffer]),
  );
});
