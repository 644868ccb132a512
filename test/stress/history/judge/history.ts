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

export interface Trial {
  readonly history: LogHistory;
  readonly truth: Truth;
  /** Waits until the truth has all that was written before the call. */
  catchUp(): Promise<unknown>;
  readonly random: SeededRandom;
  /** A revision that the member has applied, and the truth has, too. */
  readonly revision: number;
  /** The history must be exact after this revision. Infinity without a base. */
  readonly baseRevision: number;
  /** The number of random requests of each kind. */
  readonly samples: number;
}

export interface Verdict {
  readonly failures: readonly string[];
  /** The changes that the log can give (with a base: after it), and those of them that the history lacks. */
  readonly knowable: number;
  readonly missing: readonly TrueChange[];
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
  knowable: Knowable,
): Promise<Verdict & Pick<ChangesPage, 'holes'>> {
  const { history, truth, revision, baseRevision } = trial;
  const request = { ...allKeys, fromRevision: 2, toRevision: revision, values: 'both' } as const;
  const { failures, revisions, holes, found } = await judgeChanges(history, truth, request, baseRevision);
  const fromRevision = Number.isFinite(baseRevision) ? baseRevision + 1 : 0;
  const due = truth.changes.filter(
    (change) =>
      change.kv.modRevision >= fromRevision && change.kv.modRevision <= revision && knowable.has(change),
  );
  return {
    failures: [
      ...failures,
      ...revisions.flatMap((logged) => judgeEntry(logged, entries)),
      ...(await judgeRecent(trial, 0)),
    ],
    holes,
    knowable: due.length,
    missing: due.filter((change) => !found.has(change)),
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
function drawRange({ truth, random, revision }: Trial): KeyRange {
  const drawKey = () => Buffer.from(random.pick(truth.changesAt(2 + random.below(revision - 1))).kv.key);
  const [key, other] = [drawKey(), drawKey()].sort(Buffer.compare) as [Buffer, Buffer];
  const parent = key.subarray(0, Math.max(0, key.lastIndexOf('/')));
  return random.pick([
    allKeys,
    { key, rangeEnd: new Uint8Array() },
    { key: Buffer.concat([parent, Buffer.from('/')]), rangeEnd: Buffer.concat([parent, Buffer.from('0')]) },
    { key, rangeEnd: Buffer.concat([other, Uint8Array.of(0)]) },
  ]);
}
