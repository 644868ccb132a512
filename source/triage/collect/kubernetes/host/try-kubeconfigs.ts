/**
 * Checks the kubeconfigs of a kubeadm host, and reads one object with each. admin.conf and the caller's kubeconfig also
 * get a list request.
 */

import { unsupportedChain } from '../../../../../node-core/shared/trust/chain.js';
import { formatDay } from '../../../../base/text/quantities.js';
import { findCallerKubeconfig } from '../../../../host/credentials/caller-kubeconfig.js';
import { findCommonName, isExpired, validityOf } from '../../../../host/credentials/certificates.js';
import { hasKey } from '../../../../host/credentials/keys.js';
import { kubeconfigPath } from '../../../../host/credentials/kubeadm.js';
import { type Kubeconfig, readKubeconfig } from '../../../../host/credentials/kubeconfig.js';
import { dropKubernetesIfUnread } from '../../../../host/failed-reads.js';
import { HostReader } from '../../../../host/host-reader.js';
import { findKubeletKubeconfig } from '../../../../host/kubelet/settings.js';
import { hostOf } from '../../../../host/network/http-get.js';
import type { KubeconfigEvidence, KubeconfigUser } from '../../../evidence/kubernetes/evidence.js';
import type { KubeadmNode } from '../../../evidence/kubernetes/kubeadm-node.js';
import { findKubeletFailure } from './api-server/kubelets.js';
import { tryList } from './api-server/throttling.js';
import { findFingerprints } from './certificates.js';
import type { HostProbeOptions, KubernetesHost } from './read-host.js';
import { isCertificateError, openKubeconfig, type Reply } from './request.js';

interface Candidate {
  readonly user: KubeconfigUser;
  readonly path: string;
  readonly config: Kubeconfig;
}

export async function tryKubeconfigs(
  own: KubernetesHost,
  ports: HostProbeOptions,
): Promise<readonly KubeconfigEvidence[]> {
  const host = new HostReader(own.files);
  const read = await Promise.all(
    (await listPaths(own)).map(([user, path]) =>
      dropKubernetesIfUnread(async () => ({ user, path, config: await readKubeconfig(host, path) })),
    ),
  );
  const ofHost = read.filter((candidate) => candidate !== undefined);
  const servers = ofHost.flatMap(({ config }) => config.server ?? []);
  const ofCaller = await dropKubernetesIfUnread(() => readCaller(host, own, servers, ports));
  const candidates = [...ofHost, ...(ofCaller ?? [])].filter(
    ({ path, config }) => !host.forbidden.has(path) && !host.forbidden.has(config.certPath),
  );
  return Promise.all(
    candidates.map((candidate) => tryKubeconfig(candidate, servers, own.evidence.node, ports)),
  );
}

async function listPaths({ files, evidence, programs }: KubernetesHost) {
  const ofKubelet = await dropKubernetesIfUnread(() => findKubeletKubeconfig(files));
  const paths: (readonly [KubeconfigUser, string])[] =
    ofKubelet === undefined ? [] : [['kubelet', ofKubelet]];
  for (const user of ['kube-controller-manager', 'kube-scheduler'] as const) {
    const [program, named] = [programs.get(user), programs.get(user)?.settings.get('kubeconfig')];
    // The rule about manifests reports a missing file.
    if (program !== undefined && named?.startsWith('/') && (await files.exists(program.hostPath(named)))) {
      paths.push([user, program.hostPath(named)]);
    }
  }
  return evidence.isMaster ? [...paths, ['admin', kubeconfigPath('admin')] as const] : paths;
}

/** Returns nothing for a kubeconfig of another cluster, and for a missing file that kubectl never used for this cluster. */
async function readCaller(
  host: HostReader,
  { authorities }: KubernetesHost,
  servers: readonly string[],
  { environment }: HostProbeOptions,
): Promise<readonly Candidate[]> {
  const { path, cache } = (await findCallerKubeconfig(host.files, environment)) ?? {};
  if (path === undefined || path === kubeconfigPath('admin')) {
    return [];
  }
  const config = await readKubeconfig(host, path);
  const cached = cache === undefined ? [] : await host.list(cache);
  const isOfCluster =
    config.server === undefined
      ? servers.some((server) => cached.includes(server.replace('https://', '').replace(/[^\w.]/gu, '_')))
      : servers.includes(config.server) ||
        findFingerprints(config.authority ?? '').some((each) => authorities.includes(each));
  return isOfCluster ? [{ user: 'caller', path, config }] : [];
}

