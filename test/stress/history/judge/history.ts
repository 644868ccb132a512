import type {
  ChangesPage,
  LoggedRevision,
  LogHistory,
} from '../../../../node-core/offline/history/log-history.js';
import type { SeededRandom } from '../../../support/seeded-random.js';
import { allKeys, type KeyRange, type TrueChange, type Truth } from '../truth.js';
import { judgeChanges } from './changes.js';
import type { SeenEntry } from './entries.js';
import type { Knowable } from './knowable.js';
import { judgeRange } from './range.js';

export const noBase = Number.POSITIVE_INFINITY;

export interface Trial {
  readonly history: LogHistory;
  readonly truth: Truth;
  /** Waits until the truth has all that was written before the call. */
  catchUp(): Promise<unknown>;
  readonly random: SeededRandom;
  /** A revision that the member has applied, and the truth has, too. */
  readonly revision: number;
  /** The history must be exact after this revision. `noBase` without a base. */
  readonly baseRevision: number;
  /** The number of random requests of each kind. */
  readonly samples: number;
}

export interface Tally {
  /** All changes since the log's beginning, or after the base. */
  readonly all: number;
  readonly found: number;
  /** The changes that the history lacks, and whose keys no entry names. */
  readonly unnamed: number;
  /** The changes that the log can give, and those of them that the history lacks. */
  readonly knowable: number;
  readonly missing: readonly TrueChange[];
}

export const emptyTally: Tally = { all: 0, found: 0, unnamed: 0, knowable: 0, missing: [] };

export interface Verdict extends Tally {
  readonly failures: readonly string[];
}

/** Judges the revisions since `fromRevision`, for which the history need not read the whole log. */
export async function judgeRecent(trial: Trial, fromRevision: number): Promise<readonly string[]> {
  const { history, truth, random, revision, baseRevision } = trial;
  const { oldestRevision, newestRevision } = await history.reach(fromRevision);
  const failures =
    newestRevision < revision ? [`the reach ends at ${newestRevision}, before ${revision}`] : [];
  if (oldestRevision > Math.max(baseRevision, fromRevision)) {
    failures.push(`the reach begins at ${oldestRevision}, after its base`);
  }
  const drawRevision = (first: number) => first + random.below(revision - first + 1);
  for (let sample = 0; sample < trial.samples; sample += 1) {
    const from = drawRevision(Math.max(2, fromRevision));
    const values = random.pick(['none', 'new', 'both'] as const);
    const request = { ...drawRange(trial), fromRevision: from, toRevision: drawRevision(from), values };
    failures.push(...(await judgeChanges(history, truth, request, baseRevision)).failures);
    if (oldestRevision <= revision) {
      const past = {
        ...drawRange(trial),
        revision: drawRevision(Math.max(oldestRevision, fromRevision, 1)),
        limit: random.pick([0, 0, 1, 7]),
        keysOnly: random.chance(25),
        countOnly: random.chance(10),
      };
      failures.push(...(await judgeRange(trial, past, past.revision >= baseRevision)));
    }
  }
  return failures;
}

/** Judges every revision, and counts the changes that are missing although the log has them. */
export async function judgeWhole(
  trial: Trial,
  entries: readonly SeenEntry[],
  named: Knowable,
  knowable = named,
): Promise<Verdict & Pick<ChangesPage, 'holes'>> {
  const { history, truth, revision, baseRevision } = trial;
  const request = { ...allKeys, fromRevision: 2, toRevision: revision, values: 'both' } as const;
  const { failures, revisions, holes, found } = await judgeChanges(history, truth, request, baseRevision);
  const hasBase = Number.isFinite(baseRevision);
  const fromRevision = hasBase ? baseRevision + 1 : named.fromRevision;
  const due = truth.changes.filter(({ kv }) => kv.modRevision >= fromRevision && kv.modRevision <= revision);
  const isKnowable = (change: TrueChange) => hasBase || knowable.has(change);
  const lacking = due.filter((change) => !found.has(change));
  return {
    failures: [
      ...failures,
      ...revisions.flatMap((logged) => judgeEntry(logged, entries)),
      ...(await judgeRecent(trial, 0)),
    ],
    holes,
    all: due.length,
    found: due.length - lacking.length,
    unnamed: lacking.filter((change) => !named.has(change)).length,
    knowable: due.filter(isKnowable).length,
    missing: lacking.filter(isKnowable),
  };
}

/** The entry of a revision must have its user, and its puts. */
function judgeEntry(
  { revision, index, user, isLeaseEnd, changes }: LoggedRevision,
  entries: readonly SeenEntry[],
): string[] {
  const entry = entries[index - (entries[0]?.index ?? 0)];
  const hasPuts = changes.every(
    ({ isDeletion, kv }) =>
      isDeletion ||
      entry?.operations.some(
        ({ requestPut: put }) => put !== undefined && Buffer.compare(put.key, kv.key) === 0,
      ),
  );
  const isRight = hasPuts && entry?.user === user && (entry.revoked !== undefined) === isLeaseEnd;
  return isRight ? [] : [`revision ${revision} does not agree with its entry ${index}`];
}

/** Draws all keys, one key, a directory, or the keys between two. */
function drawRange({ truth, random }: Trial): KeyRange {
  const drawKey = () => Buffer.from(random.pick(truth.changes).kv.key);
  const [key, other] = [drawKey(), drawKey()].sort(Buffer.compare) as [Buffer, Buffer];
  const parent = key.subarray(0, Math.max(0, key.lastIndexOf('/')));
  return random.pick([
    allKeys,
    { key, rangeEnd: new Uint8Array() },
    { key: Buffer.concat([parent, Buffer.from('/')]), rangeEnd: Buffer.concat([parent, Buffer.from('0')]) },
    { key, rangeEnd: Buffer.concat([other, Uint8Array.of(0)]) },
  ]);
}
