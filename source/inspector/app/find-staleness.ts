import type { KeysState } from '../keys/reduce.js';
import { findOverdueProbe, type MembersState } from '../members/reduce.js';
import { isCutOff, type OverviewState } from '../overview/state.js';
import { allCurrent, type Staleness } from '../state/staleness.js';
import type { UiState } from '../ui/reduce.js';

interface Observed {
  readonly ui: UiState;
  readonly members: MembersState;
  readonly keys: KeysState;
  readonly overview: OverviewState;
  readonly staleness: Staleness;
}

/** Decides which sources are overdue. Returns the same object while nothing changes. */
export function findStaleness(state: Observed): Staleness {
  const { ui, members, overview, staleness: before } = state;
  const probe = findOverdueProbe(members, ui.nowMs, overview.downSinceMs);
  const watch = findCutWatch(state);
  const counts = overview.usage.kind === 'measured' ? overview.usage.staleSinceMs : undefined;
  if ((probe ?? watch ?? counts) === undefined || ui.facts?.file !== undefined) {
    return allCurrent;
  }
  const { sinceMs } = before;
  const isSame = probe === sinceMs.probe && watch === sinceMs.watch && counts === sinceMs.counts;
  return isSame && ui.nowMs === before.nowMs
    ? before
    : { sinceMs: { probe, watch, counts }, nowMs: ui.nowMs };
}

/** A frozen member keeps its watch open, so silence counts as a cut, and dates from the last response. */
function findCutWatch({ ui, members, keys, overview, staleness }: Observed): number | undefined {
  if (keys.feed.kind !== 'cut' && !isCutOff(overview)) {
    return undefined;
  }
  const hasKeys = keys.tree.directories.get('')?.revision !== undefined;
  return staleness.sinceMs.watch ?? members.respondedAtMs ?? (hasKeys ? ui.nowMs : undefined);
}
