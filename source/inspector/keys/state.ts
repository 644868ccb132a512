import type { ByteString } from '../../base/bytes/byte-string.js';
import type { KeyUsagePlan } from '../../keyspace/history/key-usage-plan.js';
import type { SearchExtent, SearchReport } from '../../keyspace/search/key-search.js';
import type { UsageProgress, UsageRow } from '../../keyspace/search/usage.js';
import type { UsageQuery } from '../../keyspace/search/usage-survey.js';
import type { Discovery, FoundKey } from '../../keyspace/tree/discovery.js';
import type { ListingCost } from '../../keyspace/tree/listing-cost.js';
import { defaultSeparator } from '../../keyspace/tree/separator.js';
import type { Intent, Mark } from '../state/intent.js';
import type { SessionEvent } from '../state/session.js';
import type { Leaf } from './children.js';
import type { GoneRows } from './gone-rows.js';
import type { RowName } from './rows.js';
import type { KeysSearch, SearchMatch, SearchProgress, WideSearch } from './search.js';
import type { KeySizes, SortOrder } from './sort.js';
import type { DirectoryRead, KeyChange, KeyTree } from './tree.js';
import type { KeysUsage, LargestKeys, LargestKeysStage } from './usage.js';
import type { ValueLines } from './value-line.js';

/** The live feed of all changes of the cluster, as far as the tree has them. */
export type Feed =
  | { readonly kind: 'starting' }
  /**
   * The tree has every change after `from` up to and including `revision`. `isRestricted`: only the changes
   * in the ranges that the user may read, and each range may lag behind `revision`.
   */
  | {
      readonly kind: 'live';
      readonly from: number;
      readonly revision: number;
      readonly isRestricted?: boolean;
    }
  /** The watch was interrupted. It is being tried again, and then resumes at the next revision. */
  | { readonly kind: 'cut'; readonly reason: string }
  | { readonly kind: 'refused'; readonly reason: string };

/** A row to go to: a key, or a directory whose path ends with the separator. */
export type SoughtRow = Extract<Intent, { type: 'row-wanted' }>['row'];

/** A key that differs between two marked rows. */
export interface Difference {
  /** The path relative to the marked directories. Empty for two marked keys. */
  readonly name: string;
  /** `-`: only the first side has the key. `+`: only the second. `~`: the values differ. */
  readonly sign: '-' | '+' | '~';
  /** The diff of the values, with Secrets and credentials masked. */
  readonly lines: readonly string[];
  /** The diff without its masks. Missing if nothing is masked. */
  readonly revealed?: readonly string[];
}

export type ComparisonStage =
  | { readonly kind: 'reading'; readonly progress: string }
  | { readonly kind: 'offered'; readonly cost: string }
  | { readonly kind: 'failed'; readonly reason: string }
  | {
      readonly kind: 'done';
      readonly revision: number;
      /** Counts all keys, also those that `differences` leaves out. */
      readonly counts: Readonly<Record<Difference['sign'] | '=', number>>;
      readonly differences: readonly Difference[];
    };

export interface Comparison {
  readonly sides: readonly [Mark, Mark];
  readonly stage: ComparisonStage;
  readonly showsSecrets: boolean;
}

export type SizingStage =
  | { readonly kind: 'reading'; readonly progress: string }
  | { readonly kind: 'offered'; readonly cost: string; readonly extent: SearchExtent }
  | { readonly kind: 'failed'; readonly reason: string };

