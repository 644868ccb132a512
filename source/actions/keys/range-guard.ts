/**
 * Deletes neighbouring keys under one comparison of their range, which is much cheaper than a guard for each key.
 *
 * The transaction still names each key, and has no range deletion. So it can delete only keys of the plan, it keeps the
 * order of the seal, and the WAL shows which keys it has deleted.
 */

import {
  Compare,
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
  DeleteRangeRequest,
  RequestOp,
  TxnRequest,
  TxnResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, keyAfter, toBytes } from '../../base/bytes/byte-string.js';
import { isDenied, isTooLarge } from '../../etcd/client/read-failure.js';
import { RangeBatch } from '../../etcd/ranges/range-batch.js';
import { sealedChangesMin } from './batch-seal.js';
import type { KeyChange } from './key-change.js';
import type { KeysPorts } from './read-keys.js';

export const rangeKeysMax = 1_000;
/** A batch has a multiple of this many keys, by which `undelete` recognizes that the deletion continues. */
const roundKeys = 100;
/** A smaller batch does not repay its probe. */
const rangeKeysMin = 2 * roundKeys;
/** The comparison reads all values while other writes wait, and a watcher may get them in one response. */
const rangeBytesMax = 1_000_000;
/** A request names each key once, but `--max-request-bytes` is near, and the response to a watcher names it twice. */
const keyWeight = 2;
const slowBatchMs = 100;
/** The estimate of a value's size shrinks by this factor with each batch, so rare large values keep the batches small. */
const estimateDecay = 0.9;
/** Shares no factor with `roundKeys`, so that the samples meet each position in turn. */
const sampleStride = 37;
/** etcd adds a nested transaction's operations to its parent's operations, but not to its siblings' operations. */
const groupKeys = 32;

export interface RangeDeletion {
  readonly changes: readonly KeyChange[];
  readonly range: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array };
}

function chooseBatchLength(fittingKeys: number, waitingKeys: number): number {
  if (fittingKeys === waitingKeys) {
    return fittingKeys;
  }
  // Further batches follow, and the last batch needs enough keys for a seal.
  const keysMax = Math.min(fittingKeys, waitingKeys - sealedChangesMin);
  return Math.floor(keysMax / roundKeys) * roundKeys;
}

/** Chooses the batches of one run. Its choices decide only the cost: the comparison alone protects other clients' keys. */
export class RangeGuard {
  readonly #ports: KeysPorts;
  readonly #reads: RangeBatch;
  readonly #revision: number;
  #keysAccepted = rangeKeysMax;
  #keysNext = roundKeys;
  #valueBytes = 0;
  #sampleOffset = 0;
  /** The changes of a range whose probe or guard has failed. Each of these changes needs its own guard. */
  #declined = new Set<KeyChange>();

  /** @param revision the revision of the plan */
  constructor(ports: KeysPorts, revision: number) {
    this.#ports = ports;
    this.#reads = new RangeBatch(ports.client.kv);
    this.#revision = revision;
  }

