import type { BackupFault, LogHistory, ReadOptions } from '../../../node-core/offline/history/log-history.js';
import type {
  HistoryCall,
  LogSources,
  ProgramCall,
} from '../../../node-core/offline/history/thread/messages.js';
import { boundHeap } from '../../base/heap-bounds.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import type { OpenedHistory } from '../../keyspace/history/log/open-history.js';
import { HistoryThread, idleMs } from './history-thread.js';

/** The pages of keys pass through the program's thread. A million keys would grow its heap by 200 MB. */
const manyKeys = 100_000;

interface HistoryOptions {
  readonly onBackupFault?: (backup: BackupFault) => void;
  readonly isBackground?: boolean;
  readonly isAwaited?: boolean | undefined;
}

/** A history whose work is done on a thread, so that no key press waits for it. */
export class ThreadedHistory implements OpenedHistory {
  walDirectory: string | undefined;
  readonly #client: Pick<EtcdClient, 'kv' | 'maintenance' | 'auth'>;
  readonly #findSources: (signal: AbortSignal) => Promise<LogSources>;
  readonly #options: HistoryOptions;
  #thread: HistoryThread | undefined;
  /** The result of a search that began before the thread asked for it. */
  #earlySources: Promise<LogSources> | undefined;
  #idle: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** @param findSources is called whenever the WAL must be opened */
  constructor(
    storedClient: Pick<EtcdClient, 'kv' | 'maintenance' | 'auth'>,
    findSources: (signal: AbortSignal) => Promise<LogSources>,
    options: HistoryOptions = {},
  ) {
    this.#client = storedClient;
    this.#findSources = findSources;
    this.#options = options;
  }

  /** Rejects with a sentence if no directory has the cluster's current log. */
  async open(): Promise<void> {
    this.walDirectory = await this.#call<string>({ method: 'open' });
  }

  readonly reach: LogHistory['reach'] = (revision, options) =>
    this.#call({ method: 'reach', revision }, options);

  readonly range: LogHistory['range'] = (request, options) =>
    this.#call({ method: 'range', request }, options);

  readonly changes: LogHistory['changes'] = (request, options) =>
    this.#call({ method: 'changes', request }, options);

  readonly marks: LogHistory['marks'] = (revision, options) =>
    this.#call({ method: 'marks', revision }, options);

  async close(): Promise<void> {
    this.#isClosed = true;
    this.endThread();
  }

  async #call<Value>(call: HistoryCall, options: ReadOptions = {}): Promise<Value> {
    if (this.#isClosed) {
      throw createClosedError();
    }
    if (this.#thread?.hasEnded !== false) {
      this.#thread = new HistoryThread((asked, signal) => this.#respond(asked, signal), this.#options);
      this.#earlySources = this.#findSources(this.#thread.signal);
      // The thread may end before it asks.
      this.#earlySources.catch(() => undefined);
    }
    const thread = this.#thread;
    clearTimeout(this.#idle);
    try {
      return (await thread.call(call, options)) as Value;
    } finally {
      if (thread.isIdle && !thread.hasEnded) {
        clearTimeout(this.#idle);
        this.#idle = setTimeout(() => this.endThread(), idleMs).unref();
      }
    }
  }

  /** Rejects the running calls. The next call looks for the WAL again. */
  endThread(): void {
    clearTimeout(this.#idle);
    this.#thread?.end(createClosedError());
  }

  async #respond(call: ProgramCall, signal: AbortSignal): Promise<unknown> {
    switch (call.method) {
      case 'sources': {
        const early = this.#earlySources;
        this.#earlySources = undefined;
        return early ?? this.#findSources(signal);
      }
      case 'backupFault':
        return this.#options.onBackupFault?.(call.backup);
      case 'status':
        return this.#client.maintenance.status({ signal, unexplained: true });
      case 'isAuthOff':
        return this.#client.auth.isOff({ signal });
      case 'range': {
        const response = await this.#client.kv.range(call.request, { signal });
        if (response.count > manyKeys) {
          boundHeap();
        }
        return response;
      }
    }
  }
}

const createClosedError = (): EtcdError => new EtcdError('cancelled', 'The history was closed.', '');
