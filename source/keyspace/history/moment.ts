/** A past revision that is shown in place of the present. */
export interface Moment {
  readonly revision: number;
  /** The time at which it was the newest. Undefined when that is not known. */
  readonly time: MomentTime | undefined;
}

/** A wall time and its possible error, in milliseconds. The error is 0 when the time was observed. */
export interface MomentTime {
  readonly atMs: number;
  readonly doubtMs: number;
}

/**
 * The revisions that may have been the newest at a time near which no clock was written. This is no `Moment`, so that
 * nobody reads at a guessed revision.
 */
export interface Candidates {
  /** The last revision that is proven to be earlier than the time. A stream starts here. */
  readonly earliest: Moment;
  /** All later revisions are proven to be later than the time. */
  readonly latestRevision: number;
  /** Wall times in milliseconds: the wanted time, and the known times around it. */
  readonly atMs: number;
  readonly beforeMs: number;
  readonly afterMs: number;
}

/** Says where the past comes from and how far back it goes: whole, and as `since Tue 14:02`. */
export interface LogOrigin {
  readonly text: string;
  readonly since: string;
}

/** A moment of which a part has come from the write-ahead log. */
export interface LoggedMoment {
  readonly revision: number;
  readonly hasGaps: boolean;
  /** Sentences about the keys that the WAL has lacked since the last report. */
  readonly newGaps: readonly string[];
  readonly origin: LogOrigin | undefined;
}
