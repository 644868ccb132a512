import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { keyText } from '../../../base/text/safe-text.js';
import { EtcdError } from '../../../etcd/client/errors.js';

/** A revision is compacted, and no WAL has it. */
export class BeyondReachError extends EtcdError {
  /** A sentence that says why the WAL does not help, and what to do. */
  readonly reason: string;

  constructor(revision: number, reason: string, { detail, endpoint }: EtcdError) {
    super('compacted', `Revision ${formatNumber(revision)} is compacted. ${reason}`, detail, endpoint);
    this.reason = reason;
  }
}

export const explainLogBeginning = (oldestRevision: number): string =>
  `The write-ahead log proves nothing before rev ${formatNumber(oldestRevision)}; for an older state, add a backup with --backups, or read a backup with --file.`;

/** The WAL does not show the state of a key at a revision. */
export class UnknownPastError extends ExpectedError {
  override readonly name = 'UnknownPastError';
  readonly kind = 'unknown-past';
  /** True if the key is known to have existed, so that only its value is missing. */
  readonly isPresent: boolean;

  constructor(key: Uint8Array, revision: number, isPresent: boolean) {
    const at = `at rev ${formatNumber(revision)}`;
    super(
      isPresent
        ? `${keyText(key)} existed ${at}, but its value was written before the WAL begins; only a backup can have it: read an older backup with --file.`
        : `The WAL does not prove the state of ${keyText(key)} ${at}; try another revision, or a backup.`,
    );
    this.isPresent = isPresent;
  }
}
