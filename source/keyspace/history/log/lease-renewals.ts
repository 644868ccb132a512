import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { parseRenewTime } from '../moment-clocks.js';
import type { RevisionSample } from '../revision-clock.js';
import type { Past } from './past.js';

const blockRevisions = 2_048;
const blocksKept = 32;

/**
 * Reads the renewals of a Lease from the WAL, a block of revisions at a time. Dating ten minutes of changes
 * takes hundreds of samples, and a read of the key costs each a refusal from etcd and a call of the WAL
 * reader's thread.
 */
export class LeaseRenewals {
  readonly #past: Past;
  readonly #key: Uint8Array;
  readonly #signal: AbortSignal | undefined;
  readonly #blocks = new Map<string, Promise<readonly KeyValue[]>>();

  /** @param key of a Lease that etcd has let this user read */
  constructor(past: Past, key: ByteString, signal: AbortSignal | undefined) {
    this.#past = past;
    this.#key = toBytes(key);
    this.#signal = signal;
  }

  /**
   * Finds the last renewal as of a revision. Undefined if its block does not prove a renewal, or if the
   * renewal is encrypted.
   */
  async findLast(revision: number): Promise<RevisionSample | undefined> {
    const { oldestRevision, newestRevision } = await this.#past.reachBack(revision, this.#signal);
    if (revision <= oldestRevision || revision > newestRevision) {
      return undefined;
    }
    const start = revision - (revision % blockRevisions);
    const versions = await this.#getBlock(
      Math.max(start, oldestRevision + 1),
      Math.min(start + blockRevisions - 1, newestRevision),
    );
    const last = versions.findLast(({ modRevision }) => modRevision <= revision);
    const atMs = last && parseRenewTime(last);
    return last === undefined || atMs === undefined ? undefined : { revision: last.modRevision, atMs };
  }

  #getBlock(fromRevision: number, toRevision: number): Promise<readonly KeyValue[]> {
    const name = `${fromRevision} ${toRevision}`;
    const block = this.#blocks.get(name) ?? this.#readBlock(fromRevision, toRevision);
    if (this.#blocks.size === blocksKept) {
      this.#blocks.clear();
    }
    this.#blocks.set(name, block);
    return block;
  }

  /** A deletion has no value, and so no time. The list is empty unless the WAL proves all changes. */
  async #readBlock(fromRevision: number, toRevision: number): Promise<readonly KeyValue[]> {
    const keys = { key: this.#key, rangeEnd: new Uint8Array() };
    const request = { ...keys, fromRevision, toRevision, values: 'new', isPreview: true } as const;
    const { revisions, holes, nextRevision } = await this.#past.read(
      (history, options) => history.changes(request, options),
      this.#signal,
    );
    const isProven =
      holes.length === 0 && nextRevision === undefined && revisions.every(({ isComplete }) => isComplete);
    return isProven ? revisions.flatMap(({ changes }) => changes.map(({ kv }) => kv)) : [];
  }
}
