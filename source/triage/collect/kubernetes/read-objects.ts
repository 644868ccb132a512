import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Event, Event_EventType } from '../../../../proto/generated/mvccpb.js';
import { bufferOf } from '../../../base/bytes/buffer-of.js';
import { type ByteString, fromBytes, keyAfter } from '../../../base/bytes/byte-string.js';
import { InvariantError } from '../../../base/errors/invariant-error.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { type Gap, noteGap } from '../../../host/probe-budget.js';
import type { KnownValue, ReadSpan } from '../../../keyspace/storage/kind-scan.js';
import type { Budget } from '../../../keyspace/tree/budget.js';
import { storedBytesOf } from '../../../kubernetes/codec/decryption-record.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { isEncrypted } from '../../../kubernetes/codec/envelope.js';
import { explainEncryption, explainUnreadable } from '../../../kubernetes/codec/explain-unreadable.js';
import { type FieldSelection, selectFields } from '../../../kubernetes/codec/field-selection.js';
import type { KubeMap } from '../../../kubernetes/codec/tree.js';
import { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { keysOf, placeOf } from '../../../kubernetes/objects/etcd-objects.js';
import type { ObjectRange, ObjectSource, StoredObject } from '../../../kubernetes/objects/object-source.js';
import type { DamagedValue, ReadObjects } from '../../evidence/kubernetes/evidence.js';
import { type Digest, RangeContents } from './range-contents.js';

/** Damaged values that are kept; `etcdscope damaged` finds all. */
const damagedMax = 20;

export interface ReadRange extends ObjectRange {
  /** The fields that `convert` reads. */
  readonly fields: readonly string[];
  /** Replaces `fields`, and does not look for damage in the rest of an object, which is faster. */
  readonly selection?: FieldSelection | undefined;
  readonly limit: number;
  /** Objects without this word do not matter, and are not decoded. */
  readonly word?: string;
}

const catalog = new KindCatalog();

export function rangeOf(
  name: string,
  fields: readonly string[],
  limit: number,
  namespace?: string,
): ReadRange {
  const kind = catalog.find(name);
  if (kind === undefined) {
    throw new InvariantError(`no built-in kind ${name}`);
  }
  return { kind, namespace, fields, limit };
}

type Convert<T> = (object: KubeMap, stored: StoredObject) => T | readonly T[];

interface KnownRange<T> extends Omit<ReadSpan, 'values'> {
  readonly kind: ObjectRange['kind'];
  readonly contents: RangeContents<T>;
  readonly isRead: Promise<void>;
  /** Resolves once more than `firstPartMax` objects are read. */
  readonly hasFirstPart: Promise<void>;
}

/** The objects of a range that are read at full speed. */
const firstPartMax = 10_000;

/** Ranges that are read at the same time, so that other clients of etcd need not wait. */
const readsAtOnce = 4;

/** A range that fills more than this share of its limit may soon exceed it again, so it is read again only after a pause. */
const crowded = { share: 0.9, pauseMs: 600_000 } as const;

/** Decoding yields to the event loop after this time, so that key presses need not wait. */
const turnMs = 5;

/**
 * Reads objects for triage, adds up what that costs, and keeps what it could not decode. It asks etcd for each range
 * once. Given the events of a watch, it keeps the ranges up to date, so that judging them again costs etcd nothing.
 */
export class ObjectReader {
  objectsRead = 0;
  bytesRead = 0;
  readonly #source: ObjectSource;
  readonly #signal: AbortSignal;
  readonly #budget: Budget | undefined;
  readonly #ranges = new Map<string, KnownRange<unknown>>();
  /** The time at which each truncated range was last dropped to be read again. */
  readonly #forgottenMs = new Map<string, number>();
  readonly #waiting: (() => void)[] = [];
  #reading = 0;
  #spans: readonly ReadSpan[] = [];
  #keptBytesMax: number;

  /**
   * @param keptBytesMax values are kept for the survey up to this size; it reads further ones itself
   * @param budget paces the objects of a range that follow its first part
   */
  constructor(source: ObjectSource, signal: AbortSignal, keptBytesMax = 64_000_000, budget?: Budget) {
    this.#budget = budget;
    this.#source = source;
    this.#signal = signal;
    this.#keptBytesMax = keptBytesMax;
  }

  get root(): ByteString {
    return this.#source.root;
  }

  get damaged(): readonly DamagedValue[] {
    const found = new Map(
      [...this.#ranges.values()].flatMap(({ contents }) => [...contents.damage.entries().take(damagedMax)]),
    );
    return [...found].slice(0, damagedMax).map(([key, problem]) => ({ key, problem }));
  }

  /**
   * Converts each object to items, as `flatMap` does. A range that cannot be read is a problem, not an error. Equal ranges
   * must have the same `convert`, whose result may depend on nothing but the object.
   */
  async read<T>(range: ReadRange, convert: Convert<T>): Promise<ReadObjects<T>> {
    const { isRead, contents } = this.#open(range, convert);
    await isRead;
    return contents.getReading();
  }

  /** As `read`, but it waits only for the first part of a large range. The reading then says that it is unfinished. */
  async readSoFar<T>(range: ReadRange, convert: Convert<T>): Promise<ReadObjects<T>> {
    const { isRead, hasFirstPart, contents } = this.#open(range, convert);
    await Promise.race([isRead, hasFirstPart]);
    return contents.getReading();
  }

  /** Takes an event of a watch that has decrypted its value. */
  apply({ type, kv }: Event): void {
    const key = fromBytes(kv?.key ?? new Uint8Array());
    if (kv === undefined || !key.startsWith(this.root)) {
      return;
    }
    const { value, modRevision: revision, version } = kv;
    // One character rules out most ranges, and is much faster to compare.
    const initial = key[this.root.length];
    for (const { from, to, kind, contents } of this.#ranges.values()) {
      if (initial === kind.directory[0] && key >= from && key < to) {
        const isDeleted = type === Event_EventType.DELETE;
        const { namespace, name } = placeOf(key, this.root, kind);
        const object = isDeleted ? undefined : { key, namespace, name, revision, value };
        contents.apply({ key, revision, isCreated: version === 1, object });
      }
    }
  }

  /** Makes the next `read` retry the ranges of which nothing could be read. */
  forgetFailures(): void {
    for (const [id, { contents }] of this.#ranges) {
      if (contents.hasFailed) {
        this.#ranges.delete(id);
      }
    }
  }

  /** Makes the next `read` read a truncated range again if all its objects would now fit in its limit. */
  forgetPartialReads(nowMs: number): void {
    for (const [id, { contents }] of this.#ranges) {
      const isRecent = nowMs - (this.#forgottenMs.get(id) ?? -Infinity) < crowded.pauseMs;
      if (contents.wouldFit(isRecent ? crowded.share : 1)) {
        this.#ranges.delete(id);
        this.#forgottenMs.set(id, nowMs);
      }
    }
  }

  /** Hands over the stored values that were read, for the survey of all kinds. No more are kept after that. */
  takeSpans(): readonly ReadSpan[] {
    const spans = this.#spans;
    [this.#spans, this.#keptBytesMax] = [[], 0];
    return spans;
  }

  #open<T>(range: ReadRange, convert: Convert<T>): KnownRange<T> {
    const keys = keysOf(this.root, range);
    const id = [keys.from, keys.to, range.limit, ...range.fields].join(' ');
    let known = this.#ranges.get(id) as KnownRange<T> | undefined;
    if (known === undefined) {
      const contents = new RangeContents(createDigester(range, convert), range.limit);
      const { promise: hasFirstPart, resolve } = Promise.withResolvers<void>();
      const isRead = this.#readInTurn(() => this.#readRange(range, contents, resolve));
      known = { from: keys.from, to: keys.to, kind: range.kind, contents, isRead, hasFirstPart };
      this.#ranges.set(id, known);
    }
    return known;
  }

  async #readInTurn(read: () => Promise<void>): Promise<void> {
    if (this.#reading >= readsAtOnce) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    } else {
      this.#reading += 1;
    }
    try {
      await read();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) {
        this.#reading -= 1;
      } else {
        next();
      }
    }
  }

  async #readRange<T>(range: ReadRange, contents: RangeContents<T>, onFirstPart: () => void): Promise<void> {
    const values: KnownValue[] = [];
    let read = 0;
    let end = { revision: 0, total: 0 };
    try {
      for await (const page of this.#source.readPages(range, { signal: this.#signal, limit: range.limit })) {
        let turnEndMs = performance.now() + turnMs;
        for (const stored of page.objects) {
          if (performance.now() > turnEndMs) {
            await nextTurn();
            turnEndMs = performance.now() + turnMs;
          }
          this.#keep(stored, values);
          contents.add(stored, page.total ?? 0);
        }
        end = { revision: page.revision, total: page.total ?? 0 };
        read += page.objects.length;
        if (read > firstPartMax && read < Math.min(end.total, range.limit)) {
          onFirstPart();
          this.#budget?.countKeysVisited(page.objects.length);
          await this.#budget?.waitForRequest(this.#signal);
        }
      }
    } catch (error) {
      if (this.#signal.aborted || !(error instanceof EtcdError)) {
        throw error;
      }
      noteUnreadObjects(error);
      await contents.finish({ ...end, problem: error.message });
      return;
    }
    await contents.finish(end);
    this.#addSpan(range, values, end.total);
  }

  #keep({ key, value }: StoredObject, values: KnownValue[]): void {
    this.objectsRead += 1;
    this.bytesRead += value.length;
    if (this.bytesRead <= this.#keptBytesMax) {
      values.push({ key, value: storedBytesOf(value) });
    }
  }

  #addSpan(range: ReadRange, values: readonly KnownValue[], total: number): void {
    const last = values.at(-1);
    // A single object is not worth dividing the survey of its kind.
    if (last !== undefined && range.name === undefined && this.#keptBytesMax > 0) {
      const { from, to: end } = keysOf(this.root, range);
      const to = values.length < total ? keyAfter(last.key) : end;
      this.#spans = [
        ...this.#spans.filter((span) => span.to <= from || span.from >= to),
        { from, to, values },
      ];
    }
  }
}

