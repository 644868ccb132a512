/** An etcd in a few lines, as the oracle. It shares no code with the server's state machine. */

import {
  type Compare,
  type PutRequest,
  type RequestOp,
  Compare_CompareResult as Result,
  Compare_CompareTarget as Target,
  type TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { covers } from '../node-core/naive-store.js';

export interface Change {
  readonly main: number;
  readonly sub: number;
  /** A deletion has the version 0. */
  readonly kv: KeyValue;
}

export const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');

export class Model {
  revision = 1;
  compacted = 0;
  isFull = false;
  changes: Change[] = [];
  readonly keys = new Map<string, KeyValue>();
  readonly leases = new Set<bigint>();
  #sub = 0;

  txn(txn: TxnRequest): void {
    const operations = this.#choose(txn);
    const puts = operations.flatMap(({ requestPut }) => requestPut ?? []);
    if (!(this.isFull && hasPut(txn)) && puts.every((put) => this.#canPut(put))) {
      this.#write(() => {
        for (const { requestPut, requestDeleteRange: range } of operations) {
          if (requestPut !== undefined) {
            this.#put(requestPut);
          } else if (range !== undefined) {
            this.#delete((key) => covers(text(range.key), text(range.rangeEnd), key));
          }
        }
      });
    }
  }

  grant(id: bigint): void {
    if (!this.isFull) {
      this.leases.add(id);
    }
  }

  revoke(id: bigint): void {
    this.leases.delete(id);
    this.#write(() => this.#delete((key) => this.keys.get(key)?.lease === id));
  }

  compact(revision: number): void {
    const last = new Map(
      this.changes.filter(({ main }) => main <= revision).map((one) => [text(one.kv.key), one]),
    );
    this.changes = this.changes.filter(
      (one) =>
        one.main > revision ||
        (last.get(text(one.kv.key)) === one && (one.kv.version > 0 || one.main === revision)),
    );
    this.compacted = revision;
  }

  #choose({ compare, success, failure }: TxnRequest): RequestOp[] {
    const branch = compare.every((one) => this.#holds(one)) ? success : failure;
    return branch.flatMap((operation) =>
      operation.requestTxn ? this.#choose(operation.requestTxn) : operation,
    );
  }

  #holds({ key, target, result, modRevision, version, value }: Compare): boolean {
    const kv = this.keys.get(text(key));
    if (target === Target.VALUE) {
      return kv !== undefined && text(kv.value) === text(value ?? Uint8Array.of());
    }
    const order =
      target === Target.MOD
        ? (kv?.modRevision ?? 0) - (modRevision ?? 0)
        : (kv?.version ?? 0) - (version ?? 0);
    return result === Result.EQUAL ? order === 0 : order > 0;
  }

  #canPut({ key, lease, ignoreValue }: PutRequest): boolean {
    return (lease === 0n || this.leases.has(lease)) && (!ignoreValue || this.keys.has(text(key)));
  }

  #write(act: () => void): void {
    this.#sub = 0;
    act();
    this.revision += Number(this.#sub > 0);
  }

  #put({ key, value, lease, ignoreValue }: PutRequest): void {
    const before = this.keys.get(text(key));
    const modRevision = this.revision + 1;
    const kv = {
      key,
      value: ignoreValue && before ? before.value : value,
      lease,
      modRevision,
      createRevision: before?.createRevision ?? modRevision,
      version: (before?.version ?? 0) + 1,
    };
    this.keys.set(text(key), kv);
    this.#record(kv);
  }

  #delete(isDoomed: (key: string) => boolean): void {
    for (const key of [...this.keys.keys()].filter(isDoomed).sort()) {
      this.keys.delete(key);
      this.#record(KeyValue.create({ key: Buffer.from(key, 'latin1') }));
    }
  }

  #record(kv: KeyValue): void {
    this.changes.push({ main: this.revision + 1, sub: this.#sub, kv });
    this.#sub += 1;
  }
}

const hasPut = ({ success, failure }: TxnRequest): boolean =>
  [...success, ...failure].some(
    ({ requestPut, requestTxn }) => requestPut ?? (requestTxn && hasPut(requestTxn)),
  );
