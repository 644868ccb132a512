import type { ByteString } from '../../base/bytes/byte-string.js';
import { clampIndex } from '../../base/text/list-window.js';
import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import type { Timeline } from '../../keyspace/history/timeline/timeline.js';
import { chooseFolds, isFolding, showAll, type WatchFilter } from '../../keyspace/watch/filter.js';
import type { parseTerms } from '../../keyspace/watch/filter-terms.js';
import type { IncrementalFilter } from '../../keyspace/watch/incremental-filter.js';
import type { LoggedChange } from '../../keyspace/watch/log-entry.js';
import type { LogPosition } from '../../keyspace/watch/log-position.js';
import type { PodScope } from '../../keyspace/watch/pod-scope.js';
import type { ChangeRates } from '../../keyspace/watch/rates.js';
import type { FoldedChanges, RoutineIndex } from '../../keyspace/watch/routines/routine-index.js';
import type { FrozenLog, LogEntries, WatchLogView } from '../../keyspace/watch/watch-log.js';
import { noiseRules } from '../../kubernetes/codec/noise-rules.js';
import type { LoadStep } from '../../triage/evidence/load/cluster-load.js';
import type { LoadDimension } from '../../triage/report/load-table.js';
import type { Intent, SharedLogIntent } from '../state/intent.js';
import type { SessionEvent, ShownFile } from '../state/session.js';
import type { SharedLog } from '../state/shared-log.js';
import type { TopDialog } from './top.js';

export type WatchStream = StreamPhase & {
  /** Names the watched keys, if the user may not read all keys. */
  readonly only?: string;
};

/** `reason` is a sentence. */
type StreamPhase =
  | { readonly kind: 'starting' }
  | { readonly kind: 'live' }
  /** The connection is lost, and the client is reconnecting. */
  | { readonly kind: 'cut'; readonly reason: string }
  /** The server refuses this watch. */
  | { readonly kind: 'refused'; readonly reason: string };

/** A pause: the window stays as it is, whatever comes. All numbers are entry numbers of the log. */
export interface WatchPause {
  /** The entries that the log had when the pause began, and the filter's verdicts on them. */
  readonly log: FrozenLog;
  readonly incrementalFilter: IncrementalFilter;
  /** The log's `next` when the pause began. No entry from there on is shown. */
  readonly at: number;
  readonly selected: number;
  /** The entry to select again when it is shown. A filter that is being typed may hide it for a while. */
  readonly wanted: number;
  /** The last entry of the window. */
  readonly bottom: number;
  /** True if another pane has opened Watch on a change. Escape then ends the pause and returns there in one step. */
  readonly isOpened?: boolean;
}

export interface WatchState {
  /** Set if a file is shown: the log has its last changes, and nothing new comes. */
  readonly file: ShownFile | undefined;
  /** The watch covers every key that starts with this prefix. */
  readonly prefix: ByteString;
  /**
   * Undefined before the watch is opened. The log itself is mutable, and `version` grows with each change of
   * it.
   */
  readonly log: WatchLogView | undefined;
  readonly version: number;
  /** Knows which entries the filter shows. It is mutable, like the log. */
  readonly incrementalFilter: IncrementalFilter | undefined;
  /** Knows which changes are routine, for all lists. It is mutable, like the log. */
  readonly routines: RoutineIndex | undefined;
  /** The past changes that are folded in this list: `routines.past`, without what the operator has unfolded. */
  readonly folded: FoldedChanges | undefined;
  /** Counts what changes most, independent of the log. */
  readonly rates: ChangeRates | undefined;
  readonly stream: WatchStream;
  /** Stays on the screen when its mark has scrolled away, or another log is opened. */
  readonly lastBreak?: Discontinuity;
  /** Undefined while the log follows the newest change. */
  readonly pause: WatchPause | undefined;
  readonly filter: WatchFilter;
  /** The marker lines that the operator has added, oldest first. */
  readonly markers: readonly LogPosition[];
  /** Arrives with the log, because loading the regular expression engine would delay the first frame. */
  readonly parseTerms?: typeof parseTerms;
  /** The filter's text while its field is open. */
  readonly typed: string | undefined;
  /** The filter's text when its field was opened. */
  readonly textBeforeTyping: string;
  /** Why the typed text is not a valid filter. The previous filter stays in force. */
  readonly problem: string | undefined;
  readonly dialog: WatchDialog | undefined;
  readonly nowMs: number;
  /** The number of new changes at each of the last seconds, oldest first. */
  readonly samples: readonly { readonly atMs: number; readonly changes: number }[];
  readonly rows: number;
  readonly columns: number;
  /** True from the first verdict on, for which the read of the past waits. */
  readonly isPastAllowed: boolean;
  /** The number of keys before the past was read, if the metrics have it. */
  readonly knownKeys?: number | undefined;
  readonly isStoppedPastRequested: boolean;
}

