import type { LogExcerpt } from '../../keyspace/watch/log-excerpt.js';
import type { Routine } from '../../keyspace/watch/routines/routine.js';
import type { WatchLogView } from '../../keyspace/watch/watch-log.js';
import type { TailArrangement } from '../../kubernetes/tail/filter-views.js';
import type { TailPicture, TailSheet } from '../../kubernetes/tail/tail-picture.js';
import type { TailLine, TailRoom } from '../../kubernetes/tail/workload-lines.js';
import type { TableEvent } from '../keymap/table-bindings.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent } from '../state/session.js';
import type { SharedLog } from '../state/shared-log.js';

export interface TailCursor {
  /** Undefined while the cursor follows the first line, which has the worst workload. */
  readonly line: TailLine | undefined;
  /** The same line, if the layout no longer has it. */
  readonly gone?: TailLine | undefined;
  readonly index: number;
  readonly top: number;
}

/** All that a layout depends on, apart from the picture. */
export interface LayoutRequest {
  readonly room: TailRoom;
  readonly arrangement: TailArrangement;
}

/** The changes that are listed below the workloads. */
export interface TailChanges {
  /** A new gap corrects earlier marks, of which the excerpts have copies. */
  readonly gap: WatchLogView['lastGap'];
  /** Earlier changes take the place of the edge, so a new edge needs a new search. */
  readonly edge: WatchLogView['edge'];
  /** The excerpts are searched again if other changes are folded than when they were made. */
  readonly corrections: number;
  readonly routines: readonly Routine[];
  readonly selected: LogExcerpt;
  /** Undefined if the selection is the whole scope. */
  readonly others: LogExcerpt | undefined;
  readonly isSearching: boolean;
}

export interface TailState extends TailRoom {
  /** True while the pane has the focus. A hidden tail gets no pictures and no changes. */
  readonly isShown: boolean;
  readonly isFile: boolean;
  readonly hasKubernetes: boolean;
  /** Empty for all namespaces. */
  readonly namespaces: readonly string[];
  readonly picture: TailPicture | undefined;
  /** An effect lays out a large picture. Until it has answered `request`, the earlier layout stays. */
  readonly layout: TailSheet | undefined;
  readonly request: LayoutRequest | undefined;
  /** Why nothing can be followed, as a sentence. */
  readonly problem: string | undefined;
  readonly isPaused: boolean;
  /** True if the last log line of each crashed pod is shown below it. */
  readonly hasLogLines: boolean;
  readonly cursor: TailCursor;
  readonly arrangement: TailArrangement;
  /** Set while a workload is open: its name, and the cursor and the filter to return to. */
  readonly outer: { readonly name: string; readonly cursor: TailCursor; readonly filter: string } | undefined;
  readonly isTyping: boolean;
  /** The most lines that the workloads have had. Their part never shrinks, so that the changes below stay in place. */
  readonly linesMax: number;
  readonly shared: SharedLog;
  readonly changes: TailChanges | undefined;
}

export type TailEvent =
  | SessionEvent
  | Extract<Intent, { type: 'tail-pods' | 'kubernetes-judged' }>
  | TableEvent
  | { readonly type: 'focus-changed'; readonly hasFocus: boolean }
  | ({ readonly type: 'tail-resized' } & TailRoom)
  | { readonly type: 'log-shared'; readonly shared: SharedLog }
  /** Watch has read the new entries of its log. `nowMs` is the time of the last full second. */
  | { readonly type: 'log-ticked'; readonly shared: SharedLog; readonly nowMs: number }
  | { readonly type: 'tail-ticked'; readonly picture: TailPicture; readonly layout?: TailSheet | undefined }
  | { readonly type: 'tail-laid-out'; readonly picture: TailPicture; readonly layout: TailSheet }
  | { readonly type: 'tail-failed'; readonly problem: string }
  | { readonly type: 'tail-moved'; readonly by: number }
  | { readonly type: 'tail-pause-toggled' }
  | { readonly type: 'tail-log-lines-toggled' }
  | { readonly type: 'tail-entered' }
  | { readonly type: 'workload-left' }
  | { readonly type: 'sort-cleared' }
  | { readonly type: 'cursor-released' }
  | { readonly type: 'tail-filter-typed'; readonly text: string; readonly isTyping: boolean }
  /** Without `file`, the file is named after the time. */
  | { readonly type: 'export-asked'; readonly file?: string }
  | { readonly type: 'intents-sent'; readonly intents: readonly Intent[] };

export type TailEffect =
  /** Starts to follow, unless these pods are followed already, and sends pictures. */
  | { readonly type: 'show-tail'; readonly namespaces: readonly string[]; readonly hasLogLines: boolean }
  /** Lays out this picture if it is large, and the later pictures. */
  | {
      readonly type: 'lay-out-tail';
      readonly request: LayoutRequest;
      readonly picture: TailPicture | undefined;
    }
  /** Sends no more pictures. The pods are still followed, so that their times and evictions are not missed. */
  | { readonly type: 'hide-tail' };

export const topCursor: TailCursor = { line: undefined, index: 0, top: 0 };

export const initialTail: TailState = {
  isShown: false,
  isFile: false,
  hasKubernetes: false,
  rows: 1,
  columns: 80,
  namespaces: [],
  picture: undefined,
  layout: undefined,
  request: undefined,
  problem: undefined,
  isPaused: false,
  hasLogLines: false,
  cursor: topCursor,
  arrangement: {},
  outer: undefined,
  isTyping: false,
  linesMax: 0,
  shared: {
    log: undefined,
    routines: undefined,
    prefix: '',
    problem: undefined,
    markers: [],
    cleared: undefined,
  },
  changes: undefined,
};

export const areSameNamespaces = (one: readonly string[], other: readonly string[]): boolean =>
  one.join() === other.join();
