import { rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import type { EtcdClient, WatchMessage, WatchSubscription } from '../../etcd/client/api.js';
import type { KeySpan } from '../../etcd/client/granted-keys.js';

type Listener = (message: WatchMessage) => void;
type MessageOf<Kind> = Extract<WatchMessage, { kind: Kind }>;

/** The watch of one span. */
interface Part {
  isLive: boolean;
  /** All changes up to this revision were delivered. Undefined until the watch is created. */
  revision: number | undefined;
  resets: number;
}

/**
 * Watches several spans as one, with previous values. Changes are in order only within a span, so the `revision` of
 * `events` says nothing about the other spans. Every other message comes once, and holds for all spans.
 */
export function watchSpans(
  client: Pick<EtcdClient, 'watch'>,
  spans: readonly KeySpan[],
  listener: Listener,
): WatchSubscription {
  let isCancelled = false;
  const merger = new MessageMerger((message) => {
    if (!isCancelled) {
      listener(message);
    }
  });
  const subscriptions = spans.map(({ from, to }) =>
    client.watch(
      { key: rangeStart(from), rangeEnd: rangeEnd(to), prevKv: 'unless-costly' },
      merger.addPart(),
    ),
  );
  return {
    cancel() {
      isCancelled = true;
      for (const subscription of subscriptions) {
        subscription.cancel();
      }
    },
  };
}

class MessageMerger {
  readonly #listener: Listener;
  readonly #parts: Part[] = [];
  #isInterrupted = false;
  #resets = 0;
  #progress = 0;
  #compactedTo = 0;
  /** A hole waits for `created`, which would otherwise claim afterwards that nothing was lost. */
  #hole: MessageOf<'hole'> | undefined;

  constructor(listener: Listener) {
    this.#listener = listener;
  }

  addPart(): Listener {
    const part: Part = { isLive: false, revision: undefined, resets: 0 };
    this.#parts.push(part);
    return (message) => {
      if (message.kind === 'reset') {
        this.#takeReset(part, message);
      } else if (part.resets === this.#resets) {
        // Decryption can delay a span's messages of the old history until after the reset of another span.
        this.#take(part, message);
      }
    };
  }

  get #isLive(): boolean {
    return this.#parts.every(({ isLive }) => isLive);
  }

  get #revisions(): readonly number[] {
    return this.#parts.map(({ revision = 0 }) => revision);
  }

  #take(part: Part, message: Exclude<WatchMessage, { kind: 'reset' }>): void {
    switch (message.kind) {
      case 'created':
        part.isLive = true;
        part.revision = message.revision;
        if (this.#isLive) {
          this.#isInterrupted = false;
          this.#listener({ ...message, revision: Math.max(...this.#revisions) });
          this.#reportHole();
        }
        return;
      case 'events':
        part.revision = message.revision;
        this.#listener(message);
        return;
      case 'progress':
        part.revision = message.revision;
        this.#reportProgress();
        return;
      case 'hole':
        part.revision = message.toRevision;
        this.#takeHole(message);
        return;
      case 'interrupted':
      case 'refused':
        part.isLive = false;
        if (!this.#isInterrupted || message.kind === 'refused') {
          this.#isInterrupted = true;
          this.#listener(message);
        }
        return;
    }
  }

  #takeReset(part: Part, message: MessageOf<'reset'>): void {
    part.resets += 1;
    if (part.resets <= this.#resets) {
      return;
    }
    this.#resets = part.resets;
    [this.#progress, this.#compactedTo, this.#hole] = [0, 0, undefined];
    for (const each of this.#parts) {
      each.isLive = false;
      // A watch that was never created gets no reset.
      each.resets = each.revision === undefined ? this.#resets : each.resets;
    }
    this.#listener(message);
  }

  #reportProgress(): void {
    const revision = Math.min(...this.#revisions);
    if (this.#isLive && revision > this.#progress) {
      this.#progress = revision;
      this.#listener({ kind: 'progress', revision });
    }
  }

  /** The first hole of a compaction includes what the spans that are further behind may have lost. */
  #takeHole(hole: MessageOf<'hole'>): void {
    if (hole.toRevision <= this.#compactedTo) {
      return;
    }
    this.#compactedTo = hole.toRevision;
    const starts = this.#parts.map(({ revision = hole.toRevision }) => revision + 1);
    this.#hole = { ...hole, fromRevision: Math.min((this.#hole ?? hole).fromRevision, ...starts) };
    this.#reportHole();
  }

  #reportHole(): void {
    const hole = this.#hole;
    if (hole !== undefined && this.#isLive) {
      this.#hole = undefined;
      this.#listener(hole);
    }
  }
}
