import type { WatchBatch, WatchStream } from '../../../../node-core/storage/watch/types.js';
import { Event, Event_EventType } from '../../../../proto/generated/mvccpb.js';
import { type Keys, type Revisions, textOf } from '../history/revisions.js';
import type { Agenda } from '../host/agenda.js';
import type { Random } from '../host/random.js';
import { require } from '../violation.js';
import type { Seat } from './seat.js';

interface SeenEvent {
  readonly revision: number;
  readonly text: string;
  readonly previous: string | undefined;
}

const bytes = (text: string) => Buffer.from(text, 'latin1');
const anyId = -1n;

/**
 * A client that watches keys for the whole run. It loses its connection again and again, and continues at any member
 * from the revision after the last one that it has.
 */
export class Watcher {
  readonly #agenda: Agenda;
  readonly #random: Random;
  readonly #findSeat: () => Seat | undefined;
  readonly #keys: Keys;
  readonly #withPrevious: boolean;
  readonly #events: SeenEvent[] = [];
  /** Revisions that were compacted before the watcher had them. */
  readonly #gaps: { readonly from: number; readonly to: number }[] = [];
  #begin = 0;
  /** The watcher has all events before this revision. */
  #next = 0;
  #close: () => void = () => undefined;
  #stream: WatchStream | undefined;

  constructor(agenda: Agenda, random: Random, keys: Keys, findSeat: () => Seat | undefined) {
    this.#agenda = agenda;
    this.#random = random;
    this.#keys = keys;
    this.#findSeat = findSeat;
    this.#withPrevious = random.chance(0.3);
  }

  get eventCount(): number {
    return this.#events.length;
  }

  start(): void {
    this.#connect();
    this.#agenda.after(this.#random.between(100, 10_000), () => this.start());
  }

  /** Returns whether it has all events up to a revision. Asks for the progress if it does not know. */
  hasReached(revision: number): boolean {
    if (this.#next <= revision) {
      this.#stream?.requestProgress();
    }
    return this.#next > revision;
  }

  /** @throws Violation if an event is missing, doubled, late or different */
  check(revisions: Revisions): void {
    const isMissed = (revision: number) =>
      this.#gaps.some(({ from, to }) => revision >= from && revision < to);
    const expected = revisions
      .changes(this.#keys, this.#begin, this.#next)
      .filter(({ revision }) => !isMissed(revision));
    for (const [position, { revision, key, after }] of expected.entries()) {
      const seen = this.#events[position];
      const text = after === undefined ? `delete ${key}` : `put ${key} = ${after.value}`;
      require(seen?.revision === revision && seen.text === text, 'watches', () => {
        return `instead of "${text}" at revision ${revision}, a watch of ${this.#keys.start} got ${seen?.text} at ${seen?.revision}`;
      });
      const before = revisions.find(key, revision - 1)?.value;
      require(seen?.previous === undefined || seen.previous === before, 'watches', () => {
        return `"${text}" at revision ${revision} came with the previous value ${seen?.previous}, not ${before}`;
      });
    }
    require(this.#events.length === expected.length, 'watches', () => {
      return `a watch got ${this.#events.length} events up to revision ${this.#next}, not ${expected.length}`;
    });
  }

  #connect(): void {
    this.#close();
    const seat = this.#findSeat();
    const process = seat?.host.process;
    if (seat?.member === undefined || process === undefined) {
      return;
    }
    const { store, watches } = seat.member;
    let isOpen = true;
    const whileOpen = (action: () => void) => {
      if (isOpen) {
        action();
      }
    };
    const stream = watches.open({
      deliver: (batch) => {
        whileOpen(() => this.#take(batch));
        const isSlow = this.#random.chance(0.1);
        if (isSlow) {
          const resume = () => process.run(() => whileOpen(() => stream.resume()));
          this.#agenda.after(this.#random.between(1, 2_000), resume);
        }
        return !isSlow;
      },
      compacted: (_, compactRevision) =>
        whileOpen(() => {
          require(compactRevision > this.#next, 'watches', () => {
            return `a watch from revision ${this.#next} failed, though only ${compactRevision} is compacted`;
          });
          this.#gaps.push({ from: this.#next, to: compactRevision });
          this.#next = compactRevision;
          this.#agenda.after(1, () => isOpen && this.#connect());
        }),
      progress: (_, revision) =>
        whileOpen(() => {
          this.#next = Math.max(this.#next, revision + 1);
        }),
    });
    const isFirst = this.#next === 0;
    if (isFirst) {
      this.#begin = store.revision + 1;
      this.#next = this.#begin;
    }
    stream.create(anyId, {
      key: bytes(this.#keys.start),
      rangeEnd: bytes(this.#keys.end),
      startRevision: isFirst ? 0 : this.#next,
      filters: [],
      prevKv: this.#withPrevious,
      progressNotify: this.#random.chance(0.5),
      fragment: false,
    });
    this.#stream = stream;
    this.#close = () => {
      isOpen = false;
      this.#stream = undefined;
      process.run(() => stream.close());
    };
  }

  #take({ events, revision }: WatchBatch): void {
    for (const encoded of events) {
      const { type, kv, prevKv } = Event.decode(encoded);
      const [key, value, at] = [
        textOf(kv?.key ?? bytes('')),
        textOf(kv?.value ?? bytes('')),
        kv?.modRevision ?? 0,
      ];
      require(at >= this.#next, 'watches', () => `a watch from revision ${this.#next} got an event of ${at}`);
      this.#events.push({
        revision: at,
        text: type === Event_EventType.DELETE ? `delete ${key}` : `put ${key} = ${value}`,
        previous: prevKv && textOf(prevKv.value),
      });
    }
    this.#next = revision + 1;
  }
}
