import { safeText } from '../../../../base/text/safe-text.js';
import { endProgramCommand, restartKubeletCommand } from '../../../../etcd/distributions/steps/pods.js';
import { message } from '../../../../messages/message.js';
import { hostCommand, onThisHost } from '../../../../messages/typed-command.js';
import type { KubeconfigEvidence, KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { type BrokenKubeconfig, listLockedOut } from '../../../evidence/kubernetes/host/kubeconfigs.js';
import { formatNames, thisHost } from '../../../evidence/kubernetes/names.js';
import { buildTitle } from '../../../evidence/title.js';
import type { Advice } from '../../../result/finding.js';
import type { Trait } from '../../../result/traits.js';
import { buildStep, joinAdvice } from '../../advice.js';
import type { Codes, KubernetesVerdict } from '../../rule.js';
import { adviseFirewall } from '../../steps/firewall-advice.js';
import { adviseOnLostAddress } from '../../steps/move-obstacle.js';
import { adviseName, isUnresolved } from '../endpoint.js';

export const accessCodes = {
  'api-server-address-unreachable': {
    severities: ['warning', 'critical'],
    when: "The cluster's endpoint, or the server of a kubeconfig, leads to no working API server.",
  },
  'api-server-rejects-clients': {
    severities: ['warning', 'critical'],
    when: "The API server rejects all of this host's kubeconfigs in the same way.",
    traits: ['symptom', 'about-tls', 'about-credentials'],
  },
} satisfies Codes;

const rejections: Readonly<Partial<Record<KubeconfigEvidence['outcome'], { own: string; flag: string }>>> = {
  untrusted: { own: 'has a CA that does not verify the API server', flag: '--tls-cert-file' },
  unauthenticated: { own: 'has a certificate that the API server rejects', flag: '--client-ca-file' },
  forbidden: { own: 'lacks permissions', flag: '--authorization-mode' },
};

export const listRejectionTraits = ({ outcome }: KubeconfigEvidence): readonly Trait[] =>
  outcome === 'forbidden' ? ['about-authorization'] : [];

export interface KubeconfigFault extends KubeconfigEvidence {
  /** The text begins with the file. */
  readonly title: string;
  readonly evidence: string;
  /** Set if the fault is in one line of the file. */
  readonly advice?: Advice;
}

function listRestartCommands(user: string) {
  if (user === 'kubelet') {
    return [restartKubeletCommand];
  }
  return user.startsWith('kube-') ? [endProgramCommand(user)] : [];
}

function reportPort(config: KubeconfigEvidence, right: URL): KubeconfigFault {
  const { user, path, server, detail } = config;
  const { host, port } = new URL(server);
  const restart = listRestartCommands(user);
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

export function explainKubeconfig(config: BrokenKubeconfig): KubeconfigFault {
  const { path, outcome, detail, server, identity, rightServer } = config;
  if (rightServer !== undefined) {
    return reportPort(config, rightServer);
  }
  const problem = rejections[outcome]?.own;
  if (problem === undefined) {
    return { ...config, title: safeText(`${path} ${detail}`), evidence: '', ...adviseContext(config) };
  }
  const evidence = safeText(`a read from ${server} as ${identity} fails with ${detail}`);
  return { ...config, title: safeText(`${path} ${problem}`), evidence };
}

const describeFiles = (configs: readonly KubeconfigEvidence[]): string =>
  formatNames(configs.map(({ path }) => safeText(path.replace('/etc/kubernetes/', ''))));

export function judgeAccess(
  evidence: KubernetesEvidence,
): readonly KubernetesVerdict<keyof typeof accessCodes>[] {
  const failing = listLockedOut(evidence);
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
        ...buildTitle('no kubeconfig works with the API server', `check its ${flag}`),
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
  const moveMaster = message`move the master to its new address with ${onThisHost('repair')}`;
  const { lostAddress: lost, move } = evidence.hostApiServer ?? {};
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
            next: move === undefined ? moveMaster : adviseOnLostAddress(safeText(lost), move, moveMaster),
            commands: [hostCommand('ip', '-brief', 'address')],
          }),
    },
  ];
}
