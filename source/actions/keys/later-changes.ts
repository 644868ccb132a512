/** Decides by revisions whether a run has made a key's change, and whether the key was changed again. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { type ReplayedKeys, replayKeys } from '../../keyspace/history/replay-keys.js';
import type { KeyRanges } from '../../keyspace/history/replay-revisions.js';
import { hasRevision } from '../plans/revision-ranges.js';
import type { UndoProof } from '../plans/undo-proof.js';
import { hasSeal, sealedChangesMin } from './batch-seal.js';
import type { LoggedRun } from './earlier-runs.js';
import type { EndedLeases } from './ended-leases.js';
import { isSameContent } from './key-change.js';
import { findLastChange, getState, type KeyTrail } from './own-undos.js';

/** Revisions, or the states of one key at them: before a run, after it, and now. */
export interface Moments<T> {
  readonly before: T;
  readonly after: T;
  readonly now: T;
}

export interface KeyCourse extends Moments<KeyValue | undefined> {
  readonly key: ByteString;
}

/** A key is `foreign` if another client has changed it, and `unproven` if that cannot be ruled out. */
export type KeyVerdict = 'untouched' | 'foreign' | 'unproven';

interface Subject {
  readonly ranges: KeyRanges;
  readonly revisions: Moments<number>;
  readonly proof: UndoProof;
  /** All runs of the audit log. */
  readonly runs: readonly LoggedRun[];
  /** True to count an unproven key as untouched. */
  readonly allowsUnproven: boolean;
}

/** Says of each revision that is large enough for a seal whether it has the run's seal. */
type Seals = ReadonlyMap<number, boolean>;

type Replay = ReplayedKeys & { readonly seals: Seals };

const isNextVersion = (before: KeyValue | undefined, after: KeyValue): boolean =>
  before === undefined
    ? after.version === 1
    : after.createRevision === before.createRevision && after.version === before.version + 1;

export class LaterChanges {
  /** Says why the first unproven key is unproven. The text can follow "because". */
  doubt: string | undefined;
  readonly #ports: Parameters<typeof replayKeys>[0];
  readonly #subject: Subject;
  /** True if no other client has written between the run's first and last revision, so that this part needs no replay. */
  readonly #isUninterrupted: boolean;
  #replay: Promise<Replay> | undefined;

  constructor(ports: Parameters<typeof replayKeys>[0], subject: Subject) {
    this.#ports = ports;
    this.#subject = subject;
    this.#isUninterrupted = subject.proof.isComplete && subject.proof.writes.length === 1;
  }

  /**
   * Replays the history for the first key that needs it. A key always gets the same verdict.
   * @param course a key that has the content that the run gave it, or has expired with the run's lease
   */
  async judge(course: KeyCourse, leases: EndedLeases): Promise<KeyVerdict> {
    const { proof, revisions } = this.#subject;
    if (proof.isComplete && course.after && !hasRevision(proof.writes, course.after.modRevision)) {
      return 'foreign';
    }
    if (this.#hasOnlyOwnChange(course)) {
      return 'untouched';
    }
    this.#replay ??= this.#readReplay();
    const { events: all, seals, lack } = await this.#replay;
    const start = this.#isUninterrupted ? 'after' : 'before';
    const trail = {
      start: { revision: revisions[start], state: course[start] },
      events: all.get(course.key) ?? [],
    };
    const last = await this.#findLastChange(trail, course, leases);
    const verdict = this.#judgeTrail(trail, last, seals);
    if (lack !== undefined && (verdict !== 'foreign' || trail.events.length === 0)) {
      return this.#doubt(lack);
    }
    return verdict === 'unproven' ? this.#doubt("nothing tells the change from another client's") : verdict;
  }

  #judgeTrail(trail: KeyTrail, last: number, seals: Seals): KeyVerdict {
    if (this.#isUninterrupted) {
      return last < 0 ? 'untouched' : 'foreign';
    }
    const { writes, isComplete } = this.#subject.proof;
    const own = trail.events.findIndex(
      ({ revision }) => seals.get(revision) === true || hasRevision(writes, revision),
    );
    if (own < 0) {
      const lacksSeal = seals.get(trail.events[0]?.revision ?? 0) === false;
      return isComplete || lacksSeal || last > 0 ? 'foreign' : 'unproven';
    }
    // The undo restores the state before the run, which is outdated if the key was changed before the run reached it.
    return own === last && isSameContent(getState(trail, own - 1), trail.start.state)
      ? 'untouched'
      : 'foreign';
  }

  /** Returns the index of the last event that this user has not taken back. The expiry of the run's lease is no change. */
  async #findLastChange(trail: KeyTrail, { after, now }: KeyCourse, leases: EndedLeases): Promise<number> {
    const { runs } = this.#subject;
    const ofLaterRuns = trail.events
      .map(({ state }) => state?.lease ?? 0n)
      .filter((id) => id !== after?.lease);
    const ended = await leases.select(ofLaterRuns);
    const newest = findLastChange(trail, runs, ended);
    return after !== undefined && now === undefined
      ? findLastChange({ ...trail, events: trail.events.slice(0, newest) }, runs, ended)
      : newest;
  }

  #doubt(reason: string): KeyVerdict {
    this.doubt ??= reason;
    return this.#subject.allowsUnproven ? 'untouched' : 'unproven';
  }

  #hasOnlyOwnChange({ before, now }: KeyCourse): boolean {
    const { proof, revisions } = this.#subject;
    if (this.#isUninterrupted && revisions.after === revisions.now) {
      return true;
    }
    return (
      now !== undefined &&
      hasRevision(proof.writes, now.modRevision) &&
      (this.#isUninterrupted || isNextVersion(before, now))
    );
  }

  async #readReplay(): Promise<Replay> {
    const { ranges, revisions, proof } = this.#subject;
    const after = this.#isUninterrupted ? revisions.after : revisions.before;
    const replayed = await replayKeys(this.#ports, ranges, { after, newest: revisions.now });
    const seals = new Map<number, boolean>();
    for (const { revision, keys } of replayed.batches) {
      // Only the deletions of a move have the seal's order.
      if (proof.seal !== undefined && keys.length >= sealedChangesMin && seals.get(revision) !== true) {
        seals.set(revision, hasSeal(proof.seal, keys));
      }
    }
    return { ...replayed, seals };
  }
}