async function tryKubeconfig(
  { user, path, config }: Candidate,
  servers: readonly string[],
  node: KubeadmNode | undefined,
  ports: HostProbeOptions,
): Promise<KubeconfigEvidence> {
  const { server = '', certificate } = config;
  const identity = findCommonName(certificate) ?? '';
  const about = { user, path, server, identity };
  const problem = findProblem(config, path) ?? findWrongIdentity(user, identity);
  if (problem !== undefined) {
    return { ...about, outcome: 'invalid', detail: problem };
  }
  if (certificate !== undefined && isExpired(certificate, ports.nowMs)) {
    return {
      ...about,
      outcome: 'expired',
      detail: `expired on ${formatDay(validityOf(certificate).validToMs, ports.nowMs)}`,
    };
  }
  const withoutContext = findContextProblem(user, config);
  if (withoutContext !== undefined) {
    return { ...about, outcome: 'invalid', ...withoutContext };
  }
  // Requests go only to hosts that this master's own kubeconfigs name. Any port of such a host is tried.
  const url = URL.parse(server);
  const isAskable = url !== null && servers.some((each) => URL.parse(each)?.hostname === url.hostname);
  const isOwn = url !== null && [node?.apiEndpoint?.address, '127.0.0.1'].includes(hostOf(url));
  const read = isAskable ? openKubeconfig(config, isOwn ? 'api-server' : 'endpoint', ports) : undefined;
  if (read === undefined) {
    return { ...about, outcome: 'not-tried', detail: '' };
  }
  const [reply, list, kubeletFailure] = await Promise.all([
    read(selectObject(user, identity)),
    user === 'admin' || user === 'caller' ? tryList(read) : undefined,
    user === 'admin' && node?.name ? findKubeletFailure(read, node.name) : undefined,
  ]);
  return { ...about, ...explainReply(reply), ...list, kubeletFailure };
}

function findProblem(config: Kubeconfig, path: string) {
  if (config.server === undefined) {
    const problems = { missing: 'does not exist', yaml: 'is empty or names no server' };
    return config.state === 'missing' || config.state === 'yaml'
      ? problems[config.state]
      : 'cannot be parsed';
  }
  if (config.cert === undefined) {
    return undefined;
  }
  if (config.certificate === undefined) {
    return `has no usable certificate${config.certPath === path ? '' : ` in ${config.certPath}`}`;
  }
  return hasKey(config.certificate, config.key ?? '') ? undefined : 'has no key that matches its certificate';
}

function findContextProblem(user: KubeconfigUser, { unselected }: Kubeconfig) {
  // People with several contexts unset the current context on purpose, and pass --context.
  if (
    unselected === undefined ||
    (user === 'caller' && unselected.current === '' && unselected.contexts.length > 1)
  ) {
    return undefined;
  }
  const { current, contexts } = unselected;
  return {
    detail: current === '' ? 'has no current-context' : 'has a current-context that it does not define',
    contexts,
  };
}

/**
 * Finds a component's certificate in an administrator's kubeconfig. A read would not reveal it, because the controller
 * manager may read everything.
 */
const findWrongIdentity = (user: KubeconfigUser, identity: string): string | undefined =>
  (user === 'admin' || user === 'caller') && /^system:(?:kube-|node:)/u.test(identity)
    ? `has the identity ${identity}`
    : undefined;

/** An object that this user must be allowed to read. It need not exist. */
function selectObject(user: KubeconfigUser, identity: string): string {
  if (user === 'kubelet') {
    return `/api/v1/nodes/${encodeURIComponent(identity.replace(/^system:node:/u, ''))}`;
  }
  if (user === 'kube-scheduler' || user === 'kube-controller-manager') {
    return `/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${user}`;
  }
  // The caller may have few permissions on purpose. Every authenticated user may read the list of versions.
  return user === 'admin' || identity === 'kubernetes-admin'
    ? '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/cluster-admin'
    : '/api';
}

function explainReply(
  reply: Reply,
): Pick<KubeconfigEvidence, 'outcome' | 'detail' | 'isBlocked' | 'isNotFound'> {
  if ('code' in reply) {
    if (reply.code === unsupportedChain) {
      return { outcome: 'not-tried', detail: reply.code };
    }
    const outcome = isCertificateError(reply.code) ? 'untrusted' : 'unreachable';
    return { outcome, detail: reply.code, isBlocked: reply.isBlocked };
  }
  const { status, body } = reply;
  // A server without a client CA asks for no certificate.
  if (status === 401 || (status === 403 && body.includes('system:anonymous'))) {
    return { outcome: 'unauthenticated', detail: `HTTP ${status}` };
  }
  const hasResponded = status === 200 || status === 404;
  return {
    outcome: status === 403 ? 'forbidden' : hasResponded ? 'works' : 'not-tried',
    detail: `HTTP ${status}`,
    // A server that is no API server sends 404 too.
    ...(status === 404 && /"kind":\s*"Status"/u.test(body) && { isNotFound: true }),
  };
}
