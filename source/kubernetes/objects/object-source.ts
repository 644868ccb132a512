import type { ByteString } from '../../base/bytes/byte-string.js';
import type { EtcdClient, WatchMessage } from '../../etcd/client/api.js';
import type { EtcdError } from '../../etcd/client/errors.js';
import type { ObjectKind } from './kind.js';

/** Objects of one kind: all objects, the objects of a namespace, or a single object. */
export interface ObjectRange {
  readonly kind: ObjectKind;
  /** undefined for all namespaces, and for kinds that have none. */
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  /** Narrows the objects of one namespace to the names with this beginning. */
  readonly namePrefix?: string | undefined;
}

/** An object as it is stored: `describeValue` decodes its value. */
export interface StoredObject {
  readonly key: ByteString;
  /** By its key; empty for kinds without namespaces. */
  readonly namespace: string;
  readonly name: string;
  /** The revision of the last change, which Kubernetes calls `resourceVersion`. */
  readonly revision: number;
  readonly value: Uint8Array;
}

export interface ObjectPage {
  readonly objects: readonly StoredObject[];
  /** All pages of one read have the revision of the first. */
  readonly revision: number;
  /** How many objects the range has, where the server says so. */
  readonly total?: number;
  /** True if the next page is a part of the same response. */
  readonly hasNextPart?: boolean;
}

export interface ReadObjectsOptions {
  readonly signal?: AbortSignal | undefined;
  /** Objects at and before this key are left out: a reading continues where another one stopped. */
  readonly after?: ByteString;
  /** At this revision instead of the source's. */
  readonly revision?: number;
  /** No more than this many objects in all. */
  readonly limit?: number;
}

/** One change of an object. A watch reports them in order. */
export type ObjectChange =
  | { readonly kind: 'written'; readonly object: StoredObject; readonly previous: StoredObject | undefined }
  | {
      readonly kind: 'deleted';
      readonly key: ByteString;
      readonly previous: StoredObject | undefined;
      readonly revision: number;
    };

export type ObjectWatchMessage =
  | {
      readonly kind: 'changes';
      readonly changes: readonly ObjectChange[];
      readonly revision: number;
      readonly receivedMs: number;
    }
  /** The server has created the watch, at first or after an interruption. */
  | { readonly kind: 'created' }
  /** Nothing at or below `revision` is missing. */
  | { readonly kind: 'progress'; readonly revision: number }
  /** No member responds; the watch reconnects by itself. */
  | { readonly kind: 'interrupted'; readonly error: EtcdError }
  /** All objects must be read again. */
  | Extract<WatchMessage, { kind: 'hole' | 'reset' }>
  | { readonly kind: 'refused'; readonly error: EtcdError };

/**
 * The objects that an API server keeps in one place: a live etcd, or a past revision of it. Backups and data
 * directories can stand behind the same interface. It only reads.
 */
export interface ObjectSource extends Pick<EtcdClient, 'onDiscontinuity'> {
  /** The registry's root, with the separator at its end: `/registry/`. */
  readonly root: ByteString;
  /** The past revision that is shown; undefined for a live cluster. */
  readonly revision: number | undefined;
  /** Objects in the order of their keys, but the revisions of one Helm release by number. Rejects with an EtcdError. */
  readPages(range: ObjectRange, options?: ReadObjectsOptions): AsyncIterable<ObjectPage>;
  /** How many there are; costs no values. */
  count(range: ObjectRange, signal?: AbortSignal): Promise<number>;
  /** Changes after `revision`; none ever follow for a past revision. Ends when the signal is aborted. */
  watch(
    range: ObjectRange,
    revision: number,
    listener: (message: ObjectWatchMessage) => void,
    signal: AbortSignal,
  ): void;
}
