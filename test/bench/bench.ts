/** A result of a benchmark: our value, and the peer's value from the same run. */
export interface BenchRow {
  readonly what: string;
  readonly ours: number;
  readonly peer: number;
  readonly peerName: string;
  readonly unit: string;
  /** `more` if a larger number is better. */
  readonly better: 'more' | 'less';
  readonly goal?: Goal;
  /** A bound for `ours` itself, such as memory, in place of a goal. Times depend on the machine, so they have none. */
  readonly limit?: number;
  readonly note?: string;
}

/**
 * Goals for the ratio of our value to the peer's. It is a lower limit if more is better, and an upper limit
 * otherwise.
 */
export interface Goal {
  /** Absent if there is only an aim. */
  readonly must?: number;
  readonly aim: number;
}

export interface Bench {
  readonly name: string;
  readonly summary: string;
  /**
   * @throws an error with the reason if this machine cannot run the benchmark. It is then shown as
   * `not run`.
   */
  run(report: (row: BenchRow) => void): Promise<void>;
  /** Releases what it shares with other benchmarks. Called once, after all have run. */
  release?(): Promise<void>;
}
