import type { ByteString } from '../../base/bytes/byte-string.js';
import {
  type Comparison,
  type Findings,
  noNatures,
  type StoredValue,
  type ValueContent,
  type ValuePair,
} from '../../keyspace/values/content.js';
import {
  listFormats,
  type ValueDocument,
  type ValueFormat,
  type ValueNature,
} from '../../keyspace/values/document.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent } from '../state/session.js';
import type { Step } from '../state/step.js';
import type { EditEffect, EditEvent, EditState } from './edit-state.js';
import type { SearchEffect, SearchEvent, ValueSearch } from './finder.js';
import { noFolds } from './folds.js';
import type { HistoryEvent, PastState } from './history.js';
import type { OwnerEffect, OwnerEvent, OwnerSearch } from './owner-search.js';
import { documentStart, type Viewport, type ViewportPosition } from './viewport.js';

/** The time that a lease had left at `atMs`, in wall milliseconds. */
export interface LeaseLife {
  readonly id: bigint;
  /** Negative if the lease expired or was revoked; undefined if the server did not respond. */
  readonly ttlSeconds: number | undefined;
  readonly grantedSeconds: number;
  readonly atMs: number;
}

/** The value of the key, which follows its changes also while the history is shown. */
export interface LiveValue {
  readonly content: ValueContent;
  readonly lease: LeaseLife | undefined;
  /** Number of changes while the key is shown. */
  readonly changes: number;
  /** When the key last changed while it is shown, in wall milliseconds; 0 if it did not. */
  readonly changedMs: number;
  /**
   * Newer values of the key that are not shown yet, because large values take time to analyse: the value
   * being analysed, if any, and the newest. The older value stays on the screen until then.
   */
  readonly upcoming: readonly StoredValue[];
}

/** How the content is shown: its format, and the part of it that is visible. */
export interface ValueView {
  /** The format that the user chose. Undefined: the first format that suits the value. */
  readonly format: ValueFormat | undefined;
  /** True if another pane asked for the format. It ends with this value. */
  readonly isFormatOffered: boolean;
  /** True after the user asked to see this value although it may be a secret. */
  readonly isUnmasked: boolean;
  /** Start of the first visible row. */
  readonly place: ViewportPosition;
  /** Start of the cursor's row, which is always visible. */
  readonly cursor: ViewportPosition;
  readonly viewport: Viewport;
  /** Height of the pane: rows of the value and of the facts below it. */
  readonly paneRows: number;
  /** True once the user opened `managedFields` of the object, which start folded. */
  readonly showsManagedFields: boolean;
}

/** Work on values that are too large to analyse or compare between two key presses. A thread does it. */
export interface LargeValues extends Findings {
  /** The value that the thread is analysing. */
  readonly preparing: Uint8Array | undefined;
  /** The two values that the thread is comparing. */
  readonly comparing: ValuePair | undefined;
}

export interface ValueState {
  readonly key: ByteString | undefined;
  /** The past revision at which all panes are shown; undefined for the present. */
  readonly moment: number | undefined;
  readonly live: LiveValue;
  /** The history of the key while it is shown in place of the live value. */
  readonly past: PastState | undefined;
  /** True unless the user has opened the value. A preview masks credentials, even while it has the focus. */
  readonly isPreview: boolean;
  /** True if another pane has opened the history. */
  readonly isOpenedOnHistory: boolean;
  /** The action that another pane requested for the value that is being read. */
  readonly pendingAction?: 'edit' | 'save' | undefined;
  readonly view: ValueView;
  readonly search: ValueSearch | undefined;
  readonly owners: OwnerSearch | undefined;
  readonly edit: EditState;
  readonly large: LargeValues;
}

export type ValueEvent =
  | SessionEvent
  | HistoryEvent
  | EditEvent
  | SearchEvent
  | FoldEvent
  | OwnerEvent
  | Extract<Intent, { type: 'show-key' | 'access-regained' }>
  | {
      readonly type: 'value-read';
      readonly key: ByteString;
      /** Undefined if the key does not exist. */
      readonly stored: StoredValue | undefined;
      readonly revision: number;
    }
  /** The key was written, or deleted if `stored` is undefined. */
  | {
      readonly type: 'value-changed';
      readonly key: ByteString;
      readonly stored: StoredValue | undefined;
      readonly revision: number;
      /** Number of changes since the previous event. */
      readonly changes: number;
      readonly atMs: number;
    }
  /** `isGone`: the revision that is shown was compacted. */
  | {
      readonly type: 'value-failed';
      readonly key: ByteString;
      readonly reason: string;
      readonly isGone?: boolean;
    }
  | { readonly type: 'lease-read'; readonly life: LeaseLife }
  /** The analysis of a large value, with its documents in all formats. */
  | { readonly type: 'value-prepared'; readonly value: Uint8Array; readonly nature: ValueNature }
  /** The difference between two large values. */
  | { readonly type: 'values-compared'; readonly comparison: Comparison }
  | ViewEvent
  | { readonly type: 'preview-changed'; readonly isPreview: boolean }
  | { readonly type: 'kubectl-copied' }
  | { readonly type: 'save-wanted' }
  /** Offers to bring back the key, which is gone. */
  | { readonly type: 'restore-wanted' }
  | { readonly type: 'value-reload' };

