import { spawn } from 'node:child_process';
import type { EventEmitter } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { ReadOptions } from '../../../node-core/offline/history/log-history.js';
import {
  type Failure,
  type FromThread,
  type HistoryCall,
  type ProgramCall,
  readerArgument,
  type ToThread,
} from '../../../node-core/offline/history/thread/messages.js';
import { awaitOutcome, rebuildError } from '../../../node-core/offline/history/thread/outcome.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { lowerPriority } from '../../../node-core/shared/thread-priority.js';
import { safeText } from '../../base/text/safe-text.js';
import { EtcdError, type EtcdErrorKind } from '../../etcd/client/errors.js';
import { findOwnProgram } from '../own-program.js';

/** The program of the thread. The build sets it. Without a build, the thread loads the module. */
declare const __ETCDSCOPE_HISTORY_WORKER__: string | undefined;

/**
 * A WAL that needs more memory ends the thread, and not the program. A small young generation keeps the peak low. V8's
 * compilers keep their defaults: other flags gain a fifth at most, differ by version, and make V8 refuse our compiled
 * code.
 */
const resourceLimits = { maxOldGenerationSizeMb: 2_048, maxYoungGenerationSizeMb: 16 };

/** Node parses the text of `eval` twice, to learn its kind of module. So the program comes as data. */
const loader =
  "require('node:vm').compileFunction(require('node:worker_threads').workerData, ['require'])(require)";

const startWorker = (): Worker =>
  typeof __ETCDSCOPE_HISTORY_WORKER__ === 'string'
    ? new Worker(loader, { eval: true, workerData: __ETCDSCOPE_HISTORY_WORKER__, resourceLimits })
    : new Worker(new URL('../../../node-core/offline/history/thread/worker.ts', import.meta.url), {
        resourceLimits,
      });

/**
 * An inspector may stay open for days, so a thread ends after this time without a call. The next thread
 * builds its index again.
 */
export const idleMs = 10 * 60_000;

let spare: { readonly worker: Worker; readonly timer: NodeJS.Timeout } | undefined;

/** Starts a thread for the next history, which saves that a tenth of a second. It reads nothing until then. */
export function startSpareThread(): void {
  if (spare !== undefined) {
    return;
  }
  const worker = startWorker();
  const end = (): void => {
    if (spare?.worker === worker) {
      void takeSpare()?.terminate();
    }
  };
  spare = { worker, timer: setTimeout(end, idleMs).unref() };
  worker.on('error', end).on('exit', end).unref();
}

function takeSpare(): Worker | undefined {
  const taken = spare;
  spare = undefined;
  clearTimeout(taken?.timer);
  return taken?.worker;
}

interface PendingCall extends PromiseWithResolvers<unknown>, Pick<ReadOptions, 'onProgress'> {}

export class HistoryThread {
  readonly #worker: HistoryWorker;
  readonly #pending = new Map<number, PendingCall>();
  readonly #ending = new AbortController();
  readonly #respond: (call: ProgramCall, signal: AbortSignal) => Promise<unknown>;
  #lastId = 0;

  /** The built program runs a limited read in the background in a child process, at a low priority unless it is awaited. */
  constructor(
    respond: (call: ProgramCall, signal: AbortSignal) => Promise<unknown>,
    {
      isBackground = false,
      isAwaited,
    }: { readonly isBackground?: boolean; readonly isAwaited?: boolean | undefined } = {},
  ) {
    const isBuilt = typeof __ETCDSCOPE_HISTORY_WORKER__ === 'string';
    this.#worker =
      isBackground && isBuilt ? startHistoryProcess(isAwaited !== true) : (takeSpare() ?? startWorker());
    this.#respond = respond;
    this.#worker
      .on('message', (message: FromThread) => this.#receive(message))
      .on('error', (error) => this.end(explainCrash(error)))
      .on('exit', () => this.end(new ExpectedError('the thread that reads the WAL ended early')));
  }

  get hasEnded(): boolean {
    return this.#ending.signal.aborted;
  }

  /** Aborts when the thread ends. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  get isIdle(): boolean {
    return this.#pending.size === 0;
  }

  /** Rejects as soon as the signal aborts, however busy the thread is. */
  async call(call: HistoryCall, { signal, onProgress }: ReadOptions): Promise<unknown> {
    signal?.throwIfAborted();
    this.#lastId += 1;
    const id = this.#lastId;
    const pending = { ...Promise.withResolvers<unknown>(), onProgress };
    const abort = (): void => {
      this.#send({ type: 'abort', id });
      pending.reject(signal?.reason);
    };
    signal?.addEventListener('abort', abort, { once: true });
    this.#pending.set(id, pending);
    this.#worker.ref();
    try {
      this.#send({ type: 'call', id, call });
      return await pending.promise;
    } finally {
      signal?.removeEventListener('abort', abort);
      this.#pending.delete(id);
      if (this.isIdle) {
        this.#worker.unref();
      }
    }
  }

  /** Does not wait for the thread, because its disk may hang. */
  end(reason: unknown): void {
    this.#ending.abort();
    for (const { reject } of this.#pending.values()) {
      reject(reason);
    }
    void this.#worker.terminate();
  }

  #send(message: ToThread): void {
    this.#worker.postMessage(message);
  }

  #receive(message: FromThread): void {
    if (message.type === 'call') {
      const response = this.#respond(message.call, this.#ending.signal);
      void awaitOutcome(message.id, response).then((outcome) => this.#send(outcome));
      return;
    }
    const pending = this.#pending.get(message.id);
    if (message.type === 'progress') {
      pending?.onProgress?.(message.progress);
    } else if (message.type === 'result') {
      pending?.resolve(message.value);
    } else {
      pending?.reject(toError(message.failure));
    }
  }
}

/** A `kind` has come from this program's client, through the thread. */
function toError(failure: Failure): Error {
  return failure.kind === undefined
    ? rebuildError({ ...failure, message: safeText(failure.message) })
    : new EtcdError(failure.kind as EtcdErrorKind, failure.message, '');
}

const explainCrash = (error: unknown): unknown =>
  errorCode(error) === 'ERR_WORKER_OUT_OF_MEMORY'
    ? new ExpectedError('the index of the WAL needs more than 2 GB of memory: ask for a shorter period')
    : error;

/** The part of a `Worker` that a history uses. It emits `message`, `error` and `exit`. */
interface HistoryWorker extends EventEmitter {
  postMessage(message: ToThread): void;
  ref(): void;
  unref(): void;
  terminate(): unknown;
}

/**
 * Runs the program of the history's thread in a child process, which ends when this process does. After a thread has
 * ended, the C library keeps 20 to 50 MB of its memory. A process also has a low priority for V8's compilers.
 */
function startHistoryProcess(isLowPriority: boolean): HistoryWorker {
  const child = spawn(process.execPath, [...findOwnProgram(), readerArgument], {
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    serialization: 'advanced',
  });
  if (child.pid !== undefined && isLowPriority) {
    lowerPriority(child.pid);
  }
  child.unref();
  return Object.assign(child, {
    // A process that did not start, or has ended, reports that by its events.
    postMessage: (message: ToThread) => void (child.connected && child.send(message)),
    ref: () => child.channel?.ref(),
    unref: () => child.channel?.unref(),
    terminate: () => child.pid !== undefined && child.kill('SIGKILL'),
  });
}
