import type { ByteString } from '../../base/bytes/byte-string.js';
import type { LoggedChange } from '../../keyspace/watch/log-entry.js';
import type { ObjectKind } from '../../kubernetes/objects/kind.js';
import type { Finding } from '../../triage/result/finding.js';

/** The states of a cursor in which a change could hit something that the operator did not choose. */
export const cursorRefusals = {
  gone: 'The selected row is gone from this list. Move the cursor to select another.',
  hidden: 'No row is selected. Select one with the arrow keys first.',
  following: 'The cursor follows whichever row is first. Select that row with ↑ first.',
  similar: 'This name is only similar to your text. Press → to go to it in the tree first.',
  pending: 'The row that you asked for is not read yet, so nothing was planned.',
} as const;

/**
 * The selection of a pane. A row can be several things, such as a change and the pod that it changed. Each
 * part brings its actions, which are declared in `app/input/subjects/`.
 */
export interface Subject {
  /** Undefined for a visible cursor on a row that exists. */
  readonly cursor?: keyof typeof cursorRefusals | undefined;
  /** A plain key, or the key of a Kubernetes object. */
  readonly key?: ByteString | undefined;
  /** The root of the object's registry, and its kind. Both are derived from the key if they are left out. */
  readonly root?: ByteString | undefined;
  readonly kind?: ObjectKind | undefined;
  /** The only pod of a workload. */
  readonly podKey?: ByteString | undefined;
  readonly directory?: ByteString | undefined;
  readonly change?: LoggedChange | undefined;
  /** An index into the members of the evidence; -1 for a member that is gone. */
  readonly member?: number | undefined;
  readonly finding?: Finding | undefined;
}