export type ViewEvent =
  | { readonly type: 'value-resized'; readonly columns: number; readonly rows: number }
  /** Moves the cursor, and scrolls if needed. */
  | { readonly type: 'value-scrolled'; readonly by: number }
  | { readonly type: 'value-start' }
  | { readonly type: 'value-end' }
  | { readonly type: 'wrap-toggled' }
  | { readonly type: 'format-cycled' }
  | { readonly type: 'hex-toggled' }
  | { readonly type: 'mask-toggled' };

export type ValueEffect =
  | EditEffect
  | SearchEffect
  | OwnerEffect
  /**
   * Reads the key and, unless a revision is given, watches it. Stops watching the previous key. Without a
   * key, it only stops.
   */
  | {
      readonly type: 'read-value';
      readonly key: ByteString | undefined;
      readonly revision: number | undefined;
    }
  | { readonly type: 'read-lease'; readonly id: bigint }
  /** Reads the key's history backwards from `revision` or from the present. */
  | {
      readonly type: 'read-history';
      /** True to say what each revision changed. */
      readonly describes?: boolean;
      readonly key: ByteString;
      readonly revision: number | undefined;
    }
  | { readonly type: 'stop-history' }
  /** Analyses a large value on a thread, and stops the previous analysis. Without a value, it only stops. */
  | {
      readonly type: 'prepare-value';
      readonly key: ByteString;
      readonly value: Uint8Array | undefined;
    }
  /**
   * Compares two large values on a thread, and stops the previous comparison. Without a pair, it only stops.
   */
  | {
      readonly type: 'compare-values';
      readonly key: ByteString;
      readonly pair: ValuePair | undefined;
    };

export type ValueStep = Step<ValueState, ValueEffect>;
export type EventOf<Type extends ValueEvent['type']> = Extract<ValueEvent, { type: Type }>;

export const initialLive: LiveValue = {
  content: { kind: 'reading' },
  lease: undefined,
  changes: 0,
  changedMs: 0,
  upcoming: [],
};

export const initialView: ValueView = {
  format: undefined,
  isFormatOffered: false,
  isUnmasked: false,
  place: documentStart,
  cursor: documentStart,
  viewport: { columns: 80, rows: 1, wrap: false, folds: noFolds },
  paneRows: 1,
  showsManagedFields: false,
};

export const initialValue: ValueState = {
  key: undefined,
  moment: undefined,
  live: initialLive,
  past: undefined,
  isPreview: true,
  isOpenedOnHistory: false,
  view: initialView,
  search: undefined,
  owners: undefined,
  edit: {
    isWritable: false,
    forbidsWrites: false,
    isFile: false,
    contextName: '',
    stage: undefined,
    deletion: undefined,
  },
  large: { natures: noNatures, preparing: undefined, comparison: undefined, comparing: undefined },
};

/** The content on the screen: a revision of the history while that is shown, or else the live value. */
export function shownContent({ live, past }: ValueState): ValueContent {
  return past?.content ?? live.content;
}

/** The document on the screen; undefined if there is no value to show. Of a masked value it is only the outline. */
export function shownDocument(state: ValueState): ValueDocument | undefined {
  const content = shownContent(state);
  if (content.kind !== 'present' || isListing(state)) {
    return undefined;
  }
  return isMasked(state) ? content.nature.outline : content.document;
}

/** True while the pane lists the changes of an object. */
export const isListing = ({ past }: ValueState): boolean => past?.list?.isShown === true;

export function currentFormat(state: ValueState): ValueFormat | undefined {
  const content = shownContent(state);
  if (content.kind !== 'present') {
    return undefined;
  }
  const { format } = state.view;
  const formats = listFormats(content.nature);
  return format !== undefined && formats.includes(format) ? format : formats[0];
}

export function isMasked(state: ValueState): boolean {
  const content = shownContent(state);
  return content.kind === 'present' && content.nature.isSecret && !state.view.isUnmasked;
}

/** True while the pane shows a diff instead of a value. */
export function isDiff(state: ValueState): boolean {
  const content = shownContent(state);
  return content.kind === 'present' && content.document.format === 'diff';
}

/** The stored bytes of the value on the screen; undefined if there is none. */
export function storedValue(state: ValueState): Uint8Array | undefined {
  const content = shownContent(state);
  return content.kind === 'present' ? content.stored.value : undefined;
}

/** True if the value on the screen has no bytes. */
export function isEmpty(state: ValueState): boolean {
  return storedValue(state)?.length === 0 && !isDiff(state);
}

/** Folding blocks of the shown value, and copying a line of it. */
export type FoldEvent =
  | { readonly type: 'fold-toggled' }
  /** Folds the block at the cursor, or the enclosing block. */
  | { readonly type: 'fold-closed' }
  | { readonly type: 'fold-opened' }
  | { readonly type: 'folds-closed' }
  | { readonly type: 'folds-opened' }
  /** Copies the value of the cursor's line to the clipboard. */
  | { readonly type: 'line-copied' };