  /** Returns the first changes if they can share a guard, or undefined. @throws EtcdError */
  async choose(waiting: readonly KeyChange[]): Promise<RangeDeletion | undefined> {
    const keys = this.#listKeys(waiting);
    const [first, last] = [keys[0], keys.at(-1)];
    if (first === undefined || last === undefined) {
      return undefined;
    }
    const range = { key: toBytes(first), rangeEnd: toBytes(keyAfter(last)) };
    const deletion = { changes: waiting.slice(0, keys.length), range };
    if (!(await this.#probe(keys, range))) {
      this.#declined = new Set(deletion.changes);
      return undefined;
    }
    // The probe may have found larger values.
    return this.#listKeys(waiting).length === keys.length ? deletion : this.choose(waiting);
  }

  /** The server has refused the request for its size. */
  noteRefusal({ changes }: RangeDeletion): void {
    this.#keysAccepted = Math.floor(changes.length / 2);
  }

  /**
   * Takes the result of any batch of the run.
   * @param failed the changes of a range whose guard has failed
   */
  noteBatch(tookMs: number, failed: readonly KeyChange[]): void {
    if (failed.length > 0) {
      this.#declined = new Set(failed);
    }
    const wanted = tookMs > slowBatchMs ? Math.floor(this.#keysNext / 2) : this.#keysNext * 2;
    this.#keysNext = Math.min(rangeKeysMax, Math.max(roundKeys, wanted));
    this.#valueBytes *= estimateDecay;
  }

  /** Lists the ascending keys of the next batch. Empty if they are too few. */
  #listKeys(waiting: readonly KeyChange[]): readonly ByteString[] {
    const keysMax = Math.min(this.#keysNext, this.#keysAccepted);
    const keys: ByteString[] = [];
    let bytes = 0;
    for (const change of waiting.slice(0, keysMax)) {
      const key = change.remove;
      if (key === undefined || !this.#canShareGuard(change, key)) {
        break;
      }
      const previous = keys.at(-1);
      const isAscending = previous === undefined || key > previous;
      bytes += keyWeight * key.length + this.#valueBytes;
      if (!isAscending || bytes > rangeBytesMax) {
        break;
      }
      keys.push(key);
    }
    const count = chooseBatchLength(keys.length, waiting.length);
    return count < rangeKeysMin ? [] : keys.slice(0, count);
  }

  /** True if the change only deletes the key, and requires only that the key is as at the plan's revision. */
  #canShareGuard(change: KeyChange, key: ByteString): boolean {
    const { put, expected } = change;
    if (put !== undefined || this.#declined.has(change)) {
      return false;
    }
    if (expected === undefined) {
      return true;
    }
    // An undo expects exact revisions. The range's guard covers only this key, and only if it existed at the plan.
    const modRevision = expected.get(key);
    const existedAtPlan = modRevision !== undefined && modRevision > 0 && modRevision <= this.#revision;
    return expected.size === 1 && existedAtPlan;
  }

  /**
   * Counts the keys of the range, and samples their values, because etcd reports no sizes.
   * @returns false if the comparison would read other keys, of which there may be any number, or would be denied
   */
  async #probe(keys: readonly ByteString[], range: RangeDeletion['range']): Promise<boolean> {
    this.#sampleOffset = (this.#sampleOffset + sampleStride) % roundKeys;
    const samples = keys.filter((_, index) => index % roundKeys === this.#sampleOffset);
    const requests = [{ ...range, countOnly: true }, ...samples.map((key) => ({ key: toBytes(key) }))];
    try {
      const [counted, ...sampled] = await this.#reads.readRanges(
        requests.map((request) => ({ ...request, serializable: true })),
        { signal: this.#ports.signal },
      );
      const bytes = sampled.reduce((sum, { kvs }) => sum + (kvs[0]?.value.length ?? 0), 0);
      this.#valueBytes = Math.max(this.#valueBytes, bytes / samples.length);
      return counted !== undefined && counted.count <= keys.length;
    } catch (error) {
      if (isDenied(error) || isTooLarge(error)) {
        return false;
      }
      throw error;
    }
  }
}

/**
 * Builds a transaction that deletes all keys of the batch, unless a key of the range was written after `revision`.
 * It may be sent twice.
 */
export function buildRangeBatch(
  range: RangeDeletion['range'],
  batch: readonly KeyChange[],
  revision: number,
  prevKv: boolean,
): Partial<TxnRequest> {
  const isOld = { result: CompareResult.LESS, target: CompareTarget.MOD, modRevision: revision + 1 };
  const deletions = batch.map(({ remove = '' }) =>
    RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key: toBytes(remove), prevKv }) }),
  );
  const success: RequestOp[] = [];
  for (let at = 0; at < deletions.length; at += groupKeys) {
    const requestTxn = TxnRequest.create({ success: deletions.slice(at, at + groupKeys) });
    success.push(RequestOp.create({ requestTxn }));
  }
  return { compare: [Compare.create({ ...range, ...isOld })], success };
}

/** Returns a response for each change of a range that was deleted, as if the change had had its own guard. */
export const splitRangeResponse = ({ responses }: TxnResponse): readonly TxnResponse[] =>
  responses.flatMap(({ responseTxn }) =>
    (responseTxn?.responses ?? []).map((deletion) =>
      TxnResponse.create({ succeeded: true, responses: [deletion] }),
    ),
  );
