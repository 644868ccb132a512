import type { KubeconfigEvidence, KubernetesEvidence } from '../evidence.js';
import type { EndpointEvidence, EndpointOutage } from './evidence.js';

const findHost = (server: string): string | undefined => URL.parse(server)?.host;

/** The kubeconfigs of this host that name the server. */
export const listKubeconfigsFor = (
  { kubeconfigs = [] }: KubernetesEvidence,
  server: string,
): KubeconfigEvidence[] => kubeconfigs.filter((config) => findHost(config.server) === findHost(server));

/**
 * Returns the URL of the cluster's endpoint. A kubeconfig alone decides only if the cluster declares no endpoint: Kubespray
 * and operators in an outage point `admin.conf` at the local API server.
 */
export function selectEndpoint(evidence: KubernetesEvidence): string | undefined {
  const declared = evidence.essentials?.endpoints ?? [];
  const ofUser = (name: string) => evidence.kubeconfigs?.find(({ user }) => user === name)?.server ?? '';
  const [admin, kubelet] = [ofUser('admin'), ofUser('kubelet')];
  return [...declared.filter((each) => findHost(each) === findHost(admin)), ...declared, admin, kubelet].find(
    (server) => URL.parse(server)?.protocol === 'https:',
  );
}

export type Outage = EndpointOutage & Pick<EndpointEvidence, 'server' | 'detail'>;

export function findOutage({ endpoint }: KubernetesEvidence): Outage | undefined {
  return endpoint?.outage?.ready.length ? { ...endpoint, ...endpoint.outage } : undefined;
}

/** The kubeconfigs of this host that name the broken endpoint. */
export function listCutOff(evidence: KubernetesEvidence): readonly KubeconfigEvidence[] {
  const outage = findOutage(evidence);
  return outage === undefined ? [] : listKubeconfigsFor(evidence, outage.server);
}

/** The request has passed the load balancer, and the server behind it is at fault. */
export const isWrongServer = ({ detail }: Outage): boolean => /^HTTP |CERT|SIGNATURE/u.test(detail);

/** True if only a repair of another master can end the outage. */
export function isEndpointOfOthers(evidence: KubernetesEvidence): boolean {
  const outage = findOutage(evidence);
  return outage !== undefined && (outage.master !== undefined || isWrongServer(outage));
}
