import { randomUUID } from 'node:crypto';
import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import {
  Compare,
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
} from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { type CopyMark, formatMark } from './copy-mark.js';
import type { Retrier } from './retrier.js';

/** One key to write or delete on the target. */
export interface KeyWrite {
  readonly key: ByteString;
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  /**
   * The revision at which the key was last changed on the target, 0 if it does not exist. Undefined when it was not
   * read: then the key must not have changed since the copy's last transaction.
   */
  readonly found?: number | undefined;
}

/** The copy cannot continue. `message` is one sentence of safe text that says why, and what to do. */
export class CopyFailure extends ExpectedError {
  override readonly name = 'CopyFailure';
}

/** Writes to the target in transactions that also move the mark, and that fail if somebody else has written. */
export class TargetWriter {
  readonly #kv: EtcdClient['kv'];
  readonly #markKey: Uint8Array;
  readonly #retrier: Retrier;
  readonly #run = randomUUID();
  #transactions = 0;
  #markRevision: number;

  /** @param markRevision the revision of the mark on the target, 0 if there is none */
  constructor(kv: EtcdClient['kv'], markKey: ByteString, markRevision: number, retrier: Retrier) {
    this.#kv = kv;
    this.#markKey = toBytes(markKey);
    this.#markRevision = markRevision;
    this.#retrier = retrier;
  }

  /** The target's revision of the last transaction. */
  get markRevision(): number {
    return this.#markRevision;
  }

  /** Writes the keys and the mark in one transaction. @throws CopyFailure, EtcdError */
  async write(writes: readonly KeyWrite[], mark: CopyMark): Promise<void> {
    this.#transactions += 1;
    const value = formatMark(mark, `${this.#run} ${this.#transactions}`);
    const [only] = writes;
    try {
      await this.#commit(writes, value);
    } catch (error) {
      const isLarge = error instanceof EtcdError && error.kind === 'too-large';
      if (!isLarge || writes.length !== 1 || only?.value === undefined) {
        throw error;
      }
      // The value is just small enough for a request of its own.
      await this.#writeLarge(only, only.value);
      await this.#commit([], value);
    }
  }

  /** Removes the mark. */
  async removeMark(): Promise<void> {
    await this.#retrier.call(() => this.#kv.deleteRange({ key: this.#markKey }));
    this.#markRevision = 0;
  }

  async #writeLarge(write: KeyWrite, value: Uint8Array): Promise<void> {
    const key = toBytes(write.key);
    const request = { compare: [this.#guard(write)], success: [putOf(key, value)], failure: [rangeOf(key)] };
    const { succeeded, responses } = await this.#retrier.call(() => this.#kv.txn(request));
    const found = responses[0]?.responseRange?.kvs[0];
    if (!succeeded && (found === undefined || Buffer.compare(found.value, value) !== 0)) {
      throw new CopyFailure(this.#describeConflict(this.#markRevision, [write]));
    }
  }

  /** Fails the transaction if somebody else has written the key. */
  #guard({ key, found }: KeyWrite): Compare {
    return found === undefined
      ? compareRevision(toBytes(key), CompareResult.LESS, this.#markRevision + 1)
      : compareRevision(toBytes(key), CompareResult.EQUAL, found);
  }

  async #commit(writes: readonly KeyWrite[], mark: Uint8Array): Promise<void> {
    const request = {
      compare: [
        compareRevision(this.#markKey, CompareResult.EQUAL, this.#markRevision),
        ...writes.map((write) => this.#guard(write)),
      ],
      success: [
        ...writes.map(({ key, value }) =>
          value === undefined ? deletionOf(toBytes(key)) : putOf(toBytes(key), value),
        ),
        putOf(this.#markKey, mark),
      ],
      failure: [rangeOf(this.#markKey)],
    };
    const { succeeded, header, responses } = await this.#retrier.call(() => this.#kv.txn(request));
    const found = responses[0]?.responseRange?.kvs[0];
    if (succeeded) {
      this.#markRevision = header?.revision ?? 0;
    } else if (found !== undefined && Buffer.compare(found.value, mark) === 0) {
      // An earlier attempt was carried out, and only its response was lost.
      this.#markRevision = found.modRevision;
    } else {
      throw new CopyFailure(this.#describeConflict(found?.modRevision ?? 0, writes));
    }
  }

  #describeConflict(markRevision: number, writes: readonly KeyWrite[]): string {
    if (markRevision !== this.#markRevision) {
      return `${keyText(this.#markKey)} on the target was changed: another copy writes there; let only one run`;
    }
    const [first] = writes;
    const where =
      first === undefined
        ? ''
        : writes.length === 1
          ? ` ${keyText(toBytes(first.key))}`
          : `, at ${keyText(toBytes(first.key))} or soon after it`;
    return `another client writes to the target${where}; nothing of it was overwritten. Stop that client, or leave the target as it is if it is in use now`;
  }
}

const compareRevision = (key: Uint8Array, result: CompareResult, modRevision: number): Compare =>
  Compare.create({ key, result, target: CompareTarget.MOD, modRevision });

const putOf = (key: Uint8Array, value: Uint8Array): RequestOp =>
  RequestOp.create({ requestPut: PutRequest.create({ key, value }) });
const deletionOf = (key: Uint8Array): RequestOp =>
  RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key }) });
const rangeOf = (key: Uint8Array): RequestOp =>
  RequestOp.create({ requestRange: RangeRequest.create({ key }) });