export type RangeReader = Pick<ObjectReader, 'read'>;

function createDigester<T>(range: ReadRange, convert: Convert<T>): (stored: StoredObject) => Digest<T> {
  const { fields, word } = range;
  const selection = range.selection ?? { ...selectFields(['metadata.name', ...fields]), checksRest: true };
  return (stored) => {
    if (word !== undefined && !bufferOf(stored.value).includes(word) && !isEncrypted(stored.value)) {
      return { items: [], isUndecoded: false };
    }
    const value = describeValue(stored.value, selection);
    switch (value.kind) {
      case 'object': {
        const items = [value.tree].flatMap((tree) => convert(tree, stored));
        return { items, isUndecoded: false, damage: value.problems[0] };
      }
      case 'encrypted':
        return { items: [], isUndecoded: true, encryption: explainEncryption(value) };
      default:
        return { items: [], isUndecoded: true, damage: explainUnreadable(value) };
    }
  };
}

export const unreadObjectsGap: Gap = { probe: 'reading the objects of Kubernetes', hides: 'controllers' };

/** Leaves a gap if another attempt may read the objects. The API server and its files are examined without them. */
export function noteUnreadObjects(error: unknown): undefined {
  if (error instanceof EtcdError && ['timeout', 'unreachable', 'no-leader'].includes(error.kind)) {
    noteGap(unreadObjectsGap);
  }
}
