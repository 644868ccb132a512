import type { ProbeFailureReason, ProbeResult } from '../../host/probe-result.js';
import type { EtcdClient } from './api.js';
import { EtcdError, type EtcdErrorKind, MissingTlsFileError } from './errors.js';

const timeoutMinMs = 1_500;

/**
 * The timeout of each request of a probe, in milliseconds. A probe makes up to three requests in a row,
 * which together fit into `--command-timeout`. A higher value there helps when members are slow.
 */
export function responseTimeoutMs({ commandTimeoutMs }: Pick<EtcdClient, 'commandTimeoutMs'>): number {
  return Math.max(timeoutMinMs, 0.3 * commandTimeoutMs);
}

const reasons: Readonly<Record<EtcdErrorKind, ProbeFailureReason>> = {
  unreachable: 'unreachable',
  timeout: 'timeout',
  cancelled: 'timeout',
  tls: 'tls',
  'not-etcd': 'failed',
  unauthenticated: 'not-permitted',
  'permission-denied': 'not-permitted',
  'no-leader': 'no-leader',
  'no-space': 'failed',
  compacted: 'failed',
  'future-revision': 'failed',
  'too-large': 'failed',
  'not-found': 'failed',
  unimplemented: 'not-supported',
  'invalid-argument': 'failed',
  'failed-precondition': 'failed',
  learner: 'not-supported',
  'other-cluster': 'other-cluster',
  'two-clusters': 'other-cluster',
  withheld: 'out-of-reach',
  unencrypted: 'not-asked',
  internal: 'failed',
};

/** Returns the promise's value, or the client's error as evidence. */
export async function captureResult<T>(call: Promise<T>): Promise<ProbeResult<T>> {
  try {
    return { known: true, value: await call };
  } catch (error) {
    if (!(error instanceof EtcdError)) {
      throw error;
    }
    const why = { reason: reasons[error.kind], message: error.message };
    return { known: false, why: error instanceof MissingTlsFileError ? { ...why, lacksTlsFile: true } : why };
  }
}
