import type { Event, KeyValue } from '../../../proto/generated/mvccpb.js';
import { Event_EventType as EventType } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient, StartRevision, WatchMessage, WatchSubscription } from '../../etcd/client/api.js';
import { startAt } from '../../etcd/client/watch-start.js';
import { type CopySide, rangeOf } from './copy-side.js';

/** Changes of one or more whole revisions, or a part of a revision that is too large for one transaction. */
export interface ChangeGroup {
  /** The last change of each name. Undefined values are deletions. */
  readonly changes: ReadonlyMap<ByteString, Pick<KeyValue, 'value' | 'lease'> | undefined>;
  /** All puts, in order. */
  readonly puts: readonly KeyValue[];
  /** The last revision that is complete with this group. Undefined for a part that others follow. */
  readonly revision: number | undefined;
}

export type WatchedSide = Pick<CopySide, 'prefix'> & { readonly client: Pick<EtcdClient, 'watch'> };

interface GroupSize {
  readonly count: number;
  readonly isWhole: boolean;
}

/** With more events or bytes than this, the watch pauses until they are written. */
const waitingEventsMax = 50_000;
const waitingBytesMax = 64 * 1024 ** 2;

/** Follows the source's changes after a revision. Memory is bounded: the watch ends and resumes when writing is slow. */
export class FollowedChanges {
  readonly #side: WatchedSide;
  readonly #events: Event[] = [];
  #bytes = 0;
  #seen: number;
  #subscription: WatchSubscription | undefined;
  readonly #cut: AbortSignal | undefined;
  #hasHole = false;
  #failure: Error | undefined;
  #wake = (): void => undefined;
  /** Why no changes arrive now. Undefined while the watch is up. */
  obstacle: string | undefined;
  /** How often the watch was created. The source may have been replaced in between. */
  connections = 0;

  /** @param cut ends the changes as a hole does. It must abort before the watch delivers another history */
  constructor(side: WatchedSide, startRevision: StartRevision, cut?: AbortSignal) {
    this.#cut = cut;
    this.#side = side;
    this.#seen = startRevision - 1;
  }

  /** All changes up to this revision were received. */
  get seen(): number {
    return this.#seen;
  }

  get waiting(): number {
    return this.#events.length;
  }

  /** True when changes were compacted before they could be read, or were cut off, and all earlier ones were taken. */
  get isBroken(): boolean {
    return this.#hasEnded && this.#events.length === 0;
  }

  get #hasEnded(): boolean {
    return this.#hasHole || this.#cut?.aborted === true;
  }

  /** Takes changes for one transaction. Undefined when none wait. @throws EtcdError when the watch is refused */
  take(operationsMax: number, bytesMax: number): ChangeGroup | undefined {
    return this.#take(measureGroup(this.#events, operationsMax, bytesMax));
  }

  /** Like `take`, but ends with the first revision. */
  takeRevision(operationsMax: number): ChangeGroup | undefined {
    const revision = this.#events[0]?.kv?.modRevision;
    const end = this.#events.findIndex(({ kv }) => kv?.modRevision !== revision);
    const count = end < 0 ? this.#events.length : end;
    return this.#take({ count: Math.min(count, operationsMax), isWhole: count <= operationsMax });
  }

  #take({ count, isWhole }: GroupSize): ChangeGroup | undefined {
    if (this.#events.length === 0) {
      if (this.#failure !== undefined) {
        throw this.#failure;
      }
      this.#subscribe();
      return undefined;
    }
    const taken = this.#events.splice(0, count);
    const changes = new Map<ByteString, KeyValue | undefined>();
    for (const { type, kv } of taken) {
      if (kv !== undefined) {
        const name = fromBytes(kv.key).slice(this.#side.prefix.length);
        changes.set(name, type === EventType.DELETE ? undefined : kv);
      }
    }
    this.#bytes -= taken.reduce((sum, event) => sum + sizeOf(event), 0);
    const puts = taken.flatMap(({ type, kv }) => (type === EventType.DELETE ? [] : (kv ?? [])));
    return { changes, puts, revision: isWhole ? taken.at(-1)?.kv?.modRevision : undefined };
  }

  /** Waits for the next message, at most for this time. */
  async wait(ms: number, signal: AbortSignal): Promise<void> {
    if (this.#events.length > 0 || this.#hasEnded || this.#failure !== undefined || signal.aborted) {
      return;
    }
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
      signal.addEventListener('abort', this.#wake, { once: true });
    });
    signal.removeEventListener('abort', this.#wake);
  }

  end(): void {
    this.#subscription?.cancel();
    this.#subscription = undefined;
  }

  #subscribe(): void {
    if (this.#subscription === undefined && !this.#hasEnded) {
      const options = { ...rangeOf(this.#side), startRevision: startAt(this.#seen + 1) };
      this.#subscription = this.#side.client.watch(options, (message) => this.#receive(message));
    }
  }

  #receive(message: WatchMessage): void {
    switch (message.kind) {
      case 'created':
        this.obstacle = undefined;
        this.connections += 1;
        break;
      case 'events':
        for (const event of message.events) {
          this.#events.push(event);
          this.#bytes += sizeOf(event);
        }
        this.#seen = Math.max(this.#seen, message.revision);
        if (this.#events.length > waitingEventsMax || this.#bytes > waitingBytesMax) {
          this.end();
        }
        break;
      case 'progress':
        this.#seen = Math.max(this.#seen, message.revision);
        break;
      case 'interrupted':
        this.obstacle = message.error.message;
        break;
      case 'hole':
        this.#hasHole = true;
        this.end();
        break;
      case 'reset':
        if (this.#hasEnded) {
          this.end();
        }
        break;
      case 'refused':
        this.#failure = message.error;
        this.end();
        break;
    }
    this.#wake();
  }
}

const sizeOf = ({ kv }: Event): number => (kv === undefined ? 0 : kv.key.length + kv.value.length);

/** Finds how many events fit into one transaction: whole revisions if possible. */
function measureGroup(events: readonly Event[], operationsMax: number, bytesMax: number): GroupSize {
  let [count, whole, bytes] = [0, 0, 0];
  for (const event of events) {
    bytes += sizeOf(event);
    if (count > 0 && (count === operationsMax || bytes > bytesMax)) {
      break;
    }
    count += 1;
    if (events[count]?.kv?.modRevision !== event.kv?.modRevision) {
      whole = count;
    }
  }
  return whole > 0 ? { count: whole, isWhole: true } : { count, isWhole: false };
}
