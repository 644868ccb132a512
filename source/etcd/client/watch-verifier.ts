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
  /** When a part of a batch last arrived on the stream. */
  getLastFragmentMs(): number;
  /** The wait before the previous stream was left, or 0 if all watches have advanced since. */
  getLastWaitMs(): number;
  /** Called for the watches whose keys have changed, and which have delivered nothing since. */
  onStalled(courses: readonly WatchCourse[], waitedMs: number): void;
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
  /** The revision at which the first page was last checked. A later change can lie before the cursor. */
  firstPageRevision: number;
  isProgressRequested: boolean;
  /** A change that was not delivered: when it was found, and how long the member may need to send it. */
  change?: { readonly foundMs: number; readonly timeoutMs: number };
}

const intervalMs = 3_000;
const pageKeys = 500;
/** The pause after a check is at least this many times its duration, because a count walks the whole range. */
const pauseFactor = 100;
const pauseMaxMs = 60_000;

/** etcd reads the previous value of each key before it sends the first event of a revision. */
const timeoutPerKeyMs = 0.5;
/** A slow member gets this many times the duration of a check. */
const timeoutFactor = 10;
/** About the time that it takes to find a stall. */
const waitMinMs = 10_000;
/** Each wait for the same revision is this many times the previous one. */
const backoffFactor = 4;

/**
 * Finds watches that are silent although their keys change. While the cluster's revision stands still or the server
 * confirms its progress, this costs one read of a single key. Otherwise it reads two counts and a page of keys.
 * It may not write a test key, and `min_mod_revision` would make etcd read the whole range.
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
    const changed = silent.filter((course) => this.#findChange(course) !== undefined);
    const askedMs = environment.nowMs();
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
    this.#reportStall(changed, silent, environment.nowMs() - askedMs);
    const hasChange = silent.some((course) => this.#findChange(course) !== undefined);
    return hasChange ? 0 : environment.nowMs() - startMs;
  }

  #findChange(course: WatchCourse): Silence['change'] {
    const silence = this.#silences.get(course);
    return silence?.nextRevision === course.nextRevision ? silence.change : undefined;
  }

  /**
   * Reports a stall unless the member may still be working, because a new stream makes it start that work again.
   * One large revision holds up all watches of a stream, so the longest timeout counts for all.
   * @param changed the watches whose change was found by an earlier check
   */
  #reportStall(changed: readonly WatchCourse[], silent: readonly WatchCourse[], checkMs: number): void {
    const { environment, getLastFragmentMs, getLastWaitMs, onStalled } = this.#parts;
    const stalled = silent.filter((course) => this.#findChange(course) !== undefined);
    if (this.#isClosed || !stalled.some((course) => changed.includes(course))) {
      return;
    }
    const changes = stalled.flatMap((course) => this.#findChange(course) ?? []);
    const timeoutMs = Math.max(
      backoffFactor * getLastWaitMs(),
      timeoutFactor * checkMs,
      ...changes.map((change) => change.timeoutMs),
    );
    const nowMs = environment.nowMs();
    const waitedMs = nowMs - Math.min(...changes.map(({ foundMs }) => foundMs));
    if (waitedMs >= timeoutMs && nowMs - getLastFragmentMs() >= Math.max(waitMinMs, timeoutMs)) {
      onStalled(stalled, Math.max(waitMinMs, waitedMs));
    }
  }

  /** True if the watch has delivered nothing since the last call. */
  #isSilent(course: WatchCourse): boolean {
    const { nextRevision, range } = course;
    const known = this.#silences.get(course);
    if (known?.nextRevision === nextRevision) {
      return true;
    }
    const countedRevision = nextRevision - 1;
    this.#silences.set(course, {
      nextRevision,
      countedRevision,
      cursor: range.key,
      firstPageRevision: countedRevision,
      isProgressRequested: false,
    });
    return false;
  }

  async #check(course: WatchCourse, revision: number): Promise<void> {
    const silence = this.#silences.get(course);
    if (this.#isClosed || silence?.nextRevision !== course.nextRevision || revision < silence.nextRevision) {
      return;
    }
    if (silence.change !== undefined) {
      return;
    }
    if (silence.countedRevision < 0) {
      // The server has not confirmed the watch, so its start is not known.
      silence.countedRevision = revision;
      silence.firstPageRevision = revision;
    } else if (!silence.isProgressRequested && this.#parts.requestProgress()) {
      silence.isProgressRequested = true;
    } else {
      const { environment } = this.#parts;
      const startMs = environment.nowMs();
      const keys = await this.#countChanged(course, silence, revision);
      if (keys > 0) {
        const foundMs = environment.nowMs();
        const timeoutMs = Math.max(timeoutPerKeyMs * keys, timeoutFactor * (foundMs - startMs));
        silence.change = { foundMs, timeoutMs };
      }
    }
  }

  /** Returns how many keys have changed at least. */
  async #countChanged({ range }: WatchCourse, silence: Silence, revision: number): Promise<number> {
    const { countedRevision, cursor } = silence;
    const isFirstPage = cursor === range.key;
    if (isFirstPage && revision === silence.firstPageRevision) {
      return 0;
    }
    const isAllKeys = fromBytes(range.key) === '\0' && fromBytes(range.rangeEnd) === '\0';
    const count = (at: number) => this.#parts.range({ ...range, revision: at, countOnly: true });
    const before = await count(countedRevision).catch((error: unknown) =>
      isAllKeys || isCompacted(error) ? undefined : Promise.reject(error),
    );
    const difference = before === undefined ? 0 : Math.abs(before.count - (await count(revision)).count);
    if (difference > 0 || isAllKeys) {
      // Each revision changes a key.
      return Math.max(1, difference);
    }
    const request = { ...range, key: cursor, revision, keysOnly: true, limit: pageKeys };
    const { kvs, more } = await this.#parts.range(request);
    const last = more ? kvs.at(-1) : undefined;
    silence.cursor = last === undefined ? range.key : toBytes(keyAfter(fromBytes(last.key)));
    silence.countedRevision = revision;
    if (isFirstPage) {
      silence.firstPageRevision = revision;
    }
    return kvs.filter(({ modRevision }) => modRevision >= (silence.nextRevision || countedRevision + 1))
      .length;
  }
}
