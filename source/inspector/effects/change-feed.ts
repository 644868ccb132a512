// One watch on all keys, shared by everything in the inspector that follows changes.

import { isDeepStrictEqual } from 'node:util';
import { allKeys } from '../../base/bytes/byte-string.js';
import type { WatchMessage, WatchSubscription } from '../../etcd/client/api.js';
import { joinGrants, type KeySpan } from '../../etcd/client/granted-keys.js';
import { getDecryptingClient } from './decrypting-client.js';
import { perSession } from './per-session.js';
import { getReadableKeys } from './readable-keys.js';
import type { Services } from './services.js';
import { watchSpans } from './watch-spans.js';

type Listener = (message: WatchMessage) => void;

/** The range of all keys. Like API servers, it asks for the previous values, too. */
const everything = { ...allKeys, prevKv: 'unless-costly' } as const;

/** Each span that a limited user may read takes a watch. With more spans, the feed is refused. */
const spansMax = 100;

/**
 * Distributes all changes of the cluster to its listeners. One shared watch is enough, because a second watch
 * would make the server send every value twice. The watch is open while there are listeners.
 *
 * If the user may not watch all keys, the feed follows the readable spans, in the order that `watchSpans` describes.
 * Listeners get a `reset` when these spans change.
 */
export class ChangeFeed {
  readonly #services: Services;
  readonly #listeners = new Set<Listener>();
  #subscription: WatchSubscription | undefined;
  /** The message that a later listener gets first: the watch is running, or it is interrupted. */
  #state: WatchMessage | undefined;
  /** The watches of a user who may not watch all keys. */
  #limited: { readonly spans: readonly KeySpan[]; readonly subscription: WatchSubscription } | undefined;
  /** The newest revision that listeners have got. */
  #seenRevision: number | undefined;
  /** True if the next `created` comes from other watches than the last one. */
  #isReplaced = false;

  constructor(services: Services) {
    this.#services = services;
    services.signal.addEventListener('abort', () => this.#close(), { once: true });
  }

  /** A new listener gets all changes after this revision. Undefined unless the watch is running. */
  get revision(): number | undefined {
    return this.#state?.kind === 'created' ? this.#state.revision : undefined;
  }

  /** @returns a function that removes the listener. */
  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    if (this.#state !== undefined) {
      listener(this.#state);
    }
    this.#subscription ??= this.#watchAll();
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) {
        this.#close();
      }
    };
  }

  /** Reads the user's roles again if the feed does not cover `wanted`, because etcd announces no new permission. */
  requestSpan(wanted: KeySpan): void {
    if (this.#limited?.spans.some(({ from, to }) => from <= wanted.from && wanted.to <= to) === false) {
      this.#renewWatch();
    }
  }

  #renewWatch(): void {
    this.#subscription?.cancel();
    this.#subscription = this.#watchAll();
  }

  /** The client repeats a refused watch, and so notices when the user may read all keys. */
  #watchAll(): WatchSubscription {
    return getDecryptingClient(this.#services).watch(everything, (message) => {
      if (message.kind === 'created') {
        this.#endLimited();
        getReadableKeys(this.#services).set(undefined);
      }
      this.#followGrants(message);
      if (this.#limited === undefined) {
        this.#report(message);
      }
    });
  }

  /** Replaces the watches if a refusal shows that other spans are readable. */
  #followGrants(message: WatchMessage): void {
    if (message.kind !== 'refused' || message.error.grants === undefined) {
      return;
    }
    const spans = joinGrants(message.error.grants, 'mayRead');
    if (!isDeepStrictEqual(spans, this.#limited?.spans)) {
      this.#endLimited();
      if (spans.length > 0 && spans.length <= spansMax) {
        this.#startLimited(spans);
      }
      getReadableKeys(this.#services).set(spans);
    }
  }

  #startLimited(spans: readonly KeySpan[]): void {
    if (this.#seenRevision !== undefined && !this.#isReplaced) {
      // The old watch of all keys would resume where it was refused, and repeat the changes of the spans.
      this.#renewWatch();
    }
    const subscription = watchSpans(getDecryptingClient(this.#services), spans, (message) => {
      this.#followGrants(message);
      if (this.#limited === undefined || this.#limited.spans === spans) {
        this.#report(message);
      }
    });
    this.#limited = { spans, subscription };
    this.#isReplaced = true;
    this.#state = undefined;
  }

  #endLimited(): void {
    this.#isReplaced ||= this.#limited !== undefined;
    this.#limited?.subscription.cancel();
    this.#limited = undefined;
  }

  #report(message: WatchMessage): void {
    if (message.kind === 'created' && this.#isReplaced) {
      this.#isReplaced = false;
      if (this.#seenRevision !== undefined) {
        const revisions = { seenRevision: this.#seenRevision, revision: message.revision };
        this.#report({
          kind: 'reset',
          discontinuity: { kind: 'unknown', reason: 'permissions', ...revisions },
        });
      }
    }
    this.#state = stateAfter(this.#state, message);
    this.#seenRevision = this.revision ?? this.#seenRevision;
    // A listener that is added meanwhile starts with the state after this message.
    for (const listener of [...this.#listeners]) {
      if (this.#listeners.has(listener)) {
        listener(message);
      }
    }
  }

  #close(): void {
    this.#endLimited();
    this.#subscription?.cancel();
    this.#subscription = undefined;
    this.#state = undefined;
    this.#seenRevision = undefined;
  }
}

/** The first message for a later listener: `created` at the latest revision, or the interruption. */
function stateAfter(before: WatchMessage | undefined, message: WatchMessage): WatchMessage | undefined {
  switch (message.kind) {
    case 'created':
    case 'interrupted':
    case 'refused':
      return message;
    case 'events':
    case 'progress':
    case 'hole': {
      const revision = message.kind === 'hole' ? message.toRevision : message.revision;
      return before?.kind === 'created' && revision > before.revision ? { ...before, revision } : before;
    }
    case 'reset':
      return before?.kind === 'created' ? undefined : before;
  }
}

export const changeFeed = perSession((services) => new ChangeFeed(services));
