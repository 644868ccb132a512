import { Worker } from 'node:worker_threads';
import { ExpectedError } from '../../shared/expected-error.js';
import type { BcryptJob, BcryptResult } from './bcrypt-job.js';
import { AuthError } from './errors.js';

/** A job for the thread. */
export interface NumberedJob {
  readonly number: number;
  readonly job: BcryptJob;
}

export interface NumberedResult extends BcryptResult {
  readonly number: number;
}

/**
 * The program of the thread. The build sets it. Without a build, the thread loads the module in this folder.
 */
declare const __ETCDSCOPE_BCRYPT_WORKER__: string | undefined;

/**
 * Limit for waiting jobs. The thread does about ten a second, so a later client would have given up before
 * its turn.
 */
const waitingMax = 256;

type Settle = Pick<ReturnType<typeof Promise.withResolvers<BcryptResult>>, 'resolve' | 'reject'>;

/**
 * Runs bcrypt on a thread, one job after the other. With etcd's cost, a job takes a tenth of a second, which
 * would block all other requests. The thread starts with the first job. It does not keep the process alive
 * while it has no job.
 */
class BcryptThread {
  #worker: Worker | undefined;
  readonly #waiting = new Map<number, Settle>();
  #lastNumber = 0;

  /** @throws AuthError if too many jobs are waiting */
  run(job: BcryptJob): Promise<BcryptResult> {
    if (this.#waiting.size >= waitingMax) {
      return Promise.reject(new AuthError('too-many-logins'));
    }
    const { promise, resolve, reject } = Promise.withResolvers<BcryptResult>();
    const worker = this.#worker ?? this.#start();
    this.#lastNumber += 1;
    this.#waiting.set(this.#lastNumber, { resolve, reject });
    worker.ref();
    worker.postMessage({ number: this.#lastNumber, job });
    return promise;
  }

  #start(): Worker {
    const worker =
      typeof __ETCDSCOPE_BCRYPT_WORKER__ === 'string'
        ? new Worker(__ETCDSCOPE_BCRYPT_WORKER__, { eval: true })
        : new Worker(new URL('./bcrypt-worker.ts', import.meta.url));
    worker.on('message', (result: NumberedResult) => {
      this.#waiting.get(result.number)?.resolve(result);
      this.#waiting.delete(result.number);
      if (this.#waiting.size === 0) {
        worker.unref();
      }
    });
    worker.on('error', (error) => this.#fail(error));
    worker.on('exit', () => this.#fail(new ExpectedError('the thread that checks passwords has ended')));
    this.#worker = worker;
    return worker;
  }

  /** Fails all waiting jobs. The next job starts a new thread. */
  #fail(error: unknown): void {
    this.#worker = undefined;
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const { reject } of waiting) {
      reject(error);
    }
  }
}

/** The members of one process share one thread. */
export const bcryptThread = new BcryptThread();
