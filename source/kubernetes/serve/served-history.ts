import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { describeHistoryGap, type HistoryGap } from '../objects/history-gap.js';
import { ApiError } from './status.js';

/** Any safe integer has at most this many digits. With a mark before it, it still fits in an int64. */
const revisionDigits = 16;
const markMax = 900;

export const createExpiredError = (gap: HistoryGap): ApiError =>
  new ApiError(410, 'Expired', `List again, because ${describeHistoryGap(gap)}.`);

/**
 * The resource versions of lists between two discontinuities. Revisions repeat after a restore, so a plain number would not
 * say from which history a client has it. Until the revision has passed the lost history, a list's version therefore
 * begins with a mark, and all other versions up to there are expired. Clients treat a version as opaque.
 */
export class ServedHistory {
  readonly #mark: number;
  /** The newest revision of all earlier histories. */
  readonly #lostUntil: number;
  readonly #beginning: Discontinuity | undefined;
  #end: Discontinuity | undefined;

  constructor(beginning?: Discontinuity, mark = 0, lostUntil = 0) {
    this.#beginning = beginning;
    this.#mark = mark;
    this.#lostUntil = lostUntil;
  }

  /** Ends this history, and returns the next. */
  end(found: Discontinuity): ServedHistory {
    this.#end = found;
    return new ServedHistory(
      found,
      (this.#mark % markMax) + 1,
      Math.max(this.#lostUntil, found.seenRevision),
    );
  }

  formatVersion(revision: number): string {
    return this.#beginning === undefined || revision > this.#lostUntil
      ? String(revision)
      : `${this.#mark}${String(revision).padStart(revisionDigits, '0')}`;
  }

  /** Returns the revision from which a client continues, or the error that makes it list again. */
  parseVersion(version: string): number | ApiError {
    const revision = Number(version.slice(-revisionDigits));
    const gap = this.#end ?? (this.formatVersion(revision) === version ? undefined : this.#beginning);
    return gap === undefined ? revision : createExpiredError(gap);
  }

  /** @throws ApiError if further pages would be of another history */
  throwIfEnded(): void {
    if (this.#end !== undefined) {
      throw createExpiredError(this.#end);
    }
  }
}
