import type { Clock, Timer } from '../../../../node-core/ports/clock.js';
import type { Disk, DiskFile } from '../../../../node-core/ports/disk.js';
import type { Agenda } from './agenda.js';
import type { HostClock } from './host-clock.js';
import type { Random } from './random.js';

/** How the hardware of a host behaves at the moment. */
export interface Hardware {
  readonly clock: HostClock;
  /** Longest time that a sync takes. */
  readonly maxSyncMs: number;
}

/** Longest time by which the clock of a process is ahead, because it works. */
export const longestWorkMs = 20;

/**
 * A process on a simulated host, with the ports of node-core. After its end, none of its timers fires, and no
 * operation of its disk finishes. While it is paused, all of that waits.
 */
export class Process {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly entropy: Random;
  readonly #agenda: Agenda;
  readonly #hardware: Hardware;
  #state: 'running' | 'paused' | 'ended' = 'running';
  #waiting: (() => void)[] = [];
  readonly #effort: Random;
  #shownMs = 0;

  constructor(agenda: Agenda, hardware: Hardware, disk: Disk, entropy: Random) {
    this.#agenda = agenda;
    this.#hardware = hardware;
    this.entropy = entropy;
    this.#effort = entropy.fork();
    this.disk = this.#slowDisk(disk);
    this.clock = {
      monotonicMs: () => this.#workOn(),
      wallMs: () => hardware.clock.wallMs,
      startTimer: (delayMs, action) => this.#startTimer(delayMs, action),
    };
  }

  get hasEnded(): boolean {
    return this.#state === 'ended';
  }

  /**
   * Returns the time, which continues while the process works. Long work is cut into slices by it, and other work then
   * runs in between.
   */
  #workOn(): number {
    const { nowMs } = this.#hardware.clock;
    this.#shownMs = Math.max(this.#shownMs, nowMs);
    if (this.#shownMs < nowMs + longestWorkMs && this.#effort.chance(0.1)) {
      this.#shownMs += this.#effort.between(1, 4);
    }
    return this.#shownMs;
  }

  /** Runs an action of the process: now, when it continues, or never. */
  run(action: () => void): void {
    if (this.#state === 'running') {
      action();
    } else if (this.#state === 'paused') {
      this.#waiting.push(action);
    }
  }

  /** Runs an action after the events of this moment. */
  runNext(action: () => void): void {
    this.#agenda.after(0, () => this.run(action));
  }

  end(): void {
    this.#state = 'ended';
    this.#waiting = [];
  }

  pause(durationMs: number): void {
    if (this.#state === 'running') {
      this.#state = 'paused';
      this.#agenda.after(durationMs, () => this.#goOn());
    }
  }

  #goOn(): void {
    if (this.#state === 'paused') {
      this.#state = 'running';
      const waiting = this.#waiting;
      this.#waiting = [];
      for (const action of waiting) {
        this.run(action);
      }
    }
  }

  #startTimer(delayMs: number, action: () => void): Timer {
    let isCancelled = false;
    const { clock } = this.#hardware;
    clock.runAt(clock.nowMs + delayMs, () => this.run(() => isCancelled || action()));
    return {
      cancel: () => {
        isCancelled = true;
      },
    };
  }

  /** Files are written to the cache of the host at once. Only syncs take time. */
  #slowDisk(disk: Disk): Disk {
    const now = <T>(operation: () => Promise<T>) => this.#finish(operation());
    const later = <T>(operation: () => Promise<T>) => this.#finish(this.#delaySync().then(operation));
    const slowFile = (file: DiskFile): DiskFile => ({
      size: () => now(() => file.size()),
      read: (offset, length) => now(() => file.read(offset, length)),
      write: (offset, bytes) => now(() => file.write(offset, bytes)),
      allocate: (length) => now(() => file.allocate(length)),
      truncate: (length) => now(() => file.truncate(length)),
      close: () => now(() => file.close()),
      sync: () => later(() => file.sync()),
      writeSynced: async (offset, bytes) => {
        await now(() => file.write(offset, bytes));
        await later(() => file.sync());
      },
    });
    return {
      makeDirectory: (path) => now(() => disk.makeDirectory(path)),
      list: (path) => now(() => disk.list(path)),
      open: async (path, mode) => slowFile(await now(() => disk.open(path, mode))),
      readAll: (path) => now(() => disk.readAll(path)),
      rename: (from, to) => now(() => disk.rename(from, to)),
      remove: (path) => now(() => disk.remove(path)),
      removeDirectory: (path) => now(() => disk.removeDirectory(path)),
      syncDirectory: (path) => later(() => disk.syncDirectory(path)),
    };
  }

  #delaySync(): Promise<void> {
    return new Promise((resolve) => {
      const delayMs = this.entropy.drawBelow(this.#hardware.maxSyncMs) + 0.1;
      this.#agenda.after(delayMs, () => this.run(resolve));
    });
  }

  /** Settles like `operation`, but only while the process runs. */
  #finish<T>(operation: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      operation.then(
        (value) => this.run(() => resolve(value)),
        (error: unknown) => this.run(() => reject(error)),
      );
    });
  }
}
