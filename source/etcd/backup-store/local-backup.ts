import { safeText } from '../../base/text/safe-text.js';
import type { Merged } from '../snapshots/gardener/merge-chain.js';
import type { Task } from '../snapshots/restore-snapshot.js';
import type { NamedFile } from '../snapshots/snapshot-file.js';

export type FetchStep = 'downloading' | 'decrypting' | 'unpacking';

/** Gets the share of a step that is done, from 0 to 1. */
export type OnFetchProgress = (step: FetchStep, share: number) => void;

/** The progress before a store's first response. A server that hangs must not leave the screen empty. */
export const describeWait = (url: string): string => `waiting for ${safeText(url)}`;

export interface MergeReport extends Pick<Merged, 'clock'> {
  /** Clauses, which were announced. */
  readonly notes: readonly string[];
  readonly warning: string | undefined;
  /** Wall time in milliseconds after which it knows nothing. */
  readonly endMs: number;
}

export interface LocalBackup extends NamedFile {
  readonly wasEncrypted?: boolean;
  /** Set if it was merged from Gardener's files. */
  readonly merge?: MergeReport;
  /** Removes the copy, if there is one and nobody else uses it. */
  close(): Promise<void>;
}

export interface FetchPorts {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The file with age's private keys. */
  readonly identity: string | undefined;
  /** Says what to do about an encrypted backup, in a command that takes no identity. */
  readonly identityAdvice?: string | undefined;
  /** Shows a line to the operator. */
  announce(line: string): void;
  withProgress<T>(work: (task: Pick<Task, 'onProgress'>) => Promise<T>): Promise<T>;
}

export interface CopyPorts extends FetchPorts {
  readonly identities: readonly string[] | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: OnFetchProgress | undefined;
  readonly needsWhole: boolean;
}
