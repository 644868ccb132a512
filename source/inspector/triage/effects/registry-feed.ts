import type { Event } from '../../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  prefixEnd,
  rangeEnd,
  rangeStart,
} from '../../../base/bytes/byte-string.js';
import type { WatchMessage } from '../../../etcd/client/api.js';
import { changeFeed } from '../../effects/change-feed.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';

interface RegistryListener {
  readonly signal: AbortSignal;
  onEvent(event: Event): void;
  /** An API server has got its master lease, or lost it. */
  onServersChanged(): void;
  /** Changes were compacted before they could be read. */
  onHole(): void;
}

/** Controllers renew their leases every 2 s. */
const silenceMinMs = 5_000;
const gapsKept = 8;

/** Passes on the changes of a registry, from the inspector's one watch, and notices when its leases fall silent. */
export class RegistryFeed {
  readonly #services: Services;
  readonly #root: ByteString;
  readonly #listener: RegistryListener;
  /** The time since which changes may be missing; undefined while the watch runs. */
  #cutAtMs: number | undefined;
  #renewedAtMs: number;
  #gapsMs: readonly number[] = [];
  #hasOwnWatch = false;

  constructor(services: Services, root: ByteString, listener: RegistryListener) {
    [this.#services, this.#root, this.#listener] = [services, root, listener];
    this.#cutAtMs = this.#renewedAtMs = services.nowMs();
    const stop = changeFeed(services).listen((message) => this.#takeShared(message));
    listener.signal.addEventListener('abort', stop, { once: true });
  }

  /** The time up to which changes are known. A lease is not old just because its renewals do not arrive. */
  get knownUntilMs(): number {
    return this.#cutAtMs ?? this.#services.nowMs();
  }

  /** True if no lease was renewed for longer than is usual in this cluster. */
  get isSilent(): boolean {
    const usualMs = Math.max(silenceMinMs, 1.5 * Math.max(0, ...this.#gapsMs));
    return this.#services.nowMs() - this.#renewedAtMs > usualMs;
  }

  /** A user who may not watch all keys may still watch the registry. */
  #takeShared(message: WatchMessage): void {
    if (this.#hasOwnWatch) {
      return;
    }
    this.#take(message);
    if (message.kind === 'refused') {
      this.#hasOwnWatch = true;
      const range = { key: rangeStart(this.#root), rangeEnd: rangeEnd(prefixEnd(this.#root)) };
      const { signal } = this.#listener;
      getDecryptingClient(this.#services).watch({ ...range, signal }, (own) => this.#take(own));
    }
  }

  #take(message: WatchMessage): void {
    switch (message.kind) {
      case 'created':
        this.#cutAtMs = undefined;
        return;
      case 'interrupted':
      case 'refused':
        this.#cutAtMs ??= this.#services.nowMs();
        return;
      case 'hole':
        this.#listener.onHole();
        return;
      case 'events':
        this.#takeEvents(message.events);
        return;
      case 'progress':
        return;
    }
  }

  #takeEvents(events: readonly Event[]): void {
    const [leases, masterLeases] = [`${this.#root}leases/`, `${this.#root}masterleases/`];
    let [isRenewed, hasOtherServers] = [false, false];
    for (const event of events) {
      this.#listener.onEvent(event);
      const key = fromBytes(event.kv?.key ?? new Uint8Array());
      isRenewed ||= key.startsWith(leases);
      // A key has version 1 when it is created, and 0 when it is deleted.
      hasOtherServers ||= key.startsWith(masterLeases) && (event.kv?.version ?? 0) <= 1;
    }
    if (isRenewed) {
      const nowMs = this.#services.nowMs();
      this.#gapsMs = [...this.#gapsMs, nowMs - this.#renewedAtMs].slice(-gapsKept);
      this.#renewedAtMs = nowMs;
    }
    if (hasOtherServers) {
      this.#listener.onServersChanged();
    }
  }
}
