import { randomUUID } from 'node:crypto';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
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
  /** The lease on the target. 0 or undefined for none. */
  readonly lease?: bigint | undefined;
  /** True to change only the lease. */
  readonly keepsValue?: boolean;
  /**
   * The revision at which the key was last changed on the target, 0 if it does not exist. Undefined when it was not
   * read: then its last write must be the copy's own.
   */
  readonly found?: number | undefined;
  /** True if the key that was found has a lease. */
  readonly mayExpire?: boolean;
}

/** The copy cannot continue. `message` is one sentence that says why, and what to do. */
export class CopyFailure extends ExpectedError {
  override readonly name = 'CopyFailure';
}

/** Bounds the memory. Another client's write is no longer recognized after half as many transactions of the copy. */
const ownRevisionsMax = 1_000_000;

/** Writes to the target in transactions that also move the mark, and that fail if somebody else has written. */
export class TargetWriter {
  readonly #kv: EtcdClient['kv'];
  readonly #markKey: Uint8Array;
  readonly #retrier: Retrier;
  readonly #run = randomUUID();
  #transactions = 0;
  #markRevision: number;
  /** Keys that were last written up to this revision of the target were compared with the source, or are the copy's. */
  #trustedRevision: number;
  /** The later revisions of the copy's own transactions, in order. Empty while nobody else writes to the cluster. */
  #ownRevisions = new Set<number>();

  /**
   * @param markRevision the revision of the mark on the target, 0 if there is none
   * @param replaceUpTo keys that the target had up to this revision may be replaced
   */
  constructor(
    kv: EtcdClient['kv'],
    markKey: ByteString,
    { markRevision, replaceUpTo }: { readonly markRevision: number; readonly replaceUpTo: number },
    retrier: Retrier,
  ) {
    this.#kv = kv;
    this.#markKey = toBytes(markKey);
    this.#markRevision = markRevision;
    this.#trustedRevision = markRevision && Math.max(markRevision, replaceUpTo);
    this.#retrier = retrier;
  }

  get markRevision(): number {
    return this.#markRevision;
  }

  /** False for a key that another client has written while the copy ran. */
  mayReplace(modRevision: number): boolean {
    return modRevision <= this.#trustedRevision || this.#ownRevisions.has(modRevision);
  }

  /** Writes the keys and the mark in one transaction. @throws CopyFailure, EtcdError */
  async write(unchecked: readonly KeyWrite[], mark: CopyMark): Promise<void> {
    const writes = await this.#addRevisions(unchecked);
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

  /** Attaches keys to a lease, except those that are gone or belong to another client by now. Returns the moved keys. */
  async moveToLease(
    keys: readonly ByteString[],
    lease: bigint,
    mark: CopyMark,
  ): Promise<readonly ByteString[]> {
    const revisions = await this.#readRevisions(keys);
    const writes = keys
      .map((key, index) => ({
        key,
        value: new Uint8Array(),
        lease,
        keepsValue: true,
        mayExpire: true,
        found: revisions[index] ?? 0,
      }))
      .filter(({ found }) => found > 0 && this.mayReplace(found));
    await this.write(writes, mark);
    return writes.map(({ key }) => key);
  }

  async removeMark(): Promise<void> {
    await this.#retrier.call(() => this.#kv.deleteRange({ key: this.#markKey }));
    this.#markRevision = 0;
  }

  /** Reads the keys' revisions, because one comparison cannot tell the copy's writes from other clients' writes between them. */
  async #addRevisions(writes: readonly KeyWrite[]): Promise<readonly KeyWrite[]> {
    if (this.#ownRevisions.size === 0 || writes.every(({ found }) => found !== undefined)) {
      return writes;
    }
    const revisions = await this.#readRevisions(writes.map(({ key }) => key));
    return writes.map((write, index) => {
      const found = revisions[index] ?? 0;
      if (!this.mayReplace(found)) {
        throw new CopyFailure(this.#describeConflict(this.#markRevision, [write]));
      }
      return { ...write, found, mayExpire: true };
    });
  }

  /** 0 for a key that does not exist. */
  async #readRevisions(keys: readonly ByteString[]): Promise<readonly number[]> {
    const success = keys.map((key) => rangeOf(toBytes(key), true));
    const { responses } = await this.#retrier.call(() => this.#kv.txn({ success }));
    return responses.map(({ responseRange }) => responseRange?.kvs[0]?.modRevision ?? 0);
  }

