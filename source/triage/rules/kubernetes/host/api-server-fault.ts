import { findOutage } from '../../../evidence/kubernetes/endpoint/state.js';
import { isHalted } from '../../../evidence/kubernetes/etcd-outage.js';
import type {
  HostApiServer,
  KubernetesEvidence,
  LogCause,
  LoggedFault,
  Readiness,
} from '../../../evidence/kubernetes/evidence.js';
import { isHostApiServerDown } from '../../../evidence/kubernetes/host-state.js';
import { findWrongEtcdServers } from './etcd-servers.js';

/** An API server that dials a wrong port logs a failed handshake, a timeout, or nothing at all. */
export function findCause(server: HostApiServer, evidence: KubernetesEvidence): LogCause | undefined {
  const logged = findFault(server)?.cause ?? findCauseInChecks(server.readiness);
  const wrong = findWrongEtcdServers(evidence);
  const isExplained = logged === undefined ? wrong?.isPeerPort : wrong !== undefined && logged === 'etcd-tls';
  return isExplained ? 'etcd-unreachable' : logged;
}

/** True if the API server of this host serves no requests, and the administrator's request has not succeeded elsewhere. */
export function isKubectlDown(evidence: KubernetesEvidence): boolean {
  const { hostApiServer: server, kubeconfigs = [] } = evidence;
  if (server === undefined || !isHostApiServerDown(evidence)) {
    return false;
  }
  const fault = findFault(server);
  // An API server that is not ready for another reason still serves most requests.
  const isDead =
    server.readiness.kind !== 'not-ready' ||
    (fault !== undefined && fault === server.log?.fatal) ||
    findCause(server, evidence) === 'etcd-unreachable';
  return isDead && !kubeconfigs.some(({ user, outcome }) => user === 'admin' && outcome === 'works');
}

/** Finds the log line that explains the present state. Earlier errors do not explain why a stopped server is down. */
export function findFault({ readiness, log }: HostApiServer): LoggedFault | undefined {
  switch (readiness.kind) {
    case 'not-ready':
      return readiness.checks.includes('shutdown')
        ? undefined
        : [log?.complaint, log?.fatal].find(
            (fault) => fault !== undefined && fitsChecks(fault, readiness.checks),
          );
    case 'silent':
      return log?.fatal ?? log?.complaint;
    default:
      return log?.fatal;
  }
}

/**
 * A logged error counts only if it fits the failed checks. Lists fail while etcd is down, and errors about etcd stay in
 * the log after etcd is back.
 */
const fitsChecks = ({ cause }: LoggedFault, checks: readonly string[]): boolean =>
  (cause?.startsWith('etcd') === true) === checks.some((name) => name.startsWith('etcd'));

export function findCauseInChecks(readiness: Readiness): LogCause | undefined {
  const checks = readiness.kind === 'not-ready' ? readiness.checks : [];
  if (checks.some((name) => name.startsWith('etcd'))) {
    return 'etcd-unreachable';
  }
  return checks.some((name) => name.startsWith('kms-provider')) ? 'kms' : undefined;
}

/** The key of this host's API server stays in etcd for 15 s after the server stops, so that key does not count. */
export function hasOtherApiServer(evidence: KubernetesEvidence): boolean {
  const { items } = evidence.aliveApiServers;
  const { address, hostAddresses } = evidence.hostApiServer ?? {};
  const own = address === undefined ? hostAddresses : [address];
  const hasOther = own === undefined ? items.length > 1 : items.some((each) => !own.includes(each));
  // Without a load balancer, the other API servers do not help the clients of this host. A broken load balancer has a
  // finding of its own.
  const isCutOff =
    findOutage(evidence) === undefined &&
    evidence.kubeconfigs?.some(({ user, outcome }) => user === 'admin' && outcome === 'unreachable');
  return hasOther && !isCutOff && !isHalted(evidence);
}

/** True when the only API server runs but is not ready, and slow or failing lists are the only known cause. */
export function isHostApiServerWaitingForLists(evidence: KubernetesEvidence): boolean {
  const { hostApiServer: server } = evidence;
  if (server === undefined || hasOtherApiServer(evidence)) {
    return false;
  }
  const { readiness } = server;
  const isWaiting =
    readiness.kind === 'silent' || (readiness.kind === 'not-ready' && !readiness.checks.includes('shutdown'));
  return isWaiting && (findCause(server, evidence) ?? 'list') === 'list';
}
