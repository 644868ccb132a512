/**
 * Decides by revisions whether a run of a command has made a key's change, and whether the key was changed again.
 * - The run's proof is its record in the audit log, with the ranges of its revisions. A killed run has an incomplete proof.
 * - Its seal is the order of the keys in its large transactions, which marks them without that record.
 * - A key's trail is its state at some revision, and all its events since.
 */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { type KeyEvent, type ReplayedKeys, replayKeys } from '../../keyspace/history/replay-keys.js';
import type { KeyRanges } from '../../keyspace/history/replay-revisions.js';
import { hasRevision } from '../plans/revision-ranges.js';
import type { UndoProof } from '../plans/undo-proof.js';
import { hasSeal, sealedChangesMin } from './batch-seal.js';
import type { LoggedRun } from './earlier-runs.js';
import type { EndedLeases } from './ended-leases.js';
import { isSameContent } from './key-change.js';
import { getStateBefore, type KeyTrail, listStandingEvents } from './own-undos.js';

/** Revisions, or the states of one key at them: before a run, after it, and now. */
export interface Moments<T> {
  readonly before: T;
  readonly after: T;
  readonly now: T;
}

export interface KeyCourse extends Moments<KeyValue | undefined> {
  readonly key: ByteString;
}

/**
 * An undo restores only an `untouched` key, which no client but the run has changed. A key is `foreign` if another
 * client or an earlier undo has changed it, and `unproven` if that cannot be ruled out.
 */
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

/** Says for a revision whether it has the run's seal. A revision with too few keys for a seal has no entry. */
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
  /** True if the run's revisions are one range without a gap. No other client has written during such a run. */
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
    // The content is right, but the key was written at a revision that is not the run's.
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
    const standing = await this.#listStandingEvents(trail, course, leases);
    const verdict = this.#judgeTrail(trail, standing, seals);
    // Another client's event counts even if the replay lacks further events. Every other verdict needs all events.
    if (verdict === 'foreign' && trail.events.length > 0) {
      return 'foreign';
    }
    if (lack !== undefined) {
      return this.#doubt(lack);
    }
    return verdict === 'unproven' ? this.#doubt("nothing tells the change from another client's") : verdict;
  }

  /** @param standing the events of the trail that were not taken back */
  #judgeTrail(trail: KeyTrail, standing: readonly KeyEvent[], seals: Seals): KeyVerdict {
    if (this.#isUninterrupted) {
      // This trail starts after the run, so each standing event is a later change.
      return standing.length === 0 ? 'untouched' : 'foreign';
    }
    const runEvent = trail.events.find(
      ({ revision }) => seals.get(revision) === true || hasRevision(this.#subject.proof.writes, revision),
    );
    if (runEvent === undefined) {
      return this.#judgeWithoutRunEvent(trail, standing, seals);
    }
    // The key was changed after the run's write, or that write was taken back already.
    if (runEvent !== standing.at(-1)) {
      return 'foreign';
    }
    // The undo restores the state before the run, which is outdated if the key was changed before the run reached it.
    return isSameContent(getStateBefore(trail, runEvent), trail.start.state) ? 'untouched' : 'foreign';
  }

  /** Neither the proof nor a seal shows that the run has made one of the key's events. */
  #judgeWithoutRunEvent(
    { events: [first] }: KeyTrail,
    standing: readonly KeyEvent[],
    seals: Seals,
  ): KeyVerdict {
    // A complete proof has all revisions of the run.
    if (this.#subject.proof.isComplete) {
      return 'foreign';
    }
    // A transaction of the run that is large enough for a seal would have the seal.
    if (first !== undefined && seals.get(first.revision) === false) {
      return 'foreign';
    }
    // The run changes a key only once. A single change may be the run's, or another client's.
    return standing.length > 1 ? 'foreign' : 'unproven';
  }

  /** Leaves out the events that this user has taken back, and the expiry of the lease that the run gave the key. */
  async #listStandingEvents(
    trail: KeyTrail,
    { after, now }: KeyCourse,
    leases: EndedLeases,
  ): Promise<readonly KeyEvent[]> {
    const { runs } = this.#subject;
    const otherLeases = trail.events
      .map(({ state }) => state?.lease ?? 0n)
      .filter((id) => id !== after?.lease);
    const ended = await leases.select(otherLeases);
    const standing = listStandingEvents(trail, runs, ended);
    const hasExpired = after !== undefined && now === undefined;
    if (!hasExpired) {
      return standing;
    }
    // The key's deletion is the last standing event. If all events cancel out, it is the last event of the trail.
    const upToDeletion = standing.length > 0 ? standing : trail.events;
    return listStandingEvents({ ...trail, events: upToDeletion.slice(0, -1) }, runs, ended);
  }

  #doubt(reason: string): KeyVerdict {
    this.doubt ??= reason;
    return this.#subject.allowsUnproven ? 'untouched' : 'unproven';
  }

  /** True if the revisions prove, without a replay, that only the run has changed the key. */
  #hasOnlyOwnChange({ before, now }: KeyCourse): boolean {
    const { proof, revisions } = this.#subject;
    const isLastWriter = now !== undefined && hasRevision(proof.writes, now.modRevision);
    if (this.#isUninterrupted) {
      const isClusterUnchanged = revisions.after === revisions.now;
      return isClusterUnchanged || isLastWriter;
    }
    // Another client's write before the run reached the key would have raised the key's version too.
    return isLastWriter && isNextVersion(before, now);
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
