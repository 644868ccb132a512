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
