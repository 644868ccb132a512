/** Decides by revisions whether a key was changed again after a run, although it has the content that the run gave it. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { type ReplayedKeys, replayKeys } from '../../keyspace/history/replay-keys.js';
import { unaskedChangesMax } from '../../keyspace/history/replay-limit.js';
import type { KeyRanges } from '../../keyspace/history/replay-revisions.js';
import { hasWritten, type LoggedRun } from './earlier-runs.js';
import type { EndedLeases } from './former-leases.js';
import { isSameContent } from './key-change.js';
import { findLastChange, getState, type KeyTrail } from './own-undos.js';
import type { KeysPorts } from './read-keys.js';

/** Revisions, or the states of one key at them: before a run, after it, and now. */
export interface Moments<T> {
  readonly before: T;
  readonly after: T;
  readonly now: T;
}

export interface KeyCourse extends Moments<KeyValue | undefined> {
  readonly key: ByteString;
}

/** `not-by-run` means that another client made the change that the run had planned. */
export type KeyVerdict = 'untouched' | 'changed-again' | 'not-by-run';

interface Subject {
  readonly ranges: KeyRanges;
  readonly revisions: Moments<number>;
  /** Undefined if the audit log lacks the run. */
  readonly run: LoggedRun | undefined;
  /** All runs of the audit log. */
  readonly runs: readonly LoggedRun[];
}

export const isNextVersion = (before: KeyValue | undefined, after: KeyValue): boolean =>
  before === undefined
    ? after.version === 1
    : after.createRevision === before.createRevision && after.version === before.version + 1;

export const missingRun = 'your audit log on this host lacks that run';

/** The warning of a plan that cannot judge by revisions. */
export const describeContentCheck = (lack: string): string =>
  `only contents are compared, because ${lack}: the undo overlooks a write of the same value, and a key that was created and deleted`;

export class LaterChanges {
  /** Says why a key was judged by its content alone. Safe text that can follow "because". */
  lack: string | undefined;
  readonly #ports: Pick<KeysPorts, 'client' | 'signal'>;
  readonly #subject: Subject;
  #replay: Promise<ReplayedKeys & { readonly start: 'before' | 'after' }> | undefined;

  /** @param ports has a client that does not read the WAL */
  constructor(ports: Pick<KeysPorts, 'client' | 'signal'>, subject: Subject) {
    this.#ports = ports;
    this.#subject = subject;
  }

  /** Returns the revision of the key's first change after the plan, if the history shows it. */
  async findFirstRevision(key: ByteString): Promise<number | undefined> {
    const { start, events } = await this.#replayOnce();
    return start === 'before' ? events?.get(key)?.[0]?.revision : undefined;
  }

  /**
   * Replays the history for the first key that needs it. A key always gets the same verdict.
   * @param course a key that has the content that the run gave it, or has expired with the run's lease
   */
  async judge(course: KeyCourse, leases: EndedLeases): Promise<KeyVerdict> {
    const { run, runs, revisions } = this.#subject;
    if (run !== undefined && course.after !== undefined && !hasWritten(run, course.after.modRevision)) {
      return 'not-by-run';
    }
    if (this.#hasOnlyOneChange(course) || (run === undefined && course.now === undefined)) {
      return 'untouched';
    }
    const { start, events: all, lack } = await this.#replayOnce();
    this.lack ??= lack;
    const events = all?.get(course.key) ?? [];
    if (events.length === 0) {
      return 'untouched';
    }
    const trail = { start: { revision: revisions[start], state: course[start] }, events };
    const { after, now } = course;
    const ofLaterRuns = events.map(({ state }) => state?.lease ?? 0n).filter((id) => id !== after?.lease);
    const ended = await leases.select(ofLaterRuns);
    const newest = findLastChange(trail, runs, ended);
    const hasExpired = after !== undefined && now === undefined;
    const last = hasExpired
      ? findLastChange({ ...trail, events: events.slice(0, newest) }, runs, ended)
      : newest;
    if (start === 'after') {
      return last < 0 ? 'untouched' : 'changed-again';
    }
    return run === undefined ? this.#judgeUnlogged(trail, last) : judgeLogged(trail, last, run);
  }

  /** Later changes may be this operator's own changes and undos from another host. But a repeated content counts as a change. */
  #judgeUnlogged(trail: KeyTrail, last: number): KeyVerdict {
    if (last < 0 || isSameContent(getState(trail, last - 1), getState(trail, last))) {
      return last === 0 ? 'untouched' : 'changed-again';
    }
    if (last > 0) {
      this.lack ??= missingRun;
    }
    return 'untouched';
  }

  #hasOnlyOneChange({ before, after, now }: KeyCourse): boolean {
    const { run, revisions } = this.#subject;
    const [first, last] = run?.writes?.[0] ?? [];
    if (first === revisions.before + 1 && last === revisions.now) {
      return true;
    }
    // A first version may also follow the deletion of the run's own key.
    const isAnchored = before !== undefined || run?.lastRevision !== undefined;
    return (
      isAnchored && now !== undefined && now.modRevision === after?.modRevision && isNextVersion(before, now)
    );
  }

  /** A run can be too large to replay, or partly compacted. The history after its end then has to do. */
  #replayOnce() {
    const { ranges, revisions, run } = this.#subject;
    const replayFrom = async (start: 'before' | 'after') => ({
      ...(await replayKeys(this.#ports, ranges, { after: revisions[start], newest: revisions.now })),
      start,
    });
    const replay = async () => {
      const whole = (run?.applied ?? 0) > unaskedChangesMax ? undefined : await replayFrom('before');
      const isFinal = whole?.events !== undefined || run?.lastRevision === undefined;
      return whole !== undefined && isFinal ? whole : replayFrom('after');
    };
    this.#replay ??= replay();
    return this.#replay;
  }
}

function judgeLogged(trail: KeyTrail, last: number, run: LoggedRun): KeyVerdict {
  const own = trail.events.findIndex(({ revision }) => hasWritten(run, revision));
  if (own < 0) {
    return 'not-by-run';
  }
  // The undo restores the state of the plan, which is outdated if the key was changed before the run reached it.
  return own === last && isSameContent(getState(trail, own - 1), trail.start.state)
    ? 'untouched'
    : 'changed-again';
}
