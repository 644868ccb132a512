import type { CallOptions } from '../../../etcd/client/api.js';
import { captureResult, responseTimeoutMs } from '../../../etcd/client/capture-result.js';
import type { ProbeFailureReason, ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence, MemberStatus } from '../../evidence/cluster/evidence.js';
import type { ProbePorts } from '../requests.js';

/** The client, the previous evidence and the options for one probe of the cluster. */
export interface ProbeContext extends ProbePorts {
  readonly previous: ClusterEvidence | undefined;
  /** True to read every certificate again, even if it was read a moment ago. */
  readonly rereadsCertificates: boolean;
}

/** The status that an endpoint returned, or the reason why it returned none. */
export interface EndpointResult {
  readonly endpoint: string;
  readonly status: ProbeResult<MemberStatus>;
}

export function callOptions({ client, signal }: ProbePorts): CallOptions {
  return { timeoutMs: responseTimeoutMs(client), signal };
}

/** Reasons that concern only the member that was asked, so that another member may still respond. */
const retryReasons: ReadonlySet<ProbeFailureReason> = new Set([
  'unreachable',
  'timeout',
  'tls',
  'other-cluster',
  'no-leader',
  // A learner rejects most requests.
  'not-supported',
]);

/**
 * Returns `result`, unless the member that was asked is down, cannot serve or belongs to another cluster. Then it sends
 * the request to all `others` in parallel, and returns the first success.
 */
export async function retryOnOthers<T>(
  result: ProbeResult<T>,
  others: readonly MemberEvidence[],
  ask: (at: { readonly endpoint: string }) => Promise<T>,
): Promise<ProbeResult<T>> {
  if (result.known || !retryReasons.has(result.why.reason)) {
    return result;
  }
  const endpoints = others.flatMap(({ endpoint }) => endpoint ?? []);
  const results = await Promise.all(endpoints.map((endpoint) => captureResult(ask({ endpoint }))));
  return results.find(({ known }) => known) ?? results[0] ?? result;
}
