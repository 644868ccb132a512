import type { LogHistory } from '../../../../node-core/offline/history/log-history.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import type { Discontinuity } from '../../../etcd/client/continuity/discontinuity.js';

export interface OpenedHistory extends LogHistory {
  /** The directory of the WAL, as this process sees it. Undefined for a history that has no files. */
  readonly walDirectory?: string | undefined;
}

/** A private server on the data of a member that does not run. */
export interface StoppedMember {
  readonly client: EtcdClient;
  readonly openHistory: OpenHistory;
  close(): Promise<void>;
}

/**
 * Finds the WAL of a connection's cluster. Nothing is read before the first call, and all calls get the same
 * history. `reason` is a sentence that says why there is no WAL, and what to do.
 */
export interface OpenHistory {
  /** @param storedClient delivers values as they are stored, so it does not decrypt */
  (storedClient: EtcdClient): Promise<OpenedHistory | { readonly reason: string }>;
  /** Makes the first call faster. It reads nothing, and does not look for the WAL. */
  readonly prepare?: () => void;
  /** Sets the listener for sentences about faults of backups. Without a screen they go to stderr. */
  readonly onWarning?: (listener: (sentence: string) => void) => void;
  /** Returns the last discontinuity after which the WAL is read again. */
  readonly getDiscontinuity?: () => Discontinuity | undefined;
  /**
   * Returns an opener for a read that nobody has asked for. Its history has its own thread, and no backups, which may
   * have to be downloaded or unpacked. The caller closes it.
   * @param bytesMax reads only this many bytes at the end of the WAL
   * @param isAwaited true to read at a normal priority, because a busy host would starve the read
   */
  readonly fork?: (bytesMax?: number, isAwaited?: boolean) => OpenHistory;
  /** The WAL can only be read next to a database. Rejects with a sentence if that would cost this host much. */
  readonly serveStopped?: (dataDirectory: string, signal: AbortSignal) => Promise<StoppedMember>;
  /** Closes the history with its connection. A later call opens another. */
  readonly close?: () => Promise<void>;
}
