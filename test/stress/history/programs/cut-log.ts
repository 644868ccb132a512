import type { CommittedLog } from '../../../../node-core/offline/history/committed-log.js';
import type { Entry } from '../../../../proto/generated/raftpb.js';

/** A log without its entries before `cutIndex`, as if the others were in files of `fileEntries` entries. */
export class CutLog implements CommittedLog {
  readonly #whole: CommittedLog;
  readonly #cutIndex: number;
  readonly #fileEntries: number;
  firstIndex: number;

  constructor(whole: CommittedLog, cutIndex: number, fileEntries: number) {
    while (whole.extendBack()) {
      // The whole log is small.
    }
    this.#whole = whole;
    this.#cutIndex = cutIndex;
    this.#fileEntries = fileEntries;
    this.firstIndex = whole.lastIndex + 1;
    this.extendBack();
  }

  get identity(): CommittedLog['identity'] {
    return this.#whole.identity;
  }

  get lastIndex(): number {
    return this.#whole.lastIndex;
  }

  get hasBeginning(): boolean {
    return this.#whole.hasBeginning && this.firstIndex === this.#whole.firstIndex;
  }

  get scannedBytes(): number {
    return this.lastIndex - this.firstIndex + 1;
  }

  get totalBytes(): number {
    return this.lastIndex - this.#cutIndex + 1;
  }

  get fileEnds(): CommittedLog['fileEnds'] {
    return this.#whole.fileEnds;
  }

  get snapshots(): CommittedLog['snapshots'] {
    return this.#whole.snapshots.filter(({ index }) => index >= this.firstIndex - 1);
  }

  listRareEntries(): number[] {
    return this.#whole.listRareEntries().filter((index) => index >= this.firstIndex);
  }

  countNewest(bytes: number): number {
    return Math.min(this.#whole.countNewest(bytes), this.lastIndex + 1 - this.firstIndex);
  }

  extendBack(): boolean {
    const before = this.firstIndex;
    this.firstIndex = Math.max(this.#cutIndex, before - this.#fileEntries);
    return this.firstIndex < before;
  }

  follow(...args: Parameters<CommittedLog['follow']>): boolean {
    return this.#whole.follow(...args);
  }

  read(from: number, to: number): Generator<Entry, void> {
    if (from < this.firstIndex && from <= to) {
      throw new RangeError(`entry ${from} is read, but the WAL begins at ${this.firstIndex}`);
    }
    return this.#whole.read(from, to);
  }

  close(): void {
    this.#whole.close();
  }
}
