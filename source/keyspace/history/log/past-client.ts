import type { EtcdClient } from '../../../etcd/client/api.js';
import type { LogTicks } from './log-clock.js';
import type { OpenHistory } from './open-history.js';
import { Past, type PastListener } from './past.js';
import { createPastKv } from './past-kv.js';
import { watchPast } from './past-watch.js';

export interface PastClient extends EtcdClient {
  readonly past: Past;
}

export interface PastOptions extends PastListener {
  /** Limits the revisions that may open the WAL, for a client that also serves the present. */
  isWanted?(revision: number): boolean;
  /** Makes watches read no older entries for what their changes lack. Called for each page that lacks something. */
  onPartial?: (() => void) | undefined;
  /** Opens the clock for watches with `withTimes`. */
  openTicks?(signal: AbortSignal | undefined): Promise<LogTicks>;
}

/**
 * Wraps a client so that reads and watches which meet the compaction continue from the write-ahead log. Each
 * call goes to etcd first, so etcd checks the user's permissions, and the WAL stays closed while etcd has the
 * answer. Values are as stored: a decrypting client goes around this client.
 */
export function createPastClient(
  storedClient: EtcdClient,
  openHistory: OpenHistory | undefined,
  options: PastOptions = {},
): PastClient {
  const past = new Past(storedClient, openHistory, options);
  const isWanted = (revision = 0): boolean => revision > 0 && (options.isWanted?.(revision) ?? true);
  const own: Pick<PastClient, 'kv' | 'watch' | 'past'> = {
    past,
    kv: createPastKv(past, isWanted),
    watch: (watch, listener) =>
      isWanted(watch.startRevision)
        ? watchPast(
            past,
            {
              ...watch,
              openTicks: watch.withTimes ? options.openTicks : undefined,
              onPartial: options.onPartial,
            },
            listener,
          )
        : storedClient.watch(watch, listener),
  };
  return new Proxy(storedClient as PastClient, {
    get(target, name) {
      const value: unknown = Reflect.get(Object.hasOwn(own, name) ? own : target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}
