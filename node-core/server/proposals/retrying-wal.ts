/** Lets a member outlast a full disk. */

import type { Entry, HardState } from '../../../proto/generated/raftpb.js';
import type { Snapshot } from '../../../proto/generated/walpb.js';
import type { Wal } from '../../formats/wal/types.js';
import type { Clock } from '../../ports/clock.js';
import { pause } from '../../ports/pause.js';
import { errorCode } from '../../shared/disk-error.js';
import { errorMessage } from '../../shared/error-message.js';
import type { Logger } from '../logger.js';

const retryEveryMs = 500;

/**
 * A log that waits while its disk is full. It retries a write until the disk accepts it, and nothing that
 * depends on the write happens before. Serializable reads continue meanwhile; other requests wait. All other
 * failures are passed on.
 */
export class RetryingWal implements Wal {
  readonly #wal: Wal;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #isFull = false;
  #hasGivenUp = false;

  constructor(wal: Wal, clock: Clock, logger: Logger) {
    this.#wal = wal;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** True while a write waits for space. New proposals would have to wait behind it. */
  get isFull(): boolean {
    return this.#isFull;
  }

  async save(hardState: HardState | undefined, entries: readonly Entry[], mustSync: boolean): Promise<void> {
    for (;;) {
      try {
        await this.#wal.save(hardState, entries, mustSync);
        this.#reportSpace();
        return;
      } catch (error) {
        if (!isSpaceMissing(error) || this.#hasGivenUp) {
          throw error;
        }
        this.#reportFull(error);
        await pause(this.#clock, retryEveryMs);
      }
    }
  }

  saveSnapshot(snapshot: Snapshot): Promise<void> {
    return this.#wal.saveSnapshot(snapshot);
  }

  releaseBefore(index: number): Promise<void> {
    return this.#wal.releaseBefore(index);
  }

  /** Stops waiting, because the member ends. A write that still finds no space fails at its next try. */
  giveUp(): void {
    this.#hasGivenUp = true;
  }

  close(): Promise<void> {
    return this.#wal.close();
  }

  #reportFull(error: unknown): void {
    if (!this.#isFull) {
      this.#isFull = true;
      this.#logger(
        'error',
        'the disk of the write-ahead log is full: free space on it, writes are refused until then',
        { error: errorMessage(error) },
      );
    }
  }

  #reportSpace(): void {
    if (this.#isFull) {
      this.#isFull = false;
      this.#logger('info', 'the disk of the write-ahead log has space again');
    }
  }
}

/**
 * Returns whether the disk is full and the log intact. Only a WalWriteError leaves the log intact; a failed
 * sync breaks it.
 */
function isSpaceMissing(error: unknown): boolean {
  const code = errorCode(error);
  const isWhole = error instanceof Error && error.name === 'WalWriteError';
  return isWhole && (code === 'ENOSPC' || code === 'EDQUOT');
}
