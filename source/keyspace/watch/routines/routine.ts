import type { LoggedChange } from '../log-entry.js';
import type { KeyName } from '../rows/key-name.js';
import type { Rhythm } from './rhythm.js';

/** A run is `troubled` if it has not failed itself, but one of its pods has, or cannot start. An `aborted` run was deleted before its end. */
export type RunTally = Record<'succeeded' | 'running' | 'failed' | 'aborted' | 'troubled', number>;

/** Changes that repeat and end well, and that a list shows as one row. It is replaced whenever it changes. */
export interface Routine {
  readonly kind: 'routine';
  readonly id: string;
  /** The runs of an owner such as a CronJob, the keys of a directory that come and go, or the writes of one key. */
  readonly type: 'runs' | 'queue' | 'renewal';
  readonly name: KeyName;
  readonly tally: Readonly<RunTally>;
  readonly rhythm: Rhythm | undefined;
  readonly isOverdue: boolean;
  /** The number of its newest change in the log. */
  readonly number: number;
  /** That change. Its values may have been overwritten. */
  readonly last: LoggedChange;
}

const standsOut = ({ tally, rhythm, isOverdue }: Routine): boolean =>
  isOverdue ||
  tally.failed + tally.aborted + tally.troubled > 0 ||
  (rhythm?.earlierMs ?? rhythm?.pause) !== undefined;

/**
 * Returns the routines for a list of few rows: first the routines that stand out, then the newest. They take a third of
 * the rows, and the rows that the other changes leave.
 */
export const chooseRoutines = (
  routines: readonly Routine[],
  rows: number,
  otherRows: number,
): readonly Routine[] =>
  routines
    .toSorted((one, other) => Number(standsOut(other)) - Number(standsOut(one)) || other.number - one.number)
    .slice(0, Math.max(0, Math.round(rows / 3), rows - otherRows));
