// Passes changes from the shared watch on to the tree of the Keys pane.

import { fromBytes } from '../../../base/bytes/byte-string.js';
import type { WatchMessage } from '../../../etcd/client/api.js';
import { type Discontinuity, describeDiscontinuity } from '../../../etcd/client/continuity/discontinuity.js';
import { changeType } from '../../../keyspace/watch/logged-change.js';
import { changeFeed } from '../../effects/change-feed.js';
import { getReadableKeys } from '../../effects/readable-keys.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import type { KeysEvent } from '../reduce.js';
import type { KeyChange } from '../tree.js';

/**
 * The maximum number of changes that wait for the tree. Beyond it, they are dropped and the tree learns that
 * it missed some.
 */
const waitingMax = 20_000;

/** This many changes do not wait for the tick, so that the work of a tick does not grow with the backlog. */
const flushChanges = 5_000;

/** Sends all changes that the user may read to the tree, without values, at most ten times a second. */
export class KeysFeed {
  readonly #services: Services;
  readonly #ticks: ReturnType<typeof sharedTicks>;
  readonly #dispatch: (event: KeysEvent) => void;
  #waiting: KeyChange[] = [];
  /** Revision at which the feed began; undefined before that. */
  #from: number | undefined;
  #revision = 0;

  constructor(services: Services, dispatch: (event: KeysEvent) => void) {
    this.#services = services;
    this.#ticks = sharedTicks(services);
    this.#dispatch = dispatch;
    // The tree is read again at once, but decryption can delay the last old changes, and `reset` behind them.
    const stop = services.client.onDiscontinuity((found) => this.#forgetHistory(found));
    services.signal.addEventListener('abort', stop, { once: true });
    changeFeed(services).listen((message) => this.#take(message));
  }

  /** Ends the feed. The tree is read again once the next feed is live. */
  #restart(reason: string): void {
    this.#flush();
    this.#from = undefined;
    this.#waiting = [];
    this.#dispatch({ type: 'feed-changed', feed: { kind: 'refused', reason } });
  }

  #take(message: WatchMessage): void {
    const found = message.kind === 'reset' ? message.discontinuity : undefined;
    if (found?.kind === 'unknown' && found.reason === 'permissions') {
      this.#restart(describeDiscontinuity(found));
      return;
    }
    switch (message.kind) {
      case 'created':
        this.#flush();
        this.#from ??= message.revision;
        this.#reached(message.revision);
        this.#dispatch({
          type: 'feed-changed',
          feed: {
            kind: 'live',
            from: this.#from,
            revision: this.#revision,
            ...(getReadableKeys(this.#services).spans && { isRestricted: true }),
          },
        });
        return;
      case 'events':
        this.#collect(message);
        this.#reached(message.revision);
        if (this.#waiting.length >= flushChanges) {
          this.#flush();
        } else if (!this.#ticks.deferRenewals(message.events, this.#flush)) {
          this.#ticks.schedule(this.#flush);
        }
        return;
      case 'progress':
        this.#reached(message.revision);
        this.#ticks.schedule(this.#flush);
        return;
      case 'interrupted':
        this.#flush();
        this.#dispatch({ type: 'feed-changed', feed: { kind: 'cut', reason: message.error.message } });
        return;
      case 'refused':
        this.#restart(message.error.message);
        return;
      case 'reset':
        this.#forgetHistory(message.discontinuity);
        return;
      case 'hole':
        this.#flush();
        this.#reached(message.toRevision);
        this.#dispatch({ type: 'changes-missed', toRevision: message.toRevision });
        return;
    }
  }

  #forgetHistory({ kind }: Discontinuity): void {
    if (kind === 'broken') {
      this.#from = undefined;
      this.#revision = 0;
      this.#waiting = [];
    }
  }

  #reached(revision: number): void {
    this.#revision = Math.max(this.#revision, revision);
  }

  #collect({ events, revision, receivedMs: atMs }: Extract<WatchMessage, { kind: 'events' }>): void {
    if (this.#waiting.length + events.length > waitingMax) {
      this.#waiting = [];
      this.#dispatch({ type: 'changes-missed', toRevision: Math.max(this.#revision, revision) });
      return;
    }
    for (const event of events) {
      if (event.kv !== undefined) {
        const { key, modRevision, version, lease } = event.kv;
        const type = changeType(event);
        this.#waiting.push({ key: fromBytes(key), type, revision: modRevision, version, lease, atMs });
      }
    }
  }

  readonly #flush = (): void => {
    this.#ticks.cancel(this.#flush);
    if (this.#from === undefined) {
      return;
    }
    const changes = this.#waiting;
    this.#waiting = [];
    this.#dispatch({ type: 'keys-changed', changes, revision: this.#revision });
  };
}
