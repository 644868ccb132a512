import type { ObjectChange } from '../objects/object-source.js';
import { PendingObject } from '../objects/pending-object.js';

/** More changes than this in one period are a flood. */
const floodChanges = 2_000;
const periodMs = 1_000;
/** While the flood lasts, a batch ends after this many periods. */
const batchPeriods = 5;

/** A write, or the key of a deletion. */
export type BatchedChange = PendingObject | string;

interface BatchPorts {
  sleep(delayMs: number): Promise<void>;
  /** `receivedMs` is the arrival of the batch's last change. */
  onBatch(changes: readonly BatchedChange[], receivedMs: number): void;
}

/**
 * Collects the changes of a flood, so that only the last of an object's successive writes is decoded. A
 * deletion and the write before it both stay, because that write says why a pod was evicted.
 */
export class FloodBatches {
  readonly #ports: BatchPorts;
  #period = { startMs: 0, changes: 0 };
  #isFlood = false;
  #batch: BatchedChange[] = [];
  #receivedMs = 0;
  /** The writes in the batch that no deletion follows, by key. */
  readonly #writes = new Map<string, PendingObject>();

  constructor(ports: BatchPorts) {
    this.#ports = ports;
  }

  /** Returns false if there is no flood. The caller then applies the changes at once. */
  take(changes: readonly ObjectChange[], receivedMs: number): boolean {
    if (!this.#isFlood && Math.abs(receivedMs - this.#period.startMs) >= periodMs) {
      this.#period = { startMs: receivedMs, changes: 0 };
    }
    this.#period.changes += changes.length;
    if (!this.#isFlood && this.#period.changes <= floodChanges) {
      return false;
    }
    this.#receivedMs = receivedMs;
    for (const change of changes) {
      this.#add(change);
    }
    if (!this.#isFlood) {
      void this.#flushUntilCalm();
    }
    return true;
  }

  flush(): void {
    const batch = this.#batch;
    this.#batch = [];
    this.#writes.clear();
    if (batch.length > 0) {
      this.#ports.onBatch(batch, this.#receivedMs);
    }
  }

  #add(change: ObjectChange): void {
    if (change.kind === 'deleted') {
      this.#writes.delete(change.key);
      this.#batch.push(change.key);
    } else if (this.#writes.get(change.object.key)?.overwrite(change.object) === undefined) {
      const pending = new PendingObject(change.object);
      this.#writes.set(change.object.key, pending);
      this.#batch.push(pending);
    }
  }

  async #flushUntilCalm(): Promise<void> {
    this.#isFlood = true;
    for (let periods = 1; this.#isFlood; periods += 1) {
      this.#period.changes = 0;
      await this.#ports.sleep(periodMs).catch(() => undefined);
      this.#isFlood = this.#period.changes > floodChanges;
      if (!this.#isFlood || periods % batchPeriods === 0) {
        this.flush();
      }
    }
  }
}
