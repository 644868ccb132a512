import { spawn } from 'node:child_process';
import type { EventEmitter } from 'node:events';
import { readerArgument, type ToThread } from '../../../node-core/offline/history/thread/messages.js';
import { lowerPriority } from '../../../node-core/shared/thread-priority.js';
import { findOwnProgram } from '../own-program.js';

/** The part of a `Worker` that a history uses. It emits `message`, `error` and `exit`. */
export interface HistoryWorker extends EventEmitter {
  postMessage(message: ToThread): void;
  ref(): void;
  unref(): void;
  terminate(): unknown;
}

/**
 * Runs the program of the history's thread in a child process, which ends when this process does. After a thread has
 * ended, the C library keeps 20 to 50 MB of its memory. A process also has a low priority for V8's compilers.
 */
export function startHistoryProcess(): HistoryWorker {
  const child = spawn(process.execPath, [...findOwnProgram(), readerArgument], {
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    serialization: 'advanced',
  });
  if (child.pid !== undefined) {
    lowerPriority(child.pid);
  }
  child.unref();
  return Object.assign(child, {
    // A process that did not start, or has ended, reports that by its events.
    postMessage: (message: ToThread) => void (child.connected && child.send(message)),
    ref: () => child.channel?.ref(),
    unref: () => child.channel?.unref(),
    terminate: () => child.pid !== undefined && child.kill('SIGKILL'),
  });
}
