/** Works out the changes that take back a run, from the states of its keys before it, after it, and now. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { isLeaseAlive } from './former-leases.js';
import type { KeyChange } from './key-change.js';
import { isSameContent } from './key-change.js';
import { KeyReader } from './key-reader.js';
import type { KeysPorts } from './read-keys.js';

/** Revisions, or the states of one key at them. */
export interface Moments<T> {
  readonly before: T;
  readonly after: T;
  readonly now: T;
}

type State = KeyValue | undefined;

export interface KeyCourse extends Moments<State> {
  readonly key: ByteString;
}

/** The course of one planned change. */
export interface Inversion {
  readonly source: KeyChange['source'];
  /** True if the keys were as the change wanted them after the run, and otherwise before it. */
  readonly wasApplied: boolean;
  /** The keys to set back. For a move, the source comes first. */
  readonly reverted: readonly KeyCourse[];
  /** A key that another client has changed. Both keys of a move then stay, so that its value is not lost. */
  readonly foreign: ByteString | undefined;
}

const hasValue = (state: State, value: Uint8Array | undefined): boolean =>
  state === undefined || value === undefined ? state === value : Buffer.compare(state.value, value) === 0;

/** Revisions are not compared, because the undo of a later run writes a key again. */
function invert(
  { put, source }: KeyChange,
  courses: readonly KeyCourse[],
  endedLeases: ReadonlySet<bigint>,
): Inversion {
  const wasApplied =
    courses.every(({ key, after }) => hasValue(after, key === put?.key ? put.value : undefined)) &&
    courses.some(({ before, after }) => !isSameContent(before, after));
  const differing = courses.filter(
    ({ before, after, now }) => before?.modRevision !== after?.modRevision && !isSameContent(before, now),
  );
  const isUntouched = ({ after, now }: KeyCourse): boolean =>
    isSameContent(after, now) || (now === undefined && endedLeases.has(after?.lease ?? 0n));
  const foreign = differing.find((course) => !(wasApplied && isUntouched(course)))?.key;
  return { source, wasApplied, reverted: foreign === undefined ? differing : [], foreign };
}

const listKeys = ({ put, remove }: KeyChange): readonly ByteString[] =>
  [remove, put?.key].filter((key) => key !== undefined);

/** @param pages the changes that the run's plan had */
export async function* invertChanges(
  ports: KeysPorts,
  pages: AsyncIterable<readonly KeyChange[]> | Iterable<readonly KeyChange[]>,
  revisions: Moments<number>,
): AsyncGenerator<readonly Inversion[]> {
  const reader = new KeyReader(ports);
  const endedLeases = new Set<bigint>();
  const distinct = [...new Set([revisions.before, revisions.after, revisions.now])];
  for await (const page of pages) {
    const queries = page.flatMap((change) =>
      listKeys(change).flatMap((key) => distinct.map((revision) => ({ change, key, revision }))),
    );
    let states = new Map<string, State>();
    for await (const part of reader.read(queries, ({ key, revision }) => [key, revision])) {
      const inversions: Inversion[] = [];
      for (const [{ change, key, revision }, state] of part) {
        states.set(`${revision} ${key}`, state);
        const keys = listKeys(change);
        if (states.size === keys.length * distinct.length) {
          const courses = keys.map((each) => traceKey(each, states, revisions));
          await addEndedLeases(ports, courses, endedLeases);
          inversions.push(invert(change, courses, endedLeases));
          states = new Map();
        }
      }
      yield inversions;
    }
  }
}

/** A key that has expired with the lease that the run gave it was not deleted by another client. */
async function addEndedLeases(
  ports: KeysPorts,
  courses: readonly KeyCourse[],
  ended: Set<bigint>,
): Promise<void> {
  for (const { before, after, now } of courses) {
    const lease = before !== undefined && now === undefined ? (after?.lease ?? 0n) : 0n;
    if (lease !== 0n && !ended.has(lease) && !(await isLeaseAlive(ports, lease))) {
      ended.add(lease);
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

/** A key that is created and a key that is deleted are one change, so that a move goes back in one transaction. */
export function toChanges(reverted: readonly KeyCourse[]): readonly KeyChange[] {
  const remove = reverted.find(({ before }) => before === undefined)?.key;
  const puts = reverted.flatMap(({ key, before }) =>
    before === undefined ? [] : [{ put: { key, value: before.value, lease: before.lease } }],
  );
  return remove === undefined ? puts : [{ ...puts[0], remove }];
}