  /** Returns the writes again if keys have vanished since they were read, which is how a key with a lease expires. */
  async #allowForExpiry(writes: readonly KeyWrite[]): Promise<readonly KeyWrite[] | undefined> {
    const revisions = await this.#readRevisions(writes.map(({ key }) => key));
    const gone = new Set(
      writes.filter(({ found, mayExpire }, index) => mayExpire && found && revisions[index] === 0),
    );
    if (gone.size === 0) {
      return undefined;
    }
    return writes
      .filter((write) => !(gone.has(write) && write.keepsValue))
      .map((write) => (gone.has(write) ? { ...write, found: 0 } : write));
  }

  #addOwnRevision(revision: number): void {
    if (this.#trustedRevision === 0 || revision === this.#trustedRevision + 1) {
      this.#trustedRevision = revision;
      return;
    }
    this.#ownRevisions.add(revision);
    if (this.#ownRevisions.size > ownRevisionsMax) {
      const [trusted = 0, ...newer] = [...this.#ownRevisions].slice(ownRevisionsMax / 2);
      [this.#trustedRevision, this.#ownRevisions] = [trusted, new Set(newer)];
    }
  }

  async #writeLarge(write: KeyWrite, value: Uint8Array): Promise<void> {
    const key = toBytes(write.key);
    const request = { compare: [this.#guard(write)], success: [toOperation(write)], failure: [rangeOf(key)] };
    const { succeeded, header, responses } = await this.#retrier.call(() => this.#kv.txn(request));
    const found = responses[0]?.responseRange?.kvs[0];
    if (!succeeded && (found === undefined || Buffer.compare(found.value, value) !== 0)) {
      throw new CopyFailure(this.#describeConflict(this.#markRevision, [write]));
    }
    this.#addOwnRevision(found?.modRevision ?? header?.revision ?? 0);
  }

  /** Fails the transaction if somebody else has written the key. */
  #guard({ key, found }: KeyWrite): Compare {
    return found === undefined
      ? compareRevision(toBytes(key), CompareResult.LESS, this.#trustedRevision + 1)
      : compareRevision(toBytes(key), CompareResult.EQUAL, found);
  }

  async #commit(writes: readonly KeyWrite[], mark: Uint8Array): Promise<void> {
    const request = {
      compare: [
        compareRevision(this.#markKey, CompareResult.EQUAL, this.#markRevision),
        ...writes.map((write) => this.#guard(write)),
      ],
      success: [
        ...writes.map(toOperation),
        RequestOp.create({ requestPut: PutRequest.create({ key: this.#markKey, value: mark }) }),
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
      const again =
        found?.modRevision === this.#markRevision ? await this.#allowForExpiry(writes) : undefined;
      if (again === undefined) {
        throw new CopyFailure(this.#describeConflict(found?.modRevision ?? 0, writes));
      }
      return this.#commit(again, mark);
    }
    this.#addOwnRevision(this.#markRevision);
  }

  #describeConflict(markRevision: number, writes: readonly KeyWrite[]): string {
    if (markRevision !== this.#markRevision) {
      const mark = `the progress key ${keyText(this.#markKey)}`;
      if (markRevision === 0) {
        return `${mark} is gone from the target; check whether it was deleted, or the target was wiped or replaced, before you copy again`;
      }
      return markRevision < this.#markRevision
        ? `${mark} on the target went back to an earlier revision; check whether the target was restored before you copy again`
        : `${mark} on the target was written by another client; if that is another copy, let only one run`;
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

export function toOperation({ key: name, value, lease = 0n, keepsValue = false }: KeyWrite): RequestOp {
  const key = toBytes(name);
  return RequestOp.create(
    value === undefined
      ? { requestDeleteRange: DeleteRangeRequest.create({ key }) }
      : { requestPut: PutRequest.create({ key, value, lease, ignoreValue: keepsValue }) },
  );
}

const rangeOf = (key: Uint8Array, keysOnly = false): RequestOp =>
  RequestOp.create({ requestRange: RangeRequest.create({ key, keysOnly }) });
