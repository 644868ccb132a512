/** The messages between a history's thread and the program. Either side calls the other. */

import type { RangeRequest } from '../../../../proto/generated/etcdserverpb.js';
import type { BackupFault, ChangesRequest, LogProgress, PastRangeRequest } from '../log-history.js';

/** Makes a child process of the program read a WAL, in place of a thread. */
export const readerArgument = '--read-wal-for-parent';

/** The places where the WAL of a cluster may be. */
export interface LogSources {
  /** The best first. */
  readonly walDirectories: readonly string[];
  readonly backups: readonly string[];
  /** True if the server shows these very files. Otherwise a WAL must be proven to belong to the cluster. */
  readonly isServed: boolean;
  /** The sentence for the case that no directory has a WAL of the cluster. */
  readonly absence: string;
  /** See `HistoryLimits`. */
  readonly bytesMax?: number | undefined;
}

export type HistoryCall =
  /** Its result is the directory of the WAL. */
  | { readonly method: 'open' }
  | { readonly method: 'reach' | 'marks'; readonly revision: number }
  | { readonly method: 'range'; readonly request: PastRangeRequest }
  | { readonly method: 'changes'; readonly request: ChangesRequest };

export type ProgramCall =
  | { readonly method: 'sources' | 'status' | 'isAuthOff' }
  | { readonly method: 'backupFault'; readonly backup: BackupFault }
  | { readonly method: 'range'; readonly request: Partial<RangeRequest> };

/** An error loses its class between threads. */
export interface Failure {
  readonly message: string;
  /** Set for a defect. */
  readonly stack?: string | undefined;
  /** Set for an error of etcd's client. */
  readonly kind?: string | undefined;
}

export type Outcome =
  | { readonly type: 'result'; readonly id: number; readonly value: unknown }
  | { readonly type: 'failure'; readonly id: number; readonly failure: Failure };

export type ToThread =
  | Outcome
  | { readonly type: 'call'; readonly id: number; readonly call: HistoryCall }
  | { readonly type: 'abort'; readonly id: number };

export type FromThread =
  | Outcome
  | { readonly type: 'call'; readonly id: number; readonly call: ProgramCall }
  | { readonly type: 'progress'; readonly id: number; readonly progress: LogProgress };
