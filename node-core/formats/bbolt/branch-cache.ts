import type { ReadNow } from './file-order.js';
import { pageFlag, readPageHeader } from './format.js';
import type { FilePart } from './reading.js';

/** The branches of a file of 8 GB. */
const keptBytesMax = 64 << 20;

/**
 * Reads the pages that lead to single entries. Neighbouring keys of etcd have revisions that are far apart, so each needs
 * another leaf, and all need the same branches.
 */
export class BranchCache {
  readonly #read: ReadNow;
  /** By offset. */
  readonly #branches = new Map<number, Uint8Array>();
  #lastLeaf: { readonly offset: number; readonly bytes: Uint8Array } | undefined;

  constructor(read: ReadNow) {
    this.#read = read;
  }

  readPage({ offset, length }: FilePart): Uint8Array {
    const kept = offset === this.#lastLeaf?.offset ? this.#lastLeaf.bytes : this.#branches.get(offset);
    if (kept !== undefined) {
      return kept;
    }
    const bytes = this.#read(offset, length);
    if (readPageHeader(bytes).flags !== pageFlag.branch) {
      this.#lastLeaf = { offset, bytes };
    } else if (this.#branches.size * length < keptBytesMax) {
      this.#branches.set(offset, bytes);
    }
    return bytes;
  }
}
