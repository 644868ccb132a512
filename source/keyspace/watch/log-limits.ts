/** Limits of a log. Older entries are dropped. */
export interface LogLimits {
  readonly entries: number;
  /** Keys and values together. */
  readonly bytes: number;
}

export const logLimits: LogLimits = { entries: 10_000, bytes: 16_000_000 };
