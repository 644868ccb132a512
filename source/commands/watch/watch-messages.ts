import { formatNumber } from '../../base/text/quantities.js';
import type { WatchMessage } from '../../etcd/client/api.js';
import type { EtcdError, EtcdErrorKind } from '../../etcd/client/errors.js';

export function describeHole({
  fromRevision,
  toRevision,
  reason,
}: Extract<WatchMessage, { kind: 'hole' }>): string {
  const span = `revisions ${formatNumber(fromRevision)} to ${formatNumber(toRevision)}`;
  return `missing: ${span} were compacted before they could be read${reason === undefined ? '' : `. ${reason}`}`;
}

/** Errors that are not transient: the endpoint is not the etcd that was meant. */
const certain: ReadonlySet<EtcdErrorKind> = new Set(['tls', 'not-etcd']);

/**
 * Returns the error that ends a watch, if a retry cannot help. Once the watch was created, every interruption
 * is retried, whatever responds at the endpoint meanwhile. So is an etcd that may still be starting.
 */
export function findFatalError(message: WatchMessage, wasSetUp: boolean): EtcdError | undefined {
  const isCertain = message.kind === 'interrupted' && !wasSetUp && certain.has(message.error.kind);
  return isCertain ? message.error : undefined;
}
