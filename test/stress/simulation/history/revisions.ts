import type { StoredEvent } from '../../../../node-core/storage/mvcc/types.js';
import { Event_EventType, KeyValue } from '../../../../proto/generated/mvccpb.js';
import { require } from '../violation.js';

/** A living key after one of its changes. */
export interface KeyState {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: bigint;
}

/** A change of one key. `after` is undefined for a deletion. */
export interface Change {
  readonly revision: number;
  readonly key: string;
  readonly after: KeyState | undefined;
}

/** Half-open range of keys. */
export interface Keys {
  readonly start: string;
  readonly end: string;
}

/**
 * The revisions of a cluster, as the first member that applied each of them reported it. All members must report the
 * same. Responses to clients are compared with it.
 */
export class Revisions {
  readonly #reported = new Map<number, readonly StoredEvent[]>();
  readonly #changes: Change[] = [];
  readonly #keys = new Map<string, Change[]>();
  /** Revision of each written value. Clients write each value once. */
  readonly #values = new Map<string, number>();
  /** Called with each change once, when the first member has applied it. */
  onChange: (key: string, isDeletion: boolean) => void = () => undefined;
  last = 1;

  /** Takes a revision that a member has applied. */
  report(member: string, revision: number, events: readonly StoredEvent[]): void {
    const known = this.#reported.get(revision);
    if (known === undefined) {
      this.#reported.set(revision, events);
      this.last = Math.max(this.last, revision);
      for (const { type, kv } of events) {
        this.onChange(textOf(kv.key), type === Event_EventType.DELETE);
      }
      return;
    }
    const isSame = events.length === known.length && events.every((event, i) => areEqual(event, known[i]));
    require(isSame, 'state machine safety', () => {
      return `${member} has another revision ${revision}: ${events.map(describe)}, not ${known.map(describe)}`;
    });
  }

  /** Puts the reported revisions together. Call it before the reads below. */
  assemble(): void {
    for (let revision = 2; revision <= this.last; revision += 1) {
      const events = this.#reported.get(revision);
      require(events !== undefined, 'state machine safety', () => `no member reported revision ${revision}`);
      for (const event of events ?? []) {
        this.#add(revision, event);
      }
    }
  }

  /** Replays a change by etcd's rules for revisions and versions. */
  #add(revision: number, { type, kv }: StoredEvent): void {
    const key = textOf(kv.key);
    const before = this.find(key, revision);
    const isDeletion = type === Event_EventType.DELETE;
    const { createRevision, modRevision, version, lease, value } = KeyValue.decode(kv.bytes);
    const expected = isDeletion
      ? [revision, 0, 0]
      : [revision, before?.createRevision ?? revision, (before?.version ?? 0) + 1];
    const found = [modRevision, createRevision, version];
    require(found.join() === expected.join() &&
      (before !== undefined || !isDeletion), 'state machine safety', () => {
      return `key ${key} has revisions and version ${found} at ${revision}, and should have ${expected}`;
    });
    const text = textOf(value);
    const after = isDeletion ? undefined : { key, value: text, createRevision, modRevision, version, lease };
    if (!isDeletion) {
      const earlier = this.#values.get(text);
      require(earlier === undefined, 'state machine safety', () => {
        return `write ${text} was applied at revisions ${earlier} and ${revision}`;
      });
      this.#values.set(text, revision);
    }
    const change = { revision, key, after };
    this.#changes.push(change);
    const ofKey = this.#keys.get(key) ?? [];
    ofKey.push(change);
    this.#keys.set(key, ofKey);
  }

  /** Returns a key as it was after a revision. */
  find(key: string, revision: number): KeyState | undefined {
    return this.#keys.get(key)?.findLast((change) => change.revision <= revision)?.after;
  }

  /** Returns the living keys of a range as they were after a revision, sorted. */
  range(keys: Keys, revision: number): readonly KeyState[] {
    return [...this.#keys.keys()]
      .filter((key) => isWithin(key, keys))
      .sort()
      .flatMap((key) => this.find(key, revision) ?? []);
  }

  /** Returns the changes of a range in `[from, to)`, in order. */
  changes(keys: Keys, from: number, to: number): readonly Change[] {
    return this.#changes.filter(
      ({ revision, key }) => revision >= from && revision < to && isWithin(key, keys),
    );
  }

  /** Returns the revision that wrote a value. Undefined if the write was never applied. */
  revisionOf(value: string): number | undefined {
    return this.#values.get(value);
  }
}

export function isWithin(key: string, { start, end }: Keys): boolean {
  return key >= start && key < end;
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

function areEqual(event: StoredEvent, other: StoredEvent | undefined): boolean {
  return (
    other !== undefined && event.type === other.type && Buffer.compare(event.kv.bytes, other.kv.bytes) === 0
  );
}

function describe({ type, kv }: StoredEvent): string {
  return type === Event_EventType.DELETE
    ? `deletion of ${textOf(kv.key)}`
    : `${textOf(kv.key)} = ${textOf(KeyValue.decode(kv.bytes).value)}`;
}