export interface KeysState {
  readonly tree: KeyTree;
  /** False while the separator is only a guess from the first keys that were read. */
  readonly isSeparatorChosen: boolean;
  readonly cursor: RowName | undefined;
  /** Set while the tree no longer has the cursor's row. */
  readonly gone: GoneRows | undefined;
  /** Number of jumps that wait for the server, such as `:key`. */
  readonly lookUps: number;
  /** A row that was asked for and may still arrive with the directories that are being read. */
  readonly sought: { readonly row: SoughtRow; readonly cursor: RowName } | undefined;
  /** The directory whose only child opens by itself once it is read. Undefined after the last one. */
  readonly singleRoot: ByteString | undefined;
  /** Index of the first visible row. */
  readonly top: number;
  readonly rows: number;
  readonly feed: Feed;
  /** Used part of the budget for reading keys, in percent. At 100 %, requests wait, to spare the member. */
  readonly budgetPercent: number;
  readonly isFile: boolean;
  /** The keys that are known while the file that is shown is still read. Undefined at any other time. */
  readonly earlyKeys: readonly FoundKey[] | undefined;
  /** The directory that is being read to its end because the cursor is to go there. */
  readonly toEnd: ByteString | undefined;
  /** The feed lost changes up to this revision. A directory that was read at an older revision may lack them. */
  readonly missedTo: number;
  readonly search: KeysSearch | undefined;
  /** In the order in which they were marked. */
  readonly marks: readonly Mark[];
  readonly comparison: Comparison | undefined;
  /** The read of the values below `prefix` that precedes the order by size. */
  readonly sizing: { readonly prefix: ByteString; readonly stage: SizingStage } | undefined;
  readonly usage: KeysUsage | undefined;
  readonly largestKeys: LargestKeys | undefined;
  /** The past revision that is shown; undefined while the pane shows the present. */
  readonly moment: number | undefined;
  /** True while the tree may lack keys of that revision which older entries of the WAL name. */
  readonly isPreview: boolean;
  /** The oldest revision that is not compacted; undefined while it is not known. */
  readonly oldest: number | undefined;
  /** Number of the next listing. */
  readonly nextListing: number;
  /** The key that the value pane was last asked to show. */
  readonly shown: ByteString | undefined;
  /** True while the pane is on the screen. */
  readonly isVisible: boolean;
  /** The keys on the screen whose values were last asked for. */
  readonly visibleLeaves: readonly Leaf[];
  readonly values: ValueLines;
  /** True while the selection is previewed next to the tree. */
  readonly isPreviewVisible: boolean;
  /** The directory that is read for that preview. It has no listing until the cursor has rested on it. */
  readonly previewRead: { readonly path: ByteString; readonly listing?: number | undefined } | undefined;
}

export type KeysEvent =
  | SessionEvent
  | Extract<
      Intent,
      {
        type:
          | 'reveal-key'
          | 'row-wanted'
          | 'oldest-revision-read'
          | 'moment-previewed'
          | 'write-ended'
          | 'keys-placed';
      }
    >
  | {
      readonly type: 'children-listed';
      readonly path: ByteString;
      readonly listing: number;
      readonly discoveries: readonly Discovery[];
      readonly frontier: ByteString;
      readonly reading: DirectoryRead;
      readonly revision: number | undefined;
      readonly cost: ListingCost;
    }
  /** Directories of the root that exist, found before the root's listing reaches them. */
  | { readonly type: 'directories-seen'; readonly listing: number; readonly paths: readonly ByteString[] }
  /** Directories that the user's roles allow to read, when they do not allow to read the root. */
  | { readonly type: 'directories-granted'; readonly paths: readonly ByteString[] }
  | { readonly type: 'feed-changed'; readonly feed: Feed }
  | { readonly type: 'budget-used'; readonly percent: number }
  /** All changes up to `revision`, in order. Sent at most ten times a second. */
  | { readonly type: 'keys-changed'; readonly changes: readonly KeyChange[]; readonly revision: number }
  /** The feed lost changes up to this revision. */
  | { readonly type: 'changes-missed'; readonly toRevision: number }
  | { readonly type: 'looked-up'; readonly key: ByteString; readonly found: FoundKey | undefined }
  | { readonly type: 'directory-looked-for'; readonly path: ByteString; readonly isThere: boolean }
  /** A look-up or a count failed; `reason` is a sentence. `isGone`: the revision that is shown was compacted. */
  | { readonly type: 'read-failed'; readonly reason: string; readonly isGone?: boolean }
  | {
      readonly type: 'directory-counted';
      readonly path: ByteString;
      readonly count: number;
      /** `changedAt` of the directory when the count was asked for. */
      readonly changedAt: number;
    }
  | { readonly type: 'keys-resized'; readonly rows: number }
  | { readonly type: 'visibility-changed'; readonly isVisible: boolean; readonly isPreviewVisible: boolean }
  | { readonly type: 'values-read'; readonly lines: ValueLines }
  | { readonly type: 'cursor-rested' }
  | { readonly type: 'cursor-moved'; readonly by: number }
  /** Moves to the last row, and reads everything before it. */
  | { readonly type: 'end-wanted' }
  | { readonly type: 'end-given-up' }
  | { readonly type: 'row-opened' }
  | { readonly type: 'row-closed' }
  | { readonly type: 'all-closed' }
  | { readonly type: 'row-entered' }
  | { readonly type: 'watch-wanted' }
  | { readonly type: 'count-wanted' }
  /** Offers to bring back the key, or what was deleted in the directory. */
  | { readonly type: 'change-wanted'; readonly action: Extract<Intent, { type: 'change-keys' }>['action'] }
  | { readonly type: 'restore-wanted' }
  | { readonly type: 'reload-wanted' }
  /** Splits keys at another separator; an empty separator does not split them. */
  | { readonly type: 'separator-chosen'; readonly separator: ByteString }
  | { readonly type: 'sort-chosen'; readonly by: SortOrder }
  | { readonly type: 'search-begun' }
  | { readonly type: 'search-typed'; readonly text: string }
  | { readonly type: 'search-entered' }
  | { readonly type: 'search-found'; readonly progress: SearchProgress }
  /** Switches between names and values. Without a search, it begins a search in values. */
  | { readonly type: 'search-switched' }
  | WideEvent
  | MarksEvent
  | ComparisonEvent
  | SizingEvent
  | UsageEvent;

