// One watch on all keys, shared by everything in the inspector that follows changes.

import type { WatchMessage, WatchSubscription } from '../../etcd/client/api.js';
import { getDecryptingClient } from './decrypting-client.js';
import { perSession } from './per-session.js';
import type { Services } from './services.js';

type Listener = (message: WatchMessage) => void;

/** The range of all keys. Like API servers, it asks for the previous values, too. */
const everything = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), prevKv: true };

/**
 * Distributes all changes of the cluster to its listeners. One shared watch is enough, because a second watch
 * would make the server send every value twice. The watch is open while there are listeners.
 */
export class ChangeFeed {
  readonly #services: Services;
  readonly #listeners = new Set<Listener>();
  #subscription: WatchSubscription | undefined;
  /** The message that a later listener gets first: the watch is running, or it is interrupted. */
  #state: WatchMessage | undefined;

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
    this.#subscription ??= getDecryptingClient(this.#services).watch(everything, (message) =>
      this.#report(message),
    );
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) {
        this.#close();
      }
    };
  }

  #report(message: WatchMessage): void {
    this.#state = stateAfter(this.#state, message);
    for (const listener of this.#listeners) {
      listener(message);
    }
  }

  #close(): void {
    this.#subscription?.cancel();
    this.#subscription = undefined;
    this.#state = undefined;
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
      return before?.kind === 'created' ? { ...before, revision: message.revision } : before;
    case 'hole':
      return before?.kind === 'created' ? { ...before, revision: message.toRevision } : before;
    default:
      return before;
  }
}

export const changeFeed = perSession((services) => new ChangeFeed(services));