export type WatchEvent =
  | SessionEvent
  | Extract<
      Intent,
      { type: 'watch-prefix' | 'watch-since' | 'select-change' | 'cluster-judged' | 'kubernetes-judged' }
    >
  | Exclude<SharedLogIntent, { type: 'top-opened' }>
  | {
      readonly type: 'watch-opened';
      readonly prefix: ByteString;
      readonly log: WatchLogView;
      readonly rates: ChangeRates;
      readonly routines?: RoutineIndex;
      readonly parseTerms: typeof parseTerms;
      /** True if this log has the same changes as the shown log, with the values that were missing there. */
      readonly isReplacement?: boolean;
    }
  /** The log or its stream changed. Sent at most ten times a second. */
  | { readonly type: 'watch-ticked'; readonly log: WatchLogView; readonly stream: WatchStream }
  /** The log has got earlier entries in the place of its edge. */
  | { readonly type: 'watch-extended'; readonly log: WatchLogView }
  | { readonly type: 'timeline-read'; readonly timeline: Timeline }
  | { readonly type: 'watch-resized'; readonly rows: number; readonly columns: number }
  | { readonly type: 'pause-toggled' }
  | { readonly type: 'log-moved'; readonly by: number }
  | { readonly type: 'log-followed' }
  | { readonly type: 'filter-begun' }
  | { readonly type: 'filter-typed'; readonly text: string }
  | { readonly type: 'filter-entered' }
  | { readonly type: 'filter-cleared' }
  | { readonly type: 'tail-wanted' }
  | { readonly type: 'types-cycled' }
  | { readonly type: 'folds-toggled' }
  | { readonly type: 'routine-unfolded' }
  | { readonly type: 'routines-folded' }
  | { readonly type: 'follow-toggled' }
  | { readonly type: 'change-revealed' }
  | DialogEvent;

export type DialogEvent =
  | { readonly type: 'detail-opened' }
  | { readonly type: 'detail-moved'; readonly by: 1 | -1 }
  | { readonly type: 'secret-toggled' }
  | { readonly type: 'managers-toggled' }
  | { readonly type: 'noise-opened' }
  | { readonly type: 'noise-moved'; readonly by: number }
  | { readonly type: 'noise-toggled' }
  | {
      readonly type: 'top-opened';
      readonly by?: TopDialog['by'] | undefined;
      readonly sortBy?: TopDialog['sortBy'] | undefined;
    }
  | { readonly type: 'top-changed'; readonly what: 'dimension' | 'window' | 'order' }
  | { readonly type: 'top-moved'; readonly by: number }
  /** Drills down into the selected row. */
  | { readonly type: 'top-chosen' }
  /** Lists only the changes of the selected row. */
  | { readonly type: 'top-followed' }
  | { readonly type: 'top-left' }
  | { readonly type: 'load-sampled'; readonly step: LoadStep }
  | { readonly type: 'watch-dialog-left' }
  | Extract<SharedLogIntent, { type: 'export-asked' }>
  /** `message` is one sentence. */
  | { readonly type: 'export-ended'; readonly isDone: boolean; readonly message: string };

/** The beginning of a log that reads earlier changes again, from `revision` up to `newest`. */
export interface LogBeginning {
  readonly revision: number;
  readonly newest: number;
}