export type WideEvent =
  /** Searches on the server, below the directory of the cursor or everywhere. */
  | {
      readonly type: 'search-widened';
      readonly isEverywhere: boolean;
      readonly findsDamage?: boolean;
      /** A typed prefix, which replaces both. */
      readonly prefix?: ByteString;
    }
  | {
      readonly type: 'search-planned';
      readonly extent: SearchExtent;
      readonly cost: string;
      readonly isCheap: boolean;
    }
  | { readonly type: 'search-agreed' }
  | { readonly type: 'search-left' }
  | {
      readonly type: 'search-progressed';
      readonly matches: readonly SearchMatch[];
      readonly report: SearchReport;
    }
  | { readonly type: 'search-failed'; readonly reason: string };

export type EventOf<Type extends KeysEvent['type']> = Extract<KeysEvent, { type: Type }>;

export type MarksEvent =
  | { readonly type: 'mark-toggled' }
  | Extract<Intent, { type: 'marks-cleared' }>
  | { readonly type: 'marks-used'; readonly action: 'delete' | 'export'; readonly bypasses?: boolean };

export type ComparisonEvent =
  /** While a cost is shown, this agrees to it. */
  | { readonly type: 'comparison-wanted' }
  | { readonly type: 'comparison-advanced'; readonly stage: ComparisonStage }
  | { readonly type: 'comparison-unmasked' }
  | { readonly type: 'comparison-left' };

export type SizingEvent =
  | { readonly type: 'sizes-wanted' }
  | { readonly type: 'sizing-accepted'; readonly extent: SearchExtent }
  | { readonly type: 'sizing-advanced'; readonly stage: SizingStage }
  | { readonly type: 'sizes-read'; readonly sizes: KeySizes }
  | { readonly type: 'sizing-left' };

export type UsageEvent =
  /** `argument` is `kind`, `namespace` or a prefix. */
  | { readonly type: 'usage-wanted'; readonly argument: string }
  | { readonly type: 'usage-progressed'; readonly progress: UsageProgress }
  | {
      readonly type: 'usage-measured';
      readonly rows: readonly UsageRow[];
      readonly revision: number;
      readonly isDone: boolean;
    }
  | { readonly type: 'usage-failed'; readonly reason: string }
  | { readonly type: 'usage-moved'; readonly by: number }
  | { readonly type: 'usage-sorted' }
  /** Measures again after a failure. */
  | { readonly type: 'usage-retried' }
  /** Opens a finer table for the selected row. */
  | { readonly type: 'usage-opened' }
  | { readonly type: 'usage-entered' }
  | { readonly type: 'largest-keys-wanted' }
  | { readonly type: 'largest-keys-accepted' }
  | { readonly type: 'largest-keys-advanced'; readonly stage: LargestKeysStage }
  | { readonly type: 'usage-left' };

