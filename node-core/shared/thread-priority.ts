import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { basename } from 'node:path';

export function lowerPriority(pid: number): void {
  try {
    setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // The process has ended, or has a lower priority already.
  }
}

/** Lets the screen and an etcd on the same host go first. Only Linux has priorities for single threads. */
export function lowerThreadPriority(): void {
  try {
    const thread = Number(basename(readlinkSync('/proc/thread-self')));
    setPriority(thread, constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // The thread then runs at normal priority.
  }
}

/**
 * Lets the main thread go before V8's four worker threads. While they mark the heap, they would take both cores of a
 * small master, and a key press would wait for 100 ms. Node names these threads from version 24 on.
 */
export function lowerV8WorkerPriority(): void {
  try {
    for (const thread of readdirSync('/proc/self/task')) {
      if (readFileSync(`/proc/self/task/${thread}/comm`, 'utf8').includes('V8Worker')) {
        setPriority(Number(thread), constants.priority.PRIORITY_BELOW_NORMAL);
      }
    }
  } catch {
    // The threads then run at normal priority.
  }
}
