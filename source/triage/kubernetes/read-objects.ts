import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ByteString, keyAfter } from '../../base/bytes/byte-string.js';
import { EtcdError } from '../../etcd/client/errors.js';
import type { KnownValue, ReadSpan } from '../../keyspace/storage/kind-scan.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { describeValue, type KubeValue } from '../../kubernetes/codec/describe.js';
import { isEncrypted } from '../../kubernetes/codec/envelope.js';
import { explainEncryption, explainUnreadable } from '../../kubernetes/codec/explain-unreadable.js';
import { type FieldSelection, selectFields } from '../../kubernetes/codec/field-selection.js';
import type { KubeMap } from '../../kubernetes/codec/tree.js';
import { keysOf } from '../../kubernetes/objects/etcd-objects.js';
import type { ObjectRange, ObjectSource, StoredObject } from '../../kubernetes/objects/object-source.js';
import type { DamagedValue, Reading } from './evidence.js';

/** Damaged values that are kept; `etcdscope damaged` finds all. */
const damagedMax = 20;

/** Values are kept for the survey up to this size. It reads further ones itself, if its budget allows. */
const keptBytesMax = 64_000_000;

export interface ReadRange extends ObjectRange {
  /** The fields that `convert` reads. */
  readonly fields: readonly string[];
  /** No more objects than this are read. */
  readonly limit: number;
  /** Objects without this word do not matter, and are not decoded. */
  readonly word?: string;
}

/** Ranges that are read at the same time, so that other clients of etcd need not wait. */
const readsAtOnce = 4;

/** Decoding stops after so many milliseconds for a moment, so that key presses need not wait. */
const turnMs = 5;

/** Reads objects for one probe, adds up what that costs, and keeps what it could not decode. */
export class ObjectReader {
  objectsRead = 0;
  bytesRead = 0;
  readonly damaged: DamagedValue[] = [];
  /** The stored values that were read, for the survey of all kinds. */
  readonly spans: ReadSpan[] = [];
  readonly #source: ObjectSource;
  readonly #signal: AbortSignal;
  readonly #waiting: (() => void)[] = [];
  #reading = 0;

  constructor(source: ObjectSource, signal: AbortSignal) {
    this.#source = source;
    this.#signal = signal;
  }

  /** Converts each object to any number of items. A range that cannot be read is a problem, not an error. */
  async read<T>(
    range: ReadRange,
    convert: (object: KubeMap, stored: StoredObject) => readonly T[],
  ): Promise<Reading<T>> {
    if (this.#reading >= readsAtOnce) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    } else {
      this.#reading += 1;
    }
    try {
      return await this.#readRange(range, convert);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) {
        this.#reading -= 1;
      } else {
        next();
      }
    }
  }

  async #readRange<T>(
    range: ReadRange,
    convert: (object: KubeMap, stored: StoredObject) => readonly T[],
  ): Promise<Reading<T>> {
    const selection = { ...selectFields(['metadata.name', ...range.fields]), checksRest: true };
    const items: T[] = [];
    const values: KnownValue[] = [];
    const counts = { read: 0, total: 0, undecoded: 0 };
    let encryption: string | undefined;
    try {
      for await (const stored of this.#readObjects(range, counts)) {
        this.#keep(stored, values);
        const value = this.#decode(stored, selection, range);
        items.push(...(value?.kind === 'object' ? convert(value.tree, stored) : []));
        counts.undecoded += value === undefined || value.kind === 'object' ? 0 : 1;
        encryption ??= value?.kind === 'encrypted' ? explainEncryption(value) : undefined;
      }
    } catch (error) {
      if (this.#signal.aborted || !(error instanceof EtcdError)) {
        throw error;
      }
      return { items, ...counts, problem: error.message };
    }
    this.#addSpan(range, values, counts.total);
    return encryption === undefined
      ? { items, ...counts }
      : { items, ...counts, problem: `objects are ${encryption}`, isEncrypted: true };
  }

  async *#readObjects(
    range: ReadRange,
    counts: { read: number; total: number },
  ): AsyncGenerator<StoredObject> {
    for await (const page of this.#source.readPages(range, { signal: this.#signal, limit: range.limit })) {
      let turnEndMs = performance.now() + turnMs;
      for (const stored of page.objects) {
        if (performance.now() > turnEndMs) {
          await nextTurn();
          turnEndMs = performance.now() + turnMs;
        }
        counts.read += 1;
        yield stored;
      }
      counts.total = Math.max(counts.read, page.total ?? 0);
    }
  }

  #keep({ key, value }: StoredObject, values: KnownValue[]): void {
    this.objectsRead += 1;
    this.bytesRead += value.length;
    if (this.bytesRead <= keptBytesMax) {
      values.push({ key, value: storedBytesOf(value) });
    }
  }

  #addSpan(range: ReadRange, values: readonly KnownValue[], total: number): void {
    const last = values.at(-1);
    // A single object is not worth dividing the survey of its kind.
    if (last !== undefined && range.name === undefined) {
      const { from, to } = keysOf(this.#source.root, range);
      this.spans.push({ from, to: values.length < total ? keyAfter(last.key) : to, values });
    }
  }

  /** Undefined for an object that does not matter. */
  #decode(
    { key, value }: StoredObject,
    selection: FieldSelection,
    { word }: ReadRange,
  ): KubeValue | undefined {
    if (word !== undefined && !hasWord(value, word) && !isEncrypted(value)) {
      return undefined;
    }
    const described = describeValue(value, selection);
    const problem = described.kind === 'encrypted' ? undefined : findProblem(described);
    if (problem !== undefined) {
      this.#keepDamaged(key, problem);
    }
    return described;
  }

  #keepDamaged(key: ByteString, problem: string): void {
    if (this.damaged.length < damagedMax) {
      this.damaged.push({ key, problem });
    }
  }
}

const hasWord = (value: Uint8Array, word: string): boolean =>
  Buffer.from(value.buffer, value.byteOffset, value.length).includes(word);

const findProblem = (value: KubeValue): string | undefined =>
  value.kind === 'object' ? value.problems[0] : explainUnreadable(value);
