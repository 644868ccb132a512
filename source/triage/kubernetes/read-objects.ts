import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { describeValue, type KubeValue } from '../../kubernetes/codec/describe.js';
import { explainUnreadable } from '../../kubernetes/codec/explain-unreadable.js';
import { type FieldSelection, selectFields } from '../../kubernetes/codec/field-selection.js';
import type { KubeMap } from '../../kubernetes/codec/tree.js';
import type { ObjectRange, ObjectSource, StoredObject } from '../../kubernetes/objects/object-source.js';
import type { DamagedValue, Reading } from './evidence.js';

/** Damaged values that are kept; `etcdscope damaged` finds all. */
const damagedMax = 20;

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
    let read = 0;
    let total = 0;
    try {
      for await (const page of this.#source.readPages(range, { signal: this.#signal, limit: range.limit })) {
        let turnEndMs = performance.now() + turnMs;
        for (const stored of page.objects) {
          if (performance.now() > turnEndMs) {
            await nextTurn();
            turnEndMs = performance.now() + turnMs;
          }
          read += 1;
          this.#count(stored);
          const object = this.#decode(stored, selection, range);
          items.push(...(object === undefined ? [] : convert(object, stored)));
        }
        total = Math.max(read, page.total ?? 0);
      }
    } catch (error) {
      if (this.#signal.aborted || !(error instanceof EtcdError)) {
        throw error;
      }
      return { items, read, total, problem: error.message };
    }
    return { items, read, total };
  }

  #count({ value }: StoredObject): void {
    this.objectsRead += 1;
    this.bytesRead += value.length;
  }

  #decode({ key, value }: StoredObject, selection: FieldSelection, { word }: ReadRange): KubeMap | undefined {
    if (word !== undefined && !hasWord(value, word)) {
      return undefined;
    }
    const described = describeValue(value, selection);
    if (described.kind === 'encrypted') {
      return undefined;
    }
    const problem = findProblem(described);
    if (problem !== undefined) {
      this.#keepDamaged(key, problem);
    }
    return described.kind === 'object' ? described.tree : undefined;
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
