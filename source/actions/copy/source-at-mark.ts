import type { ByteString } from '../../base/bytes/byte-string.js';
import { isRevisionGone } from '../../etcd/client/read-failure.js';
import type { KeyVersion } from '../../keyspace/history/keys-diff.js';
import type { CopyMark } from './copy-mark.js';
import { type CopySide, isCopied, NamesAt } from './copy-side.js';

/** The source's keys at the revision of the mark. The caller passes keys in order. */
export class SourceAtMark {
  readonly #revision: number;
  readonly #signal: AbortSignal;
  /** Undefined once it is known that the source does not have that revision. */
  #names: NamesAt | undefined;

  constructor(source: CopySide, { revision }: CopyMark, signal: AbortSignal) {
    this.#revision = revision;
    this.#signal = signal;
    this.#names = new NamesAt(source, revision, '');
  }

  get isGone(): boolean {
    return this.#names === undefined;
  }

  async has(name: ByteString): Promise<boolean> {
    return (await this.#find(name)) !== undefined;
  }

  /**
   * True if the source had the target's value at the mark. After a compaction only a later write is a proof: a missing
   * key may have been deleted, or lost in a restore.
   */
  async hasSuperseded(onTarget: KeyVersion, onSource: KeyVersion | undefined): Promise<boolean> {
    const then = await this.#find(onTarget.key);
    return this.isGone
      ? (onSource?.modRevision ?? 0) > this.#revision
      : then !== undefined && isCopied(then, onTarget);
  }

  async #find(name: ByteString): Promise<KeyVersion | undefined> {
    try {
      let next = await this.#names?.peek(this.#signal);
      while (next !== undefined && next.key < name) {
        this.#names?.advance();
        next = await this.#names?.peek(this.#signal);
      }
      return next?.key === name ? next : undefined;
    } catch (error) {
      if (!isRevisionGone(error)) {
        throw error;
      }
      this.#names = undefined;
      return undefined;
    }
  }
}
