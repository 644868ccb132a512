import { formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { isHalted } from '../../evidence/kubernetes/etcd-outage.js';
import type { KubernetesEvidence, ReadObjects } from '../../evidence/kubernetes/evidence.js';
import { isHostApiServerDown } from '../../evidence/kubernetes/host-state.js';
import { serviceText } from '../../evidence/kubernetes/names.js';
import type { Proof } from '../../result/chain.js';
import { nothingToCheck, proven, unchecked } from '../link.js';
import { hasOtherApiServer } from './host/api-server-fault.js';

export const apiServerLink = {
  id: 'api-server',
  prove: proveApiServer,
} as const;

function explainUnreadBackend({ backends }: KubernetesEvidence): Proof | undefined {
  const unread = backends.find(({ state }) => state === 'unknown');
  return unread && unchecked(`the endpoints of ${safeText(serviceText(unread.service))} were not read`);
}

function proveApiServer(evidence: KubernetesEvidence): Proof {
  const { etcd, host, hostApiServer, aliveApiServers, systemLeases, webhooks, conversions } = evidence;
  const unread =
    explainUnread({ 'master leases': aliveApiServers, leases: systemLeases, webhooks, CRDs: conversions }) ??
    explainUnreadBackend(evidence);
  if (unread !== undefined) {
    return unread;
  }
  // A file and the past have only objects.
  if (etcd === undefined && hostApiServer === undefined) {
    return proven('its leases were renewed');
  }
  if (evidence.isHostPending === true) {
    return unchecked('this host is still being examined');
  }
  const readiness = hostApiServer?.readiness;
  if (readiness === undefined) {
    // The demo has no host.
    const scope = etcd?.hostFiles === undefined ? 'nothing' : 'other-host';
    return { ...unchecked('none runs on this host'), ...(etcd?.hostFiles?.known !== false && { scope }) };
  }
  if (readiness.kind !== 'ready') {
    return unchecked(readiness.kind === 'unchecked' ? safeText(readiness.reason) : 'it is not ready');
  }
  const unlisted = evidence.kubeconfigs?.find(
    ({ outcome, listFailure }) => outcome === 'works' && listFailure,
  );
  if (unlisted !== undefined) {
    return unchecked(`a list request with ${safeText(unlisted.path)} failed with ${unlisted.listFailure}`);
  }
  return host?.node !== undefined && (evidence.kubeconfigs === undefined || evidence.keyFaults === undefined)
    ? unchecked('the kubeconfigs and keys of this host were not tried')
    : proven('it is ready, and renews its lease');
}

/** This link has no rule of its own, because the released finding code for its faults belongs to the rule `api-server`. */
export const endpointLink = { id: 'endpoint', prove: proveEndpoint } as const;

function proveEndpoint({ endpoint }: KubernetesEvidence): Proof {
  switch (endpoint?.state) {
    case undefined:
      return { state: 'not-applicable', detail: 'it is asked only on a kubeadm host, while etcd serves' };
    case 'own':
      return { state: 'not-applicable', detail: 'it is the API server of this host' };
    case 'works':
      return proven(`${safeText(endpoint.server)} leads to an API server of this cluster`);
    case 'unknown':
      return unchecked(endpoint.detail);
    case 'broken':
      return unchecked('no API server is ready behind it');
  }
}

export const controllersLink = {
  id: 'controllers',
  needs: ['controller-starting'],
  prove: proveControllers,
} as const;

function proveControllers(evidence: KubernetesEvidence): Proof {
  const { etcd, host, systemLeases, work, namespaces, certificateRequests } = evidence;
  const isOnMaster = etcd !== undefined && host?.node !== undefined && host.isMaster;
  const hasSigns = systemLeases.items.some(({ isApiServer }) => !isApiServer) || (work?.total ?? 0) > 0;
  return (
    explainUnread({
      leases: systemLeases,
      'pods and Deployments': work,
      namespaces,
      CSRs: certificateRequests,
    }) ??
    explainStale(evidence) ??
    (work?.hasUnreadEvents && unchecked('the events of some waiting pods were not read')) ??
    (isOnMaster && evidence.components === undefined ? unchecked('their health was not asked') : undefined) ??
    (hasSigns
      ? proven('no lease is overdue, and no Deployment or pod waits for a controller')
      : unchecked('no lease and no object shows their work'))
  );
}

export const essentialsLink = {
  id: 'essentials',
  prove: proveEssentials,
} as const;

function proveEssentials(evidence: KubernetesEvidence): Proof {
  const { nodeLeases, nodes, pods, workloads, apiServices, essentials, work } = evidence;
  return (
    explainUnread({
      'node leases': nodeLeases,
      nodes,
      'system pods': pods,
      'system workloads': workloads,
      APIServices: apiServices,
      'pods and Deployments': work,
      ...(evidence.unreadWorkloads && { workloads: evidence.unreadWorkloads }),
      ...(essentials?.unread && { 'installed objects': essentials.unread }),
    }) ??
    explainStale(evidence) ??
    (essentials?.isKnown === true
      ? proven('the nodes report, the system pods run, and no installed object is missing')
      : nothingToCheck('what was installed is not known'))
  );
}

type Reading = Omit<ReadObjects<unknown>, 'items'>;

/**
 * Undefined if all these objects were read and decoded. Any other object may have a fault.
 * @param readings by the plural name of their objects
 */
function explainUnread(readings: Readonly<Record<string, Reading | undefined>>): Proof | undefined {
  const problem = Object.entries(readings)
    .map(([what, reading]) => (reading ? describeUnread(what, reading) : 'the objects were not read yet'))
    .find((each) => each !== undefined);
  return problem === undefined ? undefined : unchecked(safeText(problem));
}

function describeUnread(what: string, { read, total, undecoded = 0, problem }: Reading): string | undefined {
  const known = read - undecoded;
  return (
    problem ??
    (known < total ? `only ${formatNumber(known)} of ${formatNumber(total)} ${what} were read` : undefined)
  );
}

/** Without an API server, the objects show only the past. */
function explainStale(evidence: KubernetesEvidence): Proof | undefined {
  const isDown = isHostApiServerDown(evidence) && !hasOtherApiServer(evidence);
  return isDown || isHalted(evidence) ? unchecked('no API server writes the objects') : undefined;
}
