import type { EndpointEvidence, EndpointOutage } from './endpoint/evidence.js';
import type { KubernetesEvidence } from './evidence.js';

export type Outage = EndpointOutage & Pick<EndpointEvidence, 'server' | 'detail'>;

export function findOutage({ endpoint }: KubernetesEvidence): Outage | undefined {
  return endpoint?.outage?.ready.length ? { ...endpoint, ...endpoint.outage } : undefined;
}

/** The request has passed the load balancer, and the server behind it is at fault. */
export const isWrongServer = ({ detail }: Outage): boolean => /^HTTP |CERT|SIGNATURE/u.test(detail);

/** True if only a repair of another master can end the outage. */
export function isEndpointOfOthers(evidence: KubernetesEvidence): boolean {
  const outage = findOutage(evidence);
  return outage !== undefined && (outage.master !== undefined || isWrongServer(outage));
}
