/** Distinguishes the fault of a single kubeconfig from a fault of the API server, which affects all kubeconfigs. */

import { cacheLast } from '../../../../base/cache-last.js';
import { listCutOff } from '../endpoint/state.js';
import { isEtcdOut } from '../etcd-outage.js';
import type { KubeconfigEvidence, KubernetesEvidence } from '../evidence.js';

/**
 * Lists the kubeconfigs whose request is conclusive. An API server that is starting or failing rejects valid
 * kubeconfigs too, and so does a broken endpoint.
 */
const listTried = cacheLast((evidence: KubernetesEvidence): readonly KubeconfigEvidence[] => {
  const { hostApiServer, kubeconfigs = [] } = evidence;
  const readiness = hostApiServer?.readiness;
  const isServing = readiness?.kind === 'ready' || (readiness?.kind === 'unchecked' && readiness.isDenied);
  const cutOff = listCutOff(evidence);
  return (readiness === undefined || isServing) && !isEtcdOut(evidence)
    ? kubeconfigs.filter(
        (each) => !cutOff.includes(each) && !['invalid', 'expired', 'not-tried'].includes(each.outcome),
      )
    : [];
});

const isRejection = (outcome: KubeconfigEvidence['outcome']): boolean =>
  ['untrusted', 'unauthenticated', 'forbidden'].includes(outcome);

/** Returns the kubeconfigs that one API server rejects, if it rejects all of them in the same way. */
function listRejectedByServer(evidence: KubernetesEvidence): readonly KubeconfigEvidence[] {
  const tried = listTried(evidence);
  // The kubelet is authorized without RBAC.
  const groups = Map.groupBy(
    tried.filter(({ user, outcome }) => user !== 'kubelet' || outcome !== 'works'),
    ({ server }) => server,
  );
  const isRejected = (group: readonly KubeconfigEvidence[]): boolean =>
    new Set(group.map(({ identity }) => identity)).size > 1 &&
    group.every(({ outcome }) => isRejection(outcome) && outcome === group[0]?.outcome);
  return [...groups.values()].find(isRejected) ?? [];
}

/**
 * Finds a kubeconfig that works through another port of the same host. The controllers do not use the cluster's endpoint,
 * so their port says nothing about a load balancer.
 */
function findRightServer(config: KubeconfigEvidence, tried: readonly KubeconfigEvidence[]): URL | undefined {
  const own = ['unreachable', 'untrusted'].includes(config.outcome) ? URL.parse(config.server) : null;
  return tried
    .filter(
      ({ user, outcome }) =>
        outcome === 'works' && (config.user.startsWith('kube-') || user === 'admin' || user === 'kubelet'),
    )
    .flatMap(({ server }) => URL.parse(server) ?? [])
    .find(({ hostname, port }) => hostname === own?.hostname && port !== own.port);
}

export interface BrokenKubeconfig extends KubeconfigEvidence {
  /** Set if the file names a wrong port: the server that works. */
  readonly rightServer?: URL;
}

/** The rule about certificates reports the expired kubeconfigs in `/etc/kubernetes`. */
export function listBrokenKubeconfigs(evidence: KubernetesEvidence): readonly BrokenKubeconfig[] {
  const [tried, ofServer] = [listTried(evidence), listRejectedByServer(evidence)];
  return (evidence.kubeconfigs ?? []).flatMap((config): readonly BrokenKubeconfig[] => {
    const { user, outcome } = config;
    if (!tried.includes(config)) {
      return outcome === 'invalid' || (outcome === 'expired' && user === 'caller') ? [config] : [];
    }
    const rightServer = findRightServer(config, tried);
    if (rightServer !== undefined) {
      return [{ ...config, rightServer }];
    }
    return isRejection(outcome) && !ofServer.includes(config) ? [config] : [];
  });
}

/** Lists the kubeconfigs that fail because the API server is unreachable, or else because it rejects all clients. */
export function listLockedOut(evidence: KubernetesEvidence): readonly KubeconfigEvidence[] {
  const tried = listTried(evidence);
  const unreachable = tried.filter((each) => each.outcome === 'unreachable' && !findRightServer(each, tried));
  return unreachable.length > 0 ? unreachable : listRejectedByServer(evidence);
}
