/** The origins of figures: the members' probe, the shared watch, and the counts of the Keys tile. */
export type Source = 'probe' | 'watch' | 'counts';

export interface Staleness {
  /** For each overdue source, the wall time at which it was last known to be current. */
  readonly sinceMs: { readonly [Each in Source]?: number | undefined };
  /** Advances only while a source is overdue, so that time alone draws nothing. */
  readonly nowMs: number;
}

export const allCurrent: Staleness = { sinceMs: {}, nowMs: 0 };

/** Returns the age of a figure in milliseconds; undefined if all its sources are current. */
export function findAge({ sinceMs, nowMs }: Staleness, sources: readonly Source[]): number | undefined {
  const oldestMs = sources.reduce((oldest, source) => Math.min(oldest, sinceMs[source] ?? oldest), Infinity);
  return oldestMs === Infinity ? undefined : Math.max(0, nowMs - oldestMs);
}
