/** The log of `--debug FILE`. There is one log for the process, so that any module can write to it. */

/** A field holds a name, an address or a number. Never pass a key, a value, a secret or free text. */
export type DebugFields = Readonly<Record<string, string | number | undefined>>;

export interface DebugLog {
  readonly path: string;
  /** Writes one line, without the fields that are undefined. Never throws. */
  event(name: string, fields?: DebugFields): void;
  /** Writes the class, the stack trace and the causes of an error. Never throws. */
  error(name: 'error' | 'defect', error: unknown): void;
}

/** undefined while debugging is off. `debugLog?.event(…)` then does not even evaluate its arguments. */
export let debugLog: DebugLog | undefined;

export function setDebugLog(log: DebugLog | undefined): void {
  debugLog = log;
}

/** Returns the milliseconds since a time of `performance.now()`, for a field. */
export const msSince = (startMs: number): string => (performance.now() - startMs).toFixed(1);
