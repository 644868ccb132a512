/** Distinguishes the fault of a single kubeconfig from a fault of the API server, which affects all kubeconfigs. */

import { cacheLast } from '../../../base/cache-last.js';
import { safeText } from '../../../base/text/safe-text.js';
import { endProgramCommand, restartKubeletCommand } from '../../../etcd/distributions/steps/pods.js';
import { message } from '../../../messages/message.js';
import { hostCommand, onThisHost } from '../../../messages/typed-command.js';
import type { KubeconfigEvidence, KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { formatNames, thisHost } from '../../evidence/kubernetes/names.js';
import type { Advice } from '../../result/finding.js';
import type { Trait } from '../../result/traits.js';
import { buildStep, joinAdvice } from '../advice.js';
import { adviseFirewall } from '../steps/firewall-advice.js';
import { adviseOnMove } from '../steps/move-obstacle.js';
import { adviseName, isUnresolved, listCutOff } from './endpoint.js';
import { isEtcdOut } from './etcd.js';
import type { KubernetesVerdict } from './finding.js';

export const accessCodes = ['api-server-address-unreachable', 'api-server-rejects-clients'] as const;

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

const rejections: Readonly<Partial<Record<KubeconfigEvidence['outcome'], { own: string; flag: string }>>> = {
  untrusted: { own: 'has a CA that does not verify the API server', flag: '--tls-cert-file' },
  unauthenticated: { own: 'has a certificate that the API server rejects', flag: '--client-ca-file' },
  forbidden: { own: 'lacks permissions', flag: '--authorization-mode' },
};

export const listRejectionTraits = ({ outcome }: KubeconfigEvidence): readonly Trait[] =>
  outcome === 'forbidden' ? ['about-authorization'] : [];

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
    group.every(({ outcome }) => outcome in rejections && outcome === group[0]?.outcome);
  return [...groups.values()].find(isRejected) ?? [];
}

export interface KubeconfigFault extends KubeconfigEvidence {
  /** The text begins with the file. */
  readonly title: string;
  readonly evidence: string;
  /** Set if the fault is in one line of the file. */
  readonly advice?: Advice;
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

function reportPort(config: KubeconfigEvidence, right: URL): KubeconfigFault {
  const { user, path, server, detail } = config;
  const { host, port } = new URL(server);
  const restart =
    user === 'kubelet' ? [restartKubeletCommand] : user.startsWith('kube-') ? [endProgramCommand(user)] : [];
  const script = `/server/s,${host.replaceAll(/[.[]/gu, '[$&]')},${right.host},`;
  return {
    ...config,
    title: safeText(`${path} names port ${port || 443}, but the API server listens on ${right.port || 443}`),
    evidence: safeText(`a read from ${server} fails with ${detail}, and ${right.origin} works`),
    advice: joinAdvice(
      buildStep(
        'correct the port of the server in that file',
        hostCommand('sed', '-i', '--follow-symlinks', script, path),
      ),
      buildStep(restart.length > 0 ? `restart ${user}` : '', ...restart),
    ),
  };
}

function adviseContext({ path, contexts = [] }: KubeconfigEvidence): Pick<KubeconfigFault, 'advice'> {
  const [name, other] = contexts;
  if (name === undefined) {
    return {};
  }
  const configure = (...words: string[]) => hostCommand('kubectl', '--kubeconfig', path, 'config', ...words);
  return {
    advice:
      other === undefined && /^\w[\w@:./-]*$/u.test(name)
        ? buildStep('select its only context', configure('use-context', name))
        : buildStep('set current-context to one of its contexts', configure('get-contexts')),
  };
}

/** The rule about certificates reports the expired kubeconfigs in `/etc/kubernetes`. */
export function listKubeconfigFaults(evidence: KubernetesEvidence): readonly KubeconfigFault[] {
  const [tried, ofServer] = [listTried(evidence), listRejectedByServer(evidence)];
  return (evidence.kubeconfigs ?? []).flatMap((config) => {
    const { user, path, outcome, detail, server, identity } = config;
    if (outcome === 'invalid' || (outcome === 'expired' && user === 'caller')) {
      return [{ ...config, title: safeText(`${path} ${detail}`), evidence: '', ...adviseContext(config) }];
    }
    const right = tried.includes(config) ? findRightServer(config, tried) : undefined;
    if (right !== undefined) {
      return [reportPort(config, right)];
    }
    const problem =
      tried.includes(config) && !ofServer.includes(config) ? rejections[outcome]?.own : undefined;
    const observation = safeText(`a read from ${server} as ${identity} fails with ${detail}`);
    return problem === undefined
      ? []
      : [{ ...config, title: safeText(`${path} ${problem}`), evidence: observation }];
  });
}

const describeFiles = (configs: readonly KubeconfigEvidence[]): string =>
  formatNames(configs.map(({ path }) => safeText(path.replace('/etc/kubernetes/', ''))));

export function judgeAccess(
  evidence: KubernetesEvidence,
): readonly KubernetesVerdict<(typeof accessCodes)[number]>[] {
  const tried = listTried(evidence);
  const unreachable = tried.filter((each) => each.outcome === 'unreachable' && !findRightServer(each, tried));
  const rejected = listRejectedByServer(evidence);
  const failing = unreachable.length > 0 ? unreachable : rejected;
  const [first] = failing;
  if (first === undefined) {
    return [];
  }
  const server = safeText(first.server.replace('https://', ''));
  const isOnlyKubectl = failing.every(({ user }) => user === 'admin' || user === 'caller');
  const common = {
    severity: isOnlyKubectl ? 'warning' : 'critical',
    subject: thisHost,
    why: `kubectl and the components of this host cannot work through ${server}`,
    evidence: `a read with ${describeFiles(failing)} fails with ${safeText(first.detail)}${first.isBlocked ? ', although the port is open on this host' : ''}`,
  } as const;
  const flag = rejections[first.outcome]?.flag;
  if (flag !== undefined) {
    return [
      {
        ...common,
        code: 'api-server-rejects-clients',
        traits: listRejectionTraits(first),
        title: `no kubeconfig works with the API server: check its ${flag}`,
        next: `compare ${flag} and its value with another master or a backup`,
        commands: [hostCommand('grep', '-n', '-e', flag, '/etc/kubernetes/manifests/kube-apiserver.yaml')],
      },
    ];
  }
  if (isUnresolved(first.detail)) {
    const name = server.replace(/:\d+$/u, '');
    return [
      {
        ...common,
        code: 'api-server-address-unreachable',
        title: `the API server’s name ${name} does not resolve`,
        ...adviseName(name),
      },
    ];
  }
  const { lostAddress: lost, moveObstacle } = evidence.hostApiServer ?? {};
  return [
    {
      ...common,
      code: 'api-server-address-unreachable',
      ...(lost === undefined
        ? {
            title: `the API server cannot be reached at ${server}`,
            ...(first.isBlocked
              ? adviseFirewall(evidence.firewalls)
              : {
                  next: 'check that this address leads to a running API server, and that its certificate names the address',
                }),
          }
        : {
            title: `the API server’s address ${safeText(lost)} is not on this host`,
            next:
              moveObstacle === undefined
                ? message`give this host its address again, or move the master to its new address with ${onThisHost('repair')}`
                : `${adviseOnMove(moveObstacle)}. No move is possible yet, because ${moveObstacle.reason}`,
            commands: [hostCommand('ip', '-brief', 'address')],
          }),
    },
  ];
}
