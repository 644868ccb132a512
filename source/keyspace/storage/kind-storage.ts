import type { ByteString } from '../../base/bytes/byte-string.js';
import type {
  ConfiguredKey,
  FailedDecryption,
  FailureReason,
  Keyring,
} from '../../kubernetes/encryption/keyring.js';
import type { ValueType } from '../../kubernetes/objects/versions/lifetime.js';
import type { ReadableTypes } from '../../kubernetes/objects/versions/readable-types.js';

/** How an API server has stored its objects. */
export interface StorageSurvey {
  readonly root: ByteString;
  readonly revision: number;
  /** In the order of their directories. */
  readonly kinds: readonly KindStorage[];
  readonly types: ReadableTypes;
  readonly keyring: Pick<Keyring, 'origin' | 'entries'>;
}

/** One directory of the registry. All but `count` is about the values that were read. */
export interface KindStorage {
  /** As kubectl names it: `secrets`, `widgets.acme.io`. */
  readonly resource: string;
  /** Below the root, with the separator at its end. */
  readonly directory: string;
  readonly count: number;
  readonly read: number;
  /** The reason why reading failed. Undefined if reading only stopped at the read budget. */
  readonly problem: string | undefined;
  /** As stored, like all sizes here. Old revisions do not count. */
  readonly bytes: number;
  /** The largest first. */
  readonly largest: readonly LargeObject[];
  /** Leaves out values that could not be decrypted or are not objects. */
  readonly types: readonly Counted<ValueType>[];
  readonly protections: readonly Counted<Protection>[];
  readonly damage: readonly Counted<{ readonly problem: string }>[];
  /** The configured keys of this kind; an API server writes with the first. Undefined when they are not known. */
  readonly keys: readonly ConfiguredKey[] | undefined;
  /** The writers of an even sample, the most frequent first. The values that were not read can have others. */
  readonly writers: readonly Counted<Writer>[];
  /** The namespaces of that sample, in the order of reading. Empty for a kind without namespaces. */
  readonly sampledNamespaces?: readonly ByteString[];
  /** Some of the deleted objects that wait for a finalizer. */
  readonly deletions?: readonly PendingDeletion[];
}

export interface PendingDeletion {
  readonly key: ByteString;
  readonly namespace: string;
  readonly name: string;
  readonly atMs: number;
  readonly finalizers: readonly string[];
}

/** Values that are alike, with the first few of their keys. */
export type Counted<T> = T & { readonly count: number; readonly keys: readonly ByteString[] };

export interface LargeObject {
  readonly key: ByteString;
  readonly bytes: number;
  /** Empty when the object does not name it. */
  readonly writer: string;
  /** This field and the next are only read from very large objects. */
  readonly isImmutable?: boolean;
  /** The last time in its `managedFields`. */
  readonly writtenAtMs?: number;
}

/** Each is empty when the object does not have it. */
export interface Writer {
  readonly name: string;
  /** The `reason` field of an Event. */
  readonly reason: string;
}

/**
 * The reason why values are not read with the configuration. `no-identity`: they are plain. `other-resource`: their
 * key is not listed for their kind.
 */
export type Obstacle = FailureReason | 'no-identity' | 'other-resource';

/** The provider of plain values is `identity`. */
export interface Protection extends ConfiguredKey {
  readonly keyId: string | undefined;
  readonly obstacle: Obstacle | undefined;
  /** The keyring's clause about a failed decryption. */
  readonly explanation: string;
  readonly isForbidden?: FailedDecryption['isForbidden'];
}

export const isPlain = ({ provider }: ConfiguredKey): boolean => provider === 'identity';

/** A value that was not decrypted has no position, so it matches every key with that name. */
export const isSameKey = (one: ConfiguredKey, other: ConfiguredKey): boolean =>
  one.provider === other.provider &&
  one.name === other.name &&
  (one.position ?? other.position) === (other.position ?? one.position);

export const isUndecrypted = ({ obstacle }: Protection): boolean =>
  obstacle !== undefined && obstacle !== 'no-identity' && obstacle !== 'other-resource';

export const isReadWhole = ({ read, count, problem }: KindStorage): boolean =>
  problem === undefined && read >= count;

export const sumCounts = (items: readonly { readonly count: number }[]): number =>
  items.reduce((sum, { count }) => sum + count, 0);

/** Counts the values whose content was judged: read, and decrypted if need be. */
export const countChecked = ({ read, protections }: KindStorage): number =>
  read - sumCounts(protections.filter(isUndecrypted));
