/** Works out the changes that take back a run, from the states of its keys before it, after it, and now. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { EndedLeases } from './ended-leases.js';
import type { KeyChange } from './key-change.js';
import { isSameContent } from './key-change.js';
import { KeyReader } from './key-reader.js';
import type { KeyCourse, KeyVerdict, LaterChanges, Moments } from './later-changes.js';
import type { KeysPorts } from './read-keys.js';

type State = KeyValue | undefined;

/** The course of one planned change. */
export interface Inversion {
  readonly source: KeyChange['source'];
  readonly courses: readonly KeyCourse[];
  /** The keys to set back. For a move, the source comes first. */
  readonly reverted: readonly KeyCourse[];
  /** A key that must stay as it is. Both keys of a move then stay, so that its value is not lost. */
  readonly kept?: { readonly key: ByteString; readonly verdict: Exclude<KeyVerdict, 'untouched'> };
}

const hasValue = (state: State, value: Uint8Array | undefined): boolean =>
  state === undefined || value === undefined ? state === value : Buffer.compare(state.value, value) === 0;

/** The run that is taken back. */
export interface UndoneRun {
  readonly revisions: Moments<number>;
  readonly later: LaterChanges;
  readonly endedLeases: EndedLeases;
}

/** Decides whether the undo sets the keys of one planned change back. A move has two keys, and any other change one. */
async function invert(
  { put, source }: KeyChange,
  courses: readonly KeyCourse[],
  run: UndoneRun,
): Promise<Inversion> {
  const written = courses.filter(({ before, after }) => before?.modRevision !== after?.modRevision);
  const differing = written.find(({ before, now }) => !isSameContent(before, now));
  const noUndo = { source, courses, reverted: [] };
  // No key was written during the run, or each written key is as before again.
  if (differing === undefined) {
    return noUndo;
  }
  const hasPlannedResult = courses.every(({ key, after }) =>
    hasValue(after, key === put?.key ? put.value : undefined),
  );
  const hasChangedContent = courses.some(({ before, after }) => !isSameContent(before, after));
  // The keys do not show the planned change, so another client has made the difference.
  if (!hasPlannedResult || !hasChangedContent) {
    return { ...noUndo, kept: { key: differing.key, verdict: 'foreign' } };
  }
  // The target of a move counts even if it is as before: another client may have deleted it to finish a job.
  for (const course of written) {
    const verdict = await judgeKey(course, run);
    if (verdict !== 'untouched') {
      return { ...noUndo, kept: { key: course.key, verdict } };
    }
  }
  // Such a target is written again. That tells the undo of an earlier change that this key's move was taken back.
  return { source, courses, reverted: written };
}

async function judgeKey(course: KeyCourse, { later, endedLeases }: UndoneRun): Promise<KeyVerdict> {
  const { after, now } = course;
  // A key that has expired with the lease that the run gave it was not deleted by another client.
  const hasExpired = after !== undefined && now === undefined && (await endedLeases.has(after.lease));
  return hasExpired || isSameContent(after, now) ? later.judge(course, endedLeases) : 'foreign';
}

const listKeys = ({ put, remove }: KeyChange): readonly ByteString[] =>
  [remove, put?.key].filter((key) => key !== undefined);

/** @param pages the changes that the run's plan had */
export async function* invertChanges(
  ports: KeysPorts,
  pages: AsyncIterable<readonly KeyChange[]> | Iterable<readonly KeyChange[]>,
  run: UndoneRun,
): AsyncGenerator<readonly Inversion[]> {
  const reader = new KeyReader(ports);
  const { revisions } = run;
  const distinct = [...new Set([revisions.before, revisions.after, revisions.now])];
  for await (const page of pages) {
    const queries = page.flatMap((change) =>
      listKeys(change).flatMap((key) => distinct.map((revision) => ({ change, key, revision }))),
    );
    let states = new Map<string, State>();
    for await (const part of reader.read(queries, ({ key, revision }) => [key, revision])) {
      // One look-up for all keys of the part, so that `judgeKey` and the caller wait for none.
      await run.endedLeases.select(part.map(([, state]) => state?.lease ?? 0n));
      const inversions: Inversion[] = [];
      for (const [{ change, key, revision }, state] of part) {
        states.set(`${revision} ${key}`, state);
        const keys = listKeys(change);
        if (states.size === keys.length * distinct.length) {
          const courses = keys.map((each) => traceKey(each, states, revisions));
          inversions.push(await invert(change, courses, run));
          states = new Map();
        }
      }
      yield inversions;
    }
  }
}

function traceKey(
  key: ByteString,
  states: ReadonlyMap<string, State>,
  revisions: Moments<number>,
): KeyCourse {
  const at = (moment: keyof Moments<number>) => states.get(`${revisions[moment]} ${key}`);
  return { key, before: at('before'), after: at('after'), now: at('now') };
}

/** Both keys of a move are one change, so that they go back in one transaction. */
export function toChange({ courses, reverted }: Inversion): KeyChange {
  const remove = reverted.find(({ before }) => before === undefined)?.key;
  const [put, secondPut] = reverted.flatMap(({ key, before }) =>
    before === undefined ? [] : { key, value: before.value, lease: before.lease },
  );
  return {
    ...(put && { put }),
    ...(secondPut && { secondPut }),
    ...(remove !== undefined && { remove }),
    expected: new Map(courses.map(({ key, now }) => [key, now?.modRevision ?? 0])),
  };
}
