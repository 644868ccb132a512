import type { ByteString } from '../../base/bytes/byte-string.js';
import type { OwnedPlace, OwnerReference } from '../../kubernetes/codec/owners.js';

/** The result of looking for one owner. */
export type OwnerFate =
  | { readonly kind: 'stored'; readonly key: Uint8Array }
  /** An object is stored there, but its uid cannot be read, for example because it is encrypted. */
  | { readonly kind: 'unread'; readonly key: Uint8Array }
  /** Another object has its name now. */
  | { readonly kind: 'replaced'; readonly uid: string }
  | { readonly kind: 'gone' }
  /** No definition (CRD) says under which key objects of its kind are stored. */
  | { readonly kind: 'unplaced' };

/** The owners of the shown object: the search for them, then the list to choose from. */
export interface OwnerSearch {
  readonly references: readonly OwnerReference[];
  /** In the order of `references`; undefined while the search runs. */
  readonly fates: readonly OwnerFate[] | undefined;
  readonly selected: number;
}

export type OwnerEvent =
  | { readonly type: 'owners-wanted' }
  | { readonly type: 'owners-found'; readonly key: ByteString; readonly fates: readonly OwnerFate[] }
  | { readonly type: 'owners-failed'; readonly key: ByteString; readonly reason: string }
  | { readonly type: 'owner-moved'; readonly by: number }
  | { readonly type: 'owner-chosen' }
  | { readonly type: 'owners-left' };

export type OwnerEffect =
  /** Reads the owners, and stops the previous search. */
  | {
      readonly type: 'find-owners';
      /** The key of the owned object. The response repeats it. */
      readonly key: ByteString;
      readonly place: OwnedPlace;
      readonly references: readonly OwnerReference[];
      /** Undefined for the present. */
      readonly revision: number | undefined;
    }
  | { readonly type: 'stop-owners' };
