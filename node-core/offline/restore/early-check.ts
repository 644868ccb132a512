/**
 * Checks the changes of a large snapshot on a second thread, while a restore examines the host and copies the file. The
 * restore uses the result only if its copy has the same SHA-256. Otherwise it checks the copy, and so finds out what is wrong.
 */

import { statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { hasHash } from '../../formats/checksum/snapshot-hash.js';

/** The program of the thread. The build sets it. Without a build, the thread loads the module in this folder. */
declare const __ETCDSCOPE_CHECK_WORKER__: string | undefined;

/** A smaller file is checked before a thread has started. */
const threadBytesMin = 16e6;

/** V8's default reserves so much address space that a process under `ulimit -v` would crash. */
const resourceLimits = { codeRangeSizeMb: 16 };

export interface SoundSnapshot {
  /** The hash at the end of the file, as it was before the check. */
  readonly sha256: Uint8Array;
  readonly keys: number;
}

/**
 * @param path any name of a backup. Only a large local snapshot that is neither compressed nor encrypted gets a result.
 * @param signal ends the thread
 * @returns undefined unless the whole check has passed. It never rejects.
 */
export function checkEarly(path: string, signal: AbortSignal): Promise<SoundSnapshot | undefined> {
  return runThread(path, signal).catch(() => undefined);
}

async function runThread(path: string, signal: AbortSignal): Promise<SoundSnapshot | undefined> {
  const { size } = statSync(path);
  if (size < threadBytesMin || !hasHash(size) || availableParallelism() === 1) {
    return undefined;
  }
  signal.throwIfAborted();
  const options = { workerData: path, resourceLimits };
  const worker =
    typeof __ETCDSCOPE_CHECK_WORKER__ === 'string'
      ? new Worker(__ETCDSCOPE_CHECK_WORKER__, { ...options, eval: true })
      : new Worker(new URL('./check-worker.ts', import.meta.url), options);
  signal.addEventListener('abort', () => void worker.terminate());
  return new Promise((resolve, reject) => {
    worker.once('message', resolve).once('error', reject).once('exit', reject);
  });
}
