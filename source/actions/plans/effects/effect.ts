import type { HostEffect } from '../../../etcd/distributions/steps/host-effect.js';
import type { WriteVolume } from './write-volume.js';

/** Something that a step does. The runner derives its checks from this, so that no command chooses its own. */
export type Effect = ClusterEffect | HostEffect;

export type ClusterEffect =
  | KeysEffect
  /** A change that goes through Raft and stores no keys, such as a new role. */
  | { readonly kind: 'proposes' }
  | { readonly kind: 'involves-all-members' }
  | { readonly kind: 'writes-file'; readonly path: string; readonly bytes: number }
  /** A request that some releases of etcd carry out wrongly. */
  | { readonly kind: 'reads-revision-and-writes' }
  | { readonly kind: 'only-waits' };

export type Effects<Each = Effect> = readonly [Each, ...Each[]];

export interface KeysEffect {
  /** A cluster with a NOSPACE alarm still accepts `deletes-keys`. */
  readonly kind: 'writes-keys' | 'deletes-keys';
  readonly volume: WriteVolume;
  /** The existing leases that the written keys get. 0 is ignored. */
  readonly leases: readonly bigint[];
  /** `none` if the plan promises no earlier state of the keys. */
  readonly wayBack: WayBack | 'none';
  /** The operations of a transaction that cannot be split. */
  readonly operations?: number;
  /** True for keys that only test the cluster. They must leave more of the quota to other clients. */
  readonly isTestLoad?: boolean;
}

/** The source from which the plan's undo restores the keys. */
export interface WayBack {
  /** The revision that the undo reads. */
  readonly revision: number;
  /** True if a compaction of that revision also stops a running step, because nothing else has the old values. */
  readonly isOnlyCopy: boolean;
  /** True if the old keys are known to have no lease, which could end before the undo. */
  readonly hasNoLease?: boolean;
  readonly snapshot?: PromisedSnapshot | undefined;
}

export interface PromisedSnapshot {
  readonly path: string;
  /** The file must have all writes up to this revision. */
  readonly revision: number;
}

/** Writes that replace no value, and use no existing lease. */
export const createKeys = (volume: WriteVolume): KeysEffect => ({
  kind: 'writes-keys',
  volume,
  leases: [],
  wayBack: 'none',
});

/**
 * A step that writes in batches awaits this before each batch.
 * @throws CheckFailure if the batch must not be sent
 */
export type CheckBatch = (batch: WriteVolume) => Promise<void>;
