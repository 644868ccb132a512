import type { RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import { fromBytes, keyAfter, toBytes } from '../../base/bytes/byte-string.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError } from './errors.js';
import { isCompacted } from './read-failure.js';
import type { WatchCourse } from './watch-course.js';

export interface VerifierParts {
  readonly environment: ClientEnvironment;
  /** The watches to verify. They have no filters. */
  listCourses(): readonly WatchCourse[];
  /** Reads from the member that the stream is connected to. */
  range(request: Partial<RangeRequest>): Promise<RangeResponse>;
  /** Returns false if the server's progress cannot be requested or trusted. */
  requestProgress(): boolean;
  /** Called for a watch whose keys have changed, and which has delivered nothing since. */
  onStalled(course: WatchCourse): void;
  /** Called when even the read of one key fails. */
  onReadFailed?(error: EtcdError): void;
}

/** The checks of a watch since its last message. */
interface Silence {
  readonly nextRevision: number;
  /** The range is known to have had as many keys at this revision as when the silence began. */
  countedRevision: number;
  /** The first key of the next page to check. */
  cursor: Uint8Array;
  stage: 'quiet' | 'progress-requested' | 'changed';
}

const intervalMs = 3_000;
const pageKeys = 500;
/** The pause after a check is at least this many times its duration, because a count walks the whole range. */
const pauseFactor = 100;
const pauseMaxMs = 60_000;

/**
 * Finds watches that are silent although their keys change. While the cluster's revision stands still or the server
 * confirms its progress, this costs one read of a single key. Otherwise it reads two counts and a page of keys.
 */
export class WatchVerifier {
  readonly #parts: VerifierParts;
  readonly #silences = new WeakMap<WatchCourse, Silence>();
  #stopTimer: () => void = () => {};
  #isClosed = false;

  constructor(parts: VerifierParts) {
    this.#parts = parts;
    this.#checkAfter(intervalMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTimer();
  }

  #checkAfter(pauseMs: number): void {
    const { environment } = this.#parts;
    this.#stopTimer = environment.after(pauseMs, async () => {
      const costMs = await this.#checkAll().catch((error: unknown) =>
        error instanceof EtcdError ? 0 : Promise.reject(error),
      );
      if (!this.#isClosed) {
        this.#checkAfter(Math.min(pauseMaxMs, Math.max(intervalMs, pauseFactor * costMs)));
      }
    });
  }

  /** Returns the milliseconds that the reads of ranges took, or 0 if they have found a change. */
  async #checkAll(): Promise<number> {
    const { environment, listCourses, range } = this.#parts;
    const silent = listCourses().filter((course) => this.#isSilent(course));
    const [first] = silent;
    if (first === undefined) {
      return 0;
    }
    // Messages that were waiting in the socket arrive before this response.
    const { header } = await range({ key: first.range.key, countOnly: true }).catch((error: unknown) => {
      if (error instanceof EtcdError && !this.#isClosed) {
        this.#parts.onReadFailed?.(error);
      }
      throw error;
    });
    const startMs = environment.nowMs();
    for (const course of silent) {
      await this.#check(course, header?.revision ?? 0);
    }
    const hasChange = silent.some((course) => this.#silences.get(course)?.stage === 'changed');
    return hasChange ? 0 : environment.nowMs() - startMs;
  }

  /** True if the watch has delivered nothing since the last call. */
  #isSilent(course: WatchCourse): boolean {
    const { nextRevision, range } = course;
    const known = this.#silences.get(course);
    if (known?.nextRevision === nextRevision) {
      return true;
    }
    const countedRevision = nextRevision - 1;
    this.#silences.set(course, { nextRevision, countedRevision, cursor: range.key, stage: 'quiet' });
    return false;
  }

  async #check(course: WatchCourse, revision: number): Promise<void> {
    const silence = this.#silences.get(course);
    if (this.#isClosed || silence?.nextRevision !== course.nextRevision || revision < silence.nextRevision) {
      return;
    }
    if (silence.stage === 'changed') {
      this.#parts.onStalled(course);
    } else if (silence.countedRevision < 0) {
      // The server has not confirmed the watch, so its start is not known.
      silence.countedRevision = revision;
    } else if (silence.stage === 'quiet' && this.#parts.requestProgress()) {
      silence.stage = 'progress-requested';
    } else if (await this.#hasChanged(course, silence, revision)) {
      silence.stage = 'changed';
    }
  }

  async #hasChanged({ range }: WatchCourse, silence: Silence, revision: number): Promise<boolean> {
    const { countedRevision, cursor } = silence;
    if (revision === countedRevision && cursor === range.key) {
      return false;
    }
    if (fromBytes(range.key) === '\0' && fromBytes(range.rangeEnd) === '\0') {
      // Each revision changes a key.
      return true;
    }
    const count = (at: number) => this.#parts.range({ ...range, revision: at, countOnly: true });
    const before = await count(countedRevision).catch((error: unknown) =>
      isCompacted(error) ? undefined : Promise.reject(error),
    );
    if (before !== undefined && before.count !== (await count(revision)).count) {
      return true;
    }
    const request = { ...range, key: cursor, revision, keysOnly: true, limit: pageKeys };
    const { kvs, more } = await this.#parts.range(request);
    const last = more ? kvs.at(-1) : undefined;
    silence.cursor = last === undefined ? range.key : toBytes(keyAfter(fromBytes(last.key)));
    silence.countedRevision = revision;
    return kvs.some(({ modRevision }) => modRevision >= (silence.nextRevision || countedRevision + 1));
  }
}
