/** One line of a program's output, without the envelope of the container runtime or the journal. */
export interface LogLine {
  readonly text: string;
  /** The wall time in the envelope. */
  readonly atMs: number | undefined;
  /** True for the journal's priority `crit`. It is the only mark of a fatal line of etcd 3.4 under systemd. */
  readonly isCritical?: boolean;
  /** True when systemd wrote the line about the unit. */
  readonly isOfSystemd?: boolean;
}

/** The end of one file, or one invocation of a unit. It may hold several runs of the program. */
export interface LogPart {
  /** A file, or a unit. */
  readonly source: string;
  /** The pod's directory. A changed manifest makes a new directory. */
  readonly pod?: string;
  readonly lines: readonly LogLine[];
  /** True when earlier lines were not read. */
  readonly isCut: boolean;
  /** True when `--log-level` hides the lines that mark a start, a stop, and that etcd serves. */
  readonly isQuiet?: boolean;
  /** The boot of the host, if the log is a journal. */
  readonly bootId?: string;
  /** The number of restarts before it, as the kubelet counts them. */
  readonly restarts?: number;
}

export interface Log {
  /** The oldest first. */
  readonly parts: readonly LogPart[];
  /** The reason why there are no parts, or why some are missing. */
  readonly problem?: string | undefined;
  /** True if a log exists and could not be read, so that the parts may lack a run. */
  readonly hasUnread?: boolean;
}

/** The first lines of Go's traces. */
export const traceHeads = ['panic: ', 'fatal error: ', 'unexpected fault address ', 'SIGABRT: ', 'SIGQUIT: '];

export const isTraceHead = (text: string): boolean => traceHeads.some((head) => text.startsWith(head));

/** journald may have removed the tab before a frame's file. */
export const isTraceFrame = (text: string): boolean => /^\s{0,8}\S{1,300}\.go:\d+ \+0x/u.test(text);

/** Parses a JSON object. Undefined for anything else. */
export function parseObject(text: string): Readonly<Record<string, unknown>> | undefined {
  if (!text.startsWith('{')) {
    return undefined;
  }
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function parseTime(text: unknown): number | undefined {
  const ms = typeof text === 'string' && /^\d{4}-\d\d-\d\d[T ]/u.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
}
