import type { ByteString } from '../../../../base/bytes/byte-string.js';
import type { RegistryPlace } from '../registry-places.js';

/** The deletion of one key. */
export interface Deletion {
  readonly key: ByteString;
  /** Undefined outside a registry. */
  readonly place: RegistryPlace | undefined;
  readonly revision: number;
  /** The write that marked the object for deletion, or else `revision`. */
  readonly fromRevision: number;
  /** The creation of an object, or the last write of another key. 0 if it is unknown. */
  readonly writtenAt: number;
  /** The creation of a key outside a registry. Undefined or 0 if it is unknown. */
  readonly createdAt?: number | undefined;
  /** True if nobody misses the key, such as a pod of a Deployment or a released lock. */
  readonly isRoutine: boolean;
  readonly isLeaseEnd: boolean;
  /** The number of further keys of this request that were not read. Only a request's last deletion has it. */
  readonly omitted?: number;
  /** Undefined if the value was not read, or is lost. */
  readonly relations?: Relations | undefined;
}

/** The metadata that ties a deleted object to other objects. */
export interface Relations {
  readonly uid: string;
  /** The uids and the likely keys of the owners. A volume counts as owned by its claim. */
  readonly owners: readonly string[];
  /** The Helm release, as `namespace/name`. */
  readonly release: string | undefined;
  readonly application: string | undefined;
}

/** An object whose deletion deletes other objects. The name of a Helm release is `namespace/name`. */
export interface Container {
  readonly kind: 'namespace' | 'definition' | 'release';
  readonly name: ByteString;
}

export interface ContainerWrite {
  readonly container: Container;
  readonly root: ByteString;
  readonly revision: number;
  /** True if the write leaves the container Terminating, or the release `uninstalling`. */
  readonly isTerminating: boolean;
  /** The Helm release that installed the container. */
  readonly release: string | undefined;
}

/** The deletion of a range or the end of a lease, with keys that may be older than the WAL. */
export interface UnnamedDeletion {
  readonly revision: number;
  readonly prefix: ByteString;
  readonly isLeaseEnd: boolean;
}

/** Each list ascends by revision. */
export interface DeletionHistory {
  readonly deletions: readonly Deletion[];
  readonly writes: readonly ContainerWrite[];
  readonly unnamed: readonly UnnamedDeletion[];
}

/** Deletions with one cause. */
export interface Incident {
  /** The first write or deletion. It identifies the incident. */
  readonly fromRevision: number;
  readonly toRevision: number;
  /** `request` deleted several keys in one revision. `series` is one single deletion, or a burst of them. */
  readonly cause: Container['kind'] | 'request' | 'expiry' | 'series';
  /** The name of the container and the root of its registry, if the cause is a container. */
  readonly name?: ByteString;
  readonly root?: ByteString;
  readonly deletions: readonly Deletion[];
  /** Set if the WAL cannot name all keys: the prefix of the deleted range. */
  readonly unnamedPrefix?: ByteString;
  /** True if the history does not show that the container is gone. */
  readonly isUnfinished?: boolean;
}

/** True if only a part of the keys was read. That is enough to describe the incident, but not to restore it. */
export const isAbridged = ({ deletions }: Pick<Incident, 'deletions'>): boolean =>
  deletions.some(({ omitted }) => omitted !== undefined);