export type KeysEffect =
  | { readonly type: 'follow-changes' }
  /** Drops the responses to pending look-ups and counts, the names that the search has read, and the values. */
  | { readonly type: 'forget-reads' }
  | {
      readonly type: 'list-directory';
      readonly path: ByteString;
      readonly separator: ByteString;
      readonly listing: number;
      /** Number of keys in the directory at `revision`; undefined unless both are known. */
      readonly total: number | undefined;
      readonly revision: number | undefined;
      /** Keys must be read at `revision`. If it is compacted, reading fails instead of using a later revision. */
      readonly isPast: boolean;
      /** Number of children to read now. */
      readonly children: number;
    }
  | {
      readonly type: 'read-on';
      readonly listing: number;
      readonly children: number;
      /**
       * The listing continues at `revision`, or at the current revision if undefined. Older counts are no
       * longer valid.
       */
      readonly catchUp: { readonly revision: number | undefined } | undefined;
    }
  /** Pauses a listing, which `read-on` can continue. */
  | { readonly type: 'stop-listing'; readonly listing: number }
  /** Ends a listing permanently. */
  | { readonly type: 'forget-listing'; readonly listing: number }
  | {
      readonly type: 'look-up';
      readonly key: ByteString;
      readonly literal?: Uint8Array | undefined;
      /** True to find the first key that begins with `key`. */
      readonly isPrefix?: boolean;
      readonly revision: number | undefined;
    }
  /** Checks whether the directory has any key. */
  | { readonly type: 'look-for-directory'; readonly path: ByteString; readonly revision: number | undefined }
  | {
      readonly type: 'count-directory';
      readonly path: ByteString;
      /** Revision of the directory's last change. A later change makes the count inexact. */
      readonly changedAt: number;
      readonly revision: number | undefined;
    }
  /** Reports the values of these keys, in place of the previous keys. While the user scrolls, none is read. */
  | {
      readonly type: 'show-values';
      readonly separator: ByteString;
      readonly leaves: readonly Leaf[];
      readonly moment: number | undefined;
      /** True for the matches of a search, whose revisions may be outdated. */
      readonly isSearch: boolean;
      /** The text that a search has found in these values. */
      readonly sought: string | undefined;
      readonly isScrolling: boolean;
    }
  /** Sends `cursor-rested` after a delay, which each call restarts. */
  | { readonly type: 'schedule-preview' }
  /** Replaces the previous search. An empty text only stops it, and keeps the names that were read. */
  | {
      readonly type: 'search-keys';
      readonly text: string;
      readonly tree: KeyTree;
      readonly revision: number | undefined;
    }
  /** Finds out what a search on the server costs. */
  | { readonly type: 'plan-search'; readonly wide: WideSearch }
  | {
      readonly type: 'search-all';
      readonly wide: WideSearch;
      readonly extent: SearchExtent;
      /** True to continue where the previous search stopped. */
      readonly goesOn: boolean;
    }
  /** Stops a search on the server, which reports its last matches. `search-all` can continue it. */
  | { readonly type: 'pause-search' }
  /** Ends the search. */
  | { readonly type: 'stop-search' }
  /** Replaces the previous measurement. */
  | { readonly type: 'measure-usage'; readonly question: UsageQuery }
  /** Without a plan it makes a plan first, and reads the keys only if that is cheap. */
  | { readonly type: 'measure-keys'; readonly prefix: ByteString; readonly plan?: KeyUsagePlan }
  /** Unless `isAgreed`, a large comparison only reports its cost. */
  | {
      readonly type: 'compare-marks';
      readonly sides: Comparison['sides'];
      readonly revision: number | undefined;
      readonly isAgreed: boolean;
    }
  | { readonly type: 'stop-comparison' }
  /** Without an accepted `extent`, it only reports the cost. */
  | {
      readonly type: 'read-sizes';
      readonly prefix: ByteString;
      readonly separator: ByteString;
      readonly moment: number | undefined;
      readonly extent: SearchExtent | undefined;
    }
  | { readonly type: 'stop-sizing' }
  | { readonly type: 'stop-usage' };

export const initialKeys: KeysState = {
  tree: { separator: defaultSeparator, sortedBy: 'name', directories: new Map() },
  isSeparatorChosen: false,
  cursor: undefined,
  gone: undefined,
  lookUps: 0,
  sought: undefined,
  singleRoot: '',
  top: 0,
  rows: 1,
  isFile: false,
  earlyKeys: undefined,
  toEnd: undefined,
  feed: { kind: 'starting' },
  budgetPercent: 0,
  missedTo: 0,
  search: undefined,
  marks: [],
  comparison: undefined,
  sizing: undefined,
  usage: undefined,
  largestKeys: undefined,
  moment: undefined,
  isPreview: false,
  oldest: undefined,
  nextListing: 1,
  shown: undefined,
  isVisible: false,
  visibleLeaves: [],
  values: new Map(),
  isPreviewVisible: false,
  previewRead: undefined,
};