export type WatchEffect =
  /**
   * Opens a watch. `since` is the beginning of earlier changes to read again; undefined for new changes after the recent past.
   */
  | { readonly type: 'open-watch'; readonly prefix: ByteString; readonly since: LogBeginning | undefined }
  /** Starts the read of the recent past. `knownKeys` is the number of keys, if the metrics have it. */
  | { readonly type: 'read-past'; readonly knownKeys: number | undefined }
  /** Reads the last changes from the data directory of this host's member, unless the watch has ever run. */
  | { readonly type: 'read-stopped'; readonly dataDirectory: string }
  /** Reads more changes before the first entry of the log. */
  | { readonly type: 'read-earlier' }
  /** Starts to sample the load, or stops if `by` is undefined. */
  | { readonly type: 'sample-load'; readonly by: LoadDimension | undefined }
  /** Entries still wait for the filter, because one pass has a limited cost: tick again soon. */
  | { readonly type: 'filter-more' }
  /** Writes the entries that the filter shows to a new file. */
  | {
      readonly type: 'export-log';
      readonly file: string | undefined;
      readonly log: LogEntries;
      readonly numbers: readonly number[];
      readonly hidden: number;
      /** Leaves out the other changes among `numbers`. */
      readonly scope?: PodScope;
    };

export const initialWatch: WatchState = {
  file: undefined,
  prefix: '',
  log: undefined,
  version: 0,
  incrementalFilter: undefined,
  routines: undefined,
  folded: undefined,
  rates: undefined,
  stream: { kind: 'starting' },
  pause: undefined,
  filter: { ...showAll, folds: chooseFolds('') },
  markers: [],
  typed: undefined,
  textBeforeTyping: '',
  problem: undefined,
  dialog: undefined,
  nowMs: 0,
  samples: [],
  rows: 1,
  columns: 80,
  isPastAllowed: false,
  isStoppedPastRequested: false,
};

export const shareLog = ({ log, routines, prefix, stream, markers, filter }: WatchState): SharedLog => ({
  ...{ log, routines, prefix, markers },
  only: stream.only,
  problem: 'reason' in stream ? stream.reason : undefined,
  cleared: filter.cleared,
});

/** Returns changes per second over the last seconds; undefined before there are two samples. */
export function changeRate({ samples }: WatchState): number | undefined {
  const [oldest] = samples;
  const newest = samples.at(-1);
  if (oldest === undefined || newest === undefined || newest.atMs <= oldest.atMs) {
    return undefined;
  }
  return ((newest.changes - oldest.changes) * 1_000) / (newest.atMs - oldest.atMs);
}

/** Returns how many changes are folded, and how many rules fold them. */
export function countFolded({ log, filter }: WatchState): {
  readonly rules: number;
  readonly changes: number;
} {
  if (!isFolding(filter)) {
    return { rules: 0, changes: 0 };
  }
  const counts = [...(log?.noise ?? [])].filter(([id]) => filter.folds.has(id)).map(([, count]) => count);
  return { rules: counts.length, changes: counts.reduce((sum, count) => sum + count, 0) };
}

/** One change in full. It stays open even if the log drops the change. */
export interface ChangeDialog {
  readonly kind: 'change';
  readonly number: number;
  readonly change: LoggedChange;
  /** True if the values of a Secret are shown. */
  readonly isRevealed: boolean;
  /** True if managedFields are shown in full. */
  readonly showsManagers: boolean;
}

/** The choice of rules that fold noise. */
export interface NoiseDialog {
  readonly kind: 'noise';
  readonly cursor: number;
}

export type WatchDialog = ChangeDialog | NoiseDialog | TopDialog;

export function moveNoiseCursor(dialog: NoiseDialog, by: number): NoiseDialog {
  return { ...dialog, cursor: clampIndex(dialog.cursor + by, noiseRules.length) };
}

/** Switches the rule under the cursor on or off. */
export function toggleRule(folds: ReadonlySet<string>, { cursor }: NoiseDialog): ReadonlySet<string> {
  const id = noiseRules[cursor]?.id;
  if (id === undefined) {
    return folds;
  }
  return folds.has(id) ? new Set([...folds].filter((each) => each !== id)) : new Set([...folds, id]);
}
