// The states of a change to one key: editor, plan, confirmation, conflict.

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { MergedValue } from '../../actions/edit/merge-values.js';
import type { Change, Refusal } from '../../actions/edit/refusal.js';
import type { WritePlanResult, WriteRequest } from '../../actions/edit/write-plan.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { StoredValue } from '../../keyspace/values/content.js';
import type { Intent } from '../state/intent.js';

/**
 * Replaces the revision that an edit began at, after a discontinuity. No key has it, so the edit meets a conflict,
 * which shows the present value. The real revision could match another value by chance.
 */
export const lostRevision = -1;

/** A change, and the value that it started from. */
export interface Draft {
  readonly request: WriteRequest;
  /** The value before the change; undefined if the key did not exist. */
  readonly base: Uint8Array | undefined;
}

/** Someone else changed the key between reading and writing it. */
export interface Conflict {
  readonly draft: Draft;
  /** The key as it is now; undefined if it was deleted. */
  readonly theirs: KeyValue | undefined;
  /** Undefined if the change is no edit, or the values cannot be merged. */
  readonly merged: MergedValue | undefined;
  readonly showsSecrets: boolean;
  /** The last attempt to resolve the conflict, if it still has marks. Only the editor gets it, and never a plan. */
  readonly unresolved: Uint8Array | undefined;
}

export type EditStage =
  /** The user's editor has the terminal. */
  | { readonly kind: 'editor'; readonly start: EditorStart }
  /** The edited text no longer parses. `start` opens the editor with it. */
  | {
      readonly kind: 'malformed';
      readonly start: EditorStart;
      readonly draft: Draft;
      readonly problem: string;
    }
  | { readonly kind: 'planning'; readonly draft: Draft | undefined }
  | {
      readonly kind: 'refused';
      readonly change: Change;
      readonly refusal: Refusal;
      readonly draft: Draft | undefined;
    }
  /** The plan is shown or carried out. */
  | { readonly kind: 'confirming'; readonly draft: Draft }
  /**
   * The user left the plan. Their text is kept, and the editor opens with it if the value is still the same.
   */
  | { readonly kind: 'kept'; readonly draft: Draft }
  | { readonly kind: 'conflict'; readonly conflict: Conflict };

export interface EditorStart {
  readonly key: ByteString;
  /** Undefined if the key does not exist. */
  readonly base: Uint8Array | undefined;
  /** 0 if the key does not exist. */
  readonly revision: number;
  readonly formerLease: WriteRequest['formerLease'];
  readonly bypasses: boolean;
  readonly text: Uint8Array;
  /**
   * The conflict that this edit resolves. It returns if the editor fails or the text still has conflict
   * marks.
   */
  readonly conflict: Conflict | undefined;
}

export type Edited =
  | { readonly kind: 'unchanged' }
  /** The editor failed or could not be started; `reason` is a sentence. */
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'text'; readonly text: Uint8Array };

export type EditEvent =
  | { readonly type: 'edit-wanted'; readonly bypasses: boolean }
  | { readonly type: 'delete-wanted'; readonly bypasses: boolean }
  | { readonly type: 'undo-wanted'; readonly bypasses: boolean }
  /** Restores the key that was last deleted in this session. */
  | { readonly type: 'undelete-wanted' }
  /** `problem` says where the text no longer parses. */
  | { readonly type: 'edited'; readonly edited: Edited; readonly problem?: string | undefined }
  | { readonly type: 'malformed-edited' | 'malformed-accepted' }
  | {
      readonly type: 'write-planned';
      readonly request: WriteRequest | undefined;
      readonly planned: WritePlanResult;
    }
  | Extract<Intent, { type: 'write-ended' | 'write-left' | 'write-allowed' | 'write-revoked' }>
  | { readonly type: 'values-merged'; readonly conflict: Conflict }
  | { readonly type: 'conflict-merged' }
  | { readonly type: 'conflict-overwritten' }
  | { readonly type: 'conflict-revealed' }
  | { readonly type: 'edit-left' };

/** A key that was deleted in this session, and the revision that deleted it. */
export interface Deletion {
  readonly key: ByteString;
  readonly revision: number;
  readonly bypasses: boolean;
}

/** Changes to keys, which outlast the choice of another key. */
export interface EditState {
  readonly isWritable: boolean;
  readonly forbidsWrites: boolean;
  /** True if a file is shown, which cannot be changed. */
  readonly isFile: boolean;
  /** The name that some confirmations ask the user to type. */
  readonly contextName: string;
  readonly stage: EditStage | undefined;
  /** The last key that was deleted in this session; `:undelete` restores it. */
  readonly deletion: Deletion | undefined;
}

/** The value that an undo restores. */
export type UndoTarget =
  /** The value at a revision. */
  | { readonly kind: 'revision'; readonly revision: number }
  | { readonly kind: 'value'; readonly stored: StoredValue };

export type EditEffect =
  | {
      readonly type: 'open-editor';
      readonly key: ByteString;
      readonly text: Uint8Array;
      readonly base: Uint8Array;
      /** Set for a merged text, which must not repeat further fields. */
      readonly givenRepeats: MergedValue['givenRepeats'] | undefined;
    }
  | { readonly type: 'merge-values'; readonly conflict: Conflict }
  | { readonly type: 'plan-write'; readonly request: WriteRequest; readonly contextName: string }
  | {
      readonly type: 'plan-undo';
      readonly key: ByteString;
      readonly target: UndoTarget;
      /** 0 if the key does not exist. */
      readonly expected: number;
      readonly formerLease?: WriteRequest['formerLease'];
      readonly bypasses: boolean;
      readonly contextName: string;
    };
