import { readFileSync, writeFileSync } from 'node:fs';
import { type Event, Event_EventType, KeyValue } from '../../../proto/generated/mvccpb.js';

/** A change as a watch delivered it. `previous` is the last put of its key that the watch delivered. */
export interface TrueChange {
  readonly isDeletion: boolean;
  readonly kv: KeyValue;
  readonly previous: KeyValue | undefined;
}

/** One character for each byte, so that texts sort as etcd's keys do. */
export const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export const allKeys: KeyRange = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

export function isInRange(candidate: Uint8Array, { key, rangeEnd }: KeyRange): boolean {
  const order = Buffer.compare(candidate, key);
  if (rangeEnd.length === 0) {
    return order === 0;
  }
  return (
    order >= 0 &&
    (Buffer.compare(rangeEnd, allKeys.rangeEnd) === 0 || Buffer.compare(candidate, rangeEnd) < 0)
  );
}

const toEvent = (isDeletion: boolean, kv: KeyValue): Event => ({
  type: isDeletion ? Event_EventType.DELETE : Event_EventType.PUT,
  kv,
  prevKv: undefined,
});

/** Every change of a cluster since its beginning, as watches delivered it. */
export class Truth {
  readonly #revisions: { readonly changes: readonly TrueChange[]; readonly receivedMs: number }[] = [];
  readonly #changes: TrueChange[] = [];
  readonly #keys = new Map<string, KeyValue>();

  /** An empty cluster has revision 1. */
  get revision(): number {
    return this.#revisions.length + 1;
  }

  get changes(): readonly TrueChange[] {
    return this.#changes;
  }

  /** Takes whole revisions, and ignores all but those that continue the record. So several watches can feed it. */
  take(events: readonly Event[], receivedMs: number): void {
    for (const [revision, ofRevision] of Map.groupBy(events, ({ kv }) => kv?.modRevision)) {
      if (revision === this.revision + 1) {
        this.#revisions.push({ changes: ofRevision.map((event) => this.#apply(event)), receivedMs });
      }
    }
  }

  /** Forgets the changes after a restored backup. A bump adds revisions without changes. */
  restore(revision: number, bump: number): void {
    const kept = this.#revisions.splice(0).slice(0, revision - 1);
    this.#changes.length = 0;
    this.#keys.clear();
    for (const { changes, receivedMs } of kept) {
      const events = changes.map(({ isDeletion, kv }) => toEvent(isDeletion, kv));
      this.take(events, receivedMs);
    }
    this.#revisions.push(...Array.from({ length: bump }, () => ({ changes: [], receivedMs: 0 })));
  }

  changesAt(revision: number): readonly TrueChange[] {
    return this.#revisions[revision - 2]?.changes ?? [];
  }

  /** Returns the keys of a range at a revision, ascending. */
  keysAt(revision: number, range: KeyRange): readonly KeyValue[] {
    const end = this.#changes.findIndex(({ kv }) => kv.modRevision > revision);
    const past = this.#changes.slice(0, end < 0 ? undefined : end);
    const replaced = new Set(past.map(({ previous }) => previous));
    return past
      .filter(({ isDeletion, kv }) => !isDeletion && !replaced.has(kv) && isInRange(kv.key, range))
      .map(({ kv }) => kv)
      .sort((a, b) => Buffer.compare(a.key, b.key));
  }

  /** Writes a line of JSON for each change. */
  save(path: string): void {
    const lines = this.#revisions.flatMap(({ changes, receivedMs }) =>
      changes.map(({ isDeletion, kv }) => {
        const value = Buffer.from(kv.value).toString('base64');
        return `${JSON.stringify({ ...kv, key: textOf(kv.key), lease: String(kv.lease), isDeletion, receivedMs, value })}\n`;
      }),
    );
    writeFileSync(path, lines.join(''));
  }

  static load(path: string): Truth {
    const truth = new Truth();
    const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
    const rows = lines.map((line) => JSON.parse(line));
    for (const ofRevision of Map.groupBy(rows, (row) => row.modRevision).values()) {
      const events = ofRevision.map(({ key, value, lease, isDeletion, receivedMs: _, ...numbers }) =>
        toEvent(isDeletion, {
          ...numbers,
          key: Buffer.from(key, 'latin1'),
          value: Buffer.from(value, 'base64'),
          lease: BigInt(lease),
        }),
      );
      truth.take(events, ofRevision[0].receivedMs);
    }
    return truth;
  }

  #apply({ type, kv = KeyValue.create() }: Event): TrueChange {
    const name = textOf(kv.key);
    const change = { isDeletion: type === Event_EventType.DELETE, kv, previous: this.#keys.get(name) };
    if (change.isDeletion) {
      this.#keys.delete(name);
    } else {
      this.#keys.set(name, kv);
    }
    this.#changes.push(change);
    return change;
  }
}
