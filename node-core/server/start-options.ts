import type { Entropy } from '../ports/entropy.js';
import type { RunBcrypt } from '../storage/auth/bcrypt-job.js';
import type { PeerSettings } from './cluster/peer-network.js';
import type { DataDirectoryError, MemberFailedError, MemberRemovedError } from './errors.js';
import type { AuthSettings } from './member-auth.js';
import type { StorageOptions } from './storage.js';
import type { AutoCompactionRule } from './upkeep/auto-compaction.js';

/** The settings and ports with which a member is started. */
export interface StartOptions extends StorageOptions {
  readonly clientUrls: readonly string[];
  /** 0 means etcd's default, and a negative number means no limit. */
  readonly quotaBytes: number;
  readonly maxRequestBytes: number;
  readonly snapshotCount: number;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly watchProgressMs: number;
  /** Asks for pre-votes before an election. The default is true, as in etcd. */
  readonly preVote?: boolean;
  /** Entries that stay in memory behind a snapshot. */
  readonly catchUpEntries?: number;
  /** Without a rule, the history grows until a client compacts it. */
  readonly autoCompaction?: AutoCompactionRule | undefined;
  /** Writes the remaining time of long leases to the log, so that a restart does not renew them. */
  readonly leaseCheckpoints?: boolean;
  /** Minimum of free bytes in the database for a defragmentation before serving; 0 means never. */
  readonly bootstrapDefragBytes?: number;
  /** Runs with other members. Without it, the member runs alone and opens no peer port. */
  readonly peers?: PeerSettings | undefined;
  readonly auth: AuthSettings;
  /** Hashes passwords. The default is a separate thread. */
  readonly runBcrypt?: RunBcrypt;
  readonly entropy: Entropy;
  /** Runs an action after the events of this turn of the event loop. */
  readonly nextTurn: (action: () => void) => void;
  /** Called when the member has stopped by itself, to protect its data or because the others do without it. */
  readonly onFailure: (error: MemberFailure) => void;
}

export type MemberFailure = MemberFailedError | MemberRemovedError | DataDirectoryError;
