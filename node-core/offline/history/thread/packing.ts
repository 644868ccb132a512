/**
 * Packs long lists for another thread. A structured clone of their objects takes several times as long as a
 * clone of columns.
 */

import type { RangeResponse } from '../../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { emptyBytes } from '../../../../proto/wire.js';
import type { ChangesPage, LoggedChange, LoggedRevision } from '../log-history.js';

/** The fields of all objects, in the order of their writing. */
interface Columns {
  readonly numbers: Float64Array;
  readonly keys: Uint8Array;
  /** Values are not joined: a reader that keeps one would keep all. */
  readonly others: readonly unknown[];
}

export type PackedRange = Omit<RangeResponse, 'kvs'> & { readonly kvs: Columns };
export type PackedChanges = Omit<ChangesPage, 'revisions'> & { readonly revisions: Columns };

export function packRange(response: RangeResponse): PackedRange {
  const writer = new ColumnWriter();
  writer.writeList(response.kvs, writer.writeKeyValue);
  return { ...response, kvs: writer.finish() };
}

export function unpackRange(packed: PackedRange): RangeResponse {
  const reader = new ColumnReader(packed.kvs);
  return { ...packed, kvs: reader.readList(reader.readKeyValue) };
}

export function packChanges(page: ChangesPage): PackedChanges {
  const writer = new ColumnWriter();
  writer.writeList(page.revisions, writer.writeRevision);
  return { ...page, revisions: writer.finish() };
}

export function unpackChanges(packed: PackedChanges): ChangesPage {
  const reader = new ColumnReader(packed.revisions);
  return { ...packed, revisions: reader.readList(reader.readRevision) };
}

const Previous = { known: 0, absent: 1, unknown: 2 } as const;

class ColumnWriter {
  readonly #numbers: number[] = [];
  readonly #keys: Uint8Array[] = [];
  readonly #others: unknown[] = [];
  #user = '';

  writeList<T>(items: readonly T[], write: (item: T) => void): void {
    this.#numbers.push(items.length);
    items.forEach(write);
  }

  readonly writeKeyValue = ({ key, createRevision, modRevision, version, value, lease }: KeyValue): void => {
    this.#keys.push(key);
    this.#numbers.push(key.length, createRevision, modRevision, version);
    this.#writeOther(value, value.length > 0);
    this.#writeOther(lease, lease !== 0n);
  };

  readonly writeRevision = (logged: LoggedRevision): void => {
    this.#writeOther(logged.user, logged.user !== this.#user);
    this.#user = logged.user;
    this.#numbers.push(logged.revision, logged.index, Number(logged.isLeaseEnd), Number(logged.isComplete));
    this.writeList(logged.changes, this.#writeChange);
    this.#writeOther(logged.blindRange, logged.blindRange !== undefined);
  };

  finish(): Columns {
    return {
      numbers: new Float64Array(this.#numbers),
      keys: Buffer.concat(this.#keys),
      others: this.#others,
    };
  }

  readonly #writeChange = ({ isDeletion, kv, previous }: LoggedChange): void => {
    this.#numbers.push(Number(isDeletion));
    this.writeKeyValue(kv);
    this.#numbers.push(typeof previous === 'object' ? Previous.known : Previous[previous]);
    if (typeof previous === 'object') {
      this.writeKeyValue(previous);
    }
  };

  #writeOther(value: unknown, isSet: boolean): void {
    this.#numbers.push(Number(isSet));
    if (isSet) {
      this.#others.push(value);
    }
  }
}

class ColumnReader {
  readonly #columns: Columns;
  #numberAt = 0;
  #keyAt = 0;
  #otherAt = 0;
  #user = '';

  constructor(columns: Columns) {
    this.#columns = columns;
  }

  readList<T>(read: () => T): T[] {
    const items = new Array<T>(this.#readNumber());
    for (let at = 0; at < items.length; at += 1) {
      items[at] = read();
    }
    return items;
  }

  readonly readKeyValue = (): KeyValue => {
    const start = this.#keyAt;
    this.#keyAt += this.#readNumber();
    return {
      key: this.#columns.keys.subarray(start, this.#keyAt),
      createRevision: this.#readNumber(),
      modRevision: this.#readNumber(),
      version: this.#readNumber(),
      value: this.#readOther(emptyBytes),
      lease: this.#readOther(0n),
    };
  };

  readonly readRevision = (): LoggedRevision => {
    this.#user = this.#readOther(this.#user);
    const logged = {
      user: this.#user,
      revision: this.#readNumber(),
      index: this.#readNumber(),
      isLeaseEnd: this.#readNumber() === 1,
      isComplete: this.#readNumber() === 1,
      changes: this.readList(this.#readChange),
    };
    const blindRange = this.#readOther<LoggedRevision['blindRange']>(undefined);
    return blindRange === undefined ? logged : { ...logged, blindRange };
  };

  readonly #readChange = (): LoggedChange => ({
    isDeletion: this.#readNumber() === 1,
    kv: this.readKeyValue(),
    previous: this.#readPrevious(),
  });

  #readPrevious(): LoggedChange['previous'] {
    const state = this.#readNumber();
    if (state === Previous.known) {
      return this.readKeyValue();
    }
    return state === Previous.absent ? 'absent' : 'unknown';
  }

  #readNumber(): number {
    return this.#columns.numbers[this.#numberAt++] ?? 0;
  }

  #readOther<T>(unset: T): T {
    return this.#readNumber() === 1 ? (this.#columns.others[this.#otherAt++] as T) : unset;
  }
}
