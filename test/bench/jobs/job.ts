import type { Goal } from '../bench.js';
import type { DataSet } from './data-sets.js';

/** One way to do a job. Its scripts are bash, and have the variables of `Stage` and the functions of `prelude.sh`. */
export interface Side {
  /** Runs first, and is not timed. */
  readonly prepare?: string;
  /** The timed part. Its output, or the inspector's last screen, goes to the file `out`. */
  readonly run: string | Session;
  /** Prints the result in a form that is the same for both sides. It is not timed. */
  readonly result: string;
  /** True if the cluster must be restored afterwards. */
  readonly isChange?: boolean;
}

/** What a user does in the inspector. Only the last step is timed. Costs and plans are confirmed when they appear. */
export type Session = readonly (readonly [keys: string, until: RegExp])[];

/** A peer runs once for all jobs that share it. */
export interface Peer extends Side {
  readonly name: string;
}

export interface Job extends Side {
  /** `ETCDSCOPE_BENCH_JOBS` chooses jobs by this name. */
  readonly name: string;
  readonly data: DataSet;
  readonly peer: Peer;
  /** Holds at the full size, on the default cluster. */
  readonly goal?: Goal;
}
