import { formatCount, minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { isInState } from '../../evidence/cluster/member-state.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import {
  type AddonProof,
  type EssentialsEvidence,
  isComplete,
  type KubernetesEvidence,
} from '../../evidence/kubernetes/evidence.js';
import { findRecentStart, hasJustStarted } from '../../evidence/kubernetes/host-state.js';
import { formatNames, thisHost } from '../../evidence/kubernetes/names.js';
import { buildTitle } from '../../evidence/title.js';
import { buildStep, joinAdvice } from '../advice.js';
import { listJoining } from '../membership/joining.js';
import { type Codes, defineRule, type KubernetesVerdict, reportOk, type Verdict } from '../rule.js';
import { showProgram } from '../steps/host-commands.js';
import { showMembers, showObjects } from '../steps/view-commands.js';
import { isControllerDown } from './controllers.js';

const codes = {
  'host-node-missing': {
    severities: ['warning', 'critical'],
    when: 'etcd has no Node for this host. It is critical if the cluster has no Nodes at all.',
  },
  'cluster-dns-missing': {
    severities: ['warning', 'critical'],
    when: 'CoreDNS is gone, and no replacement was found. It is critical if the ClusterRoleBinding `system:coredns` proves that CoreDNS was installed.',
  },
  'kube-proxy-missing': {
    severities: ['warning'],
    when: 'kube-proxy is gone, and no replacement was found.',
  },
  'kubeadm-object-missing': {
    severities: ['warning'],
    when: 'An object that `kubeadm join` needs is missing or empty.',
  },
  'bootstrap-token-unsigned': {
    severities: ['warning'],
    when: 'The ConfigMap `cluster-info` has no signature for a valid bootstrap token.',
    threshold: 'The token is more than a minute old.',
  },
  'masters-differ-from-members': {
    severities: ['warning'],
    when: "The control plane Nodes differ from the members of kubeadm's etcd.",
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const essentialsRule = defineRule({
  id: 'essentials',
  link: 'essentials',
  subject: 'objects',
  section: 'workloads',
  codes,
  judge: judgeEssentials,
});

/** A kubelet registers its Node within this time after its start. */
const registrationMs = 15_000;
/** A joining master may run etcd and an API server before it has a Node. */
const joinMs = 5 * minuteMs;

function judgeEssentials(evidence: KubernetesEvidence): readonly KubernetesVerdict<Code>[] {
  const { essentials } = evidence;
  if (essentials === undefined) {
    return [];
  }
  const verdicts = [
    judgeOwnNode(evidence) ?? (essentials.isStacked ? judgeMembers(evidence) : undefined),
    ...judgeAddons(essentials),
    judgeKubeadmObjects(essentials),
    judgeTokens(essentials, evidence),
  ].filter((verdict) => verdict !== undefined);
  const { isKnown, proxyReplacement, unread } = essentials;
  const exception = proxyReplacement && ` but kube-proxy, which ${safeText(proxyReplacement)} can replace`;
  return verdicts.length === 0 && isKnown && unread === undefined
    ? [reportOk(`no installed object is missing${exception ?? ''}`)]
    : verdicts;
}

function judgeOwnNode(evidence: KubernetesEvidence): KubernetesVerdict<Code> | undefined {
  const name = evidence.host?.node?.name;
  // The files of this host say nothing about the past.
  const isExpected =
    evidence.components !== undefined && !hasJustStarted(evidence, 'kubelet', registrationMs);
  if (
    name === undefined ||
    !isExpected ||
    !isComplete(evidence.nodes) ||
    evidence.nodes.items.some((node) => node.name === name)
  ) {
    return undefined;
  }
  return {
    code: 'host-node-missing',
    severity: evidence.nodes.total === 0 ? 'critical' : 'warning',
    subject: thisHost,
    title: `the Node ${safeText(name)} of this host does not exist`,
    why: 'no pod is scheduled on this host, and a running kubelet does not register again',
    evidence: 'the kubelet’s certificate has this name, but etcd has no such Node',
    ...joinAdvice(
      buildStep(
        'unless this host was removed on purpose, restart the kubelet',
        controlUnits('restart', ['kubelet']),
      ),
      'restore the labels and taints of the Node',
    ),
    placeOf: 'controllers',
  };
}

/** kubeadm names each member after its Node, and labels the Node only after the member has joined. */
function judgeMembers(evidence: KubernetesEvidence): Verdict<Code> | undefined {
  const { etcd, nodes, systemLeases, probedAtMs } = evidence;
  const hasNode = (name: string): boolean => nodes.items.some((node) => node.name === name);
  if (!etcd?.membership.known || !isComplete(nodes) || !etcd.members.some(({ name }) => hasNode(name))) {
    return undefined;
  }
  const isEstablished = (name: string): boolean =>
    systemLeases.items.some(
      ({ hostname, createdAtMs }) => hostname === name && probedAtMs - createdAtMs > joinMs,
    );
  const withoutNode = etcd.members
    .filter(
      (member) =>
        !member.isLearner &&
        !hasNode(member.name) &&
        (!isInState(member, 'responding', 'out-of-reach') || isEstablished(member.name)),
    )
    .filter((member) => member.clientUrls.length > 0 && !listJoining(etcd).includes(member))
    .map(({ name }) => `member ${name} has no Node`);
  const withoutMember = nodes.items
    .filter(({ name, isMaster }) => isMaster && !etcd.members.some((member) => member.name === name))
    .map(({ name }) => `master ${safeText(name)} has no etcd member`);
  const differences = [...withoutMember, ...withoutNode];
  return differences.length === 0
    ? undefined
    : {
        code: 'masters-differ-from-members',
        link: 'membership',
        severity: 'warning',
        title: formatNames(differences),
        why: 'a master was removed from only one of the two lists, so the cluster may tolerate fewer failures than it seems to',
        evidence: 'kubeadm-config says that each master runs an etcd member',
        next: 'compare the lists. If the host is permanently gone, remove its Node and its member; otherwise join it again',
        commands: [showMembers, showObjects('nodes')],
      };
}

function judgeAddons({ missingDns, missingProxy, isKubeadm }: EssentialsEvidence): readonly Verdict<Code>[] {
  const reinstall = (addon: string, isOfOtherTool = false) =>
    isKubeadm && !isOfOtherTool
      ? joinAdvice(
          buildStep(
            'save the field ClusterConfiguration of the ConfigMap kubeadm-config as cluster.yaml',
            showObjects('cm', { name: 'kubeadm-config', namespace: 'kube-system' }),
          ),
          buildStep(
            'install the add-on again',
            hostCommand('kubeadm', 'init', 'phase', 'addon', addon, '--config=cluster.yaml'),
          ),
        )
      : { next: 'install the add-on again with the tool that installed this cluster' };
  const describeProof = (proof: AddonProof, binding: string): string =>
    `${proof === 'binding' ? `the ClusterRoleBinding ${binding} shows that it was installed` : 'kubeadm-config does not turn it off'}, and no replacement was found`;
  const dns: Verdict<Code> | undefined = missingDns && {
    code: 'cluster-dns-missing',
    // An upgraded cluster may have skipped the add-on before kubeadm recorded that.
    severity: missingDns.proof === 'binding' ? 'critical' : 'warning',
    ...buildTitle('cluster DNS is gone', `no ${missingDns.objects.join(', no ')}`),
    why: 'pods cannot resolve the names of Services',
    evidence: describeProof(missingDns.proof, 'system:coredns'),
    ...reinstall('coredns', missingDns.isOfOtherTool),
  };
  const proxy: Verdict<Code> | undefined = missingProxy && {
    code: 'kube-proxy-missing',
    severity: 'warning',
    title: 'the DaemonSet kube-proxy is gone',
    why: 'changes of Services and their endpoints do not reach the nodes',
    evidence: describeProof(missingProxy.proof, 'kubeadm:node-proxier'),
    ...reinstall('kube-proxy'),
  };
  return [dns, proxy].filter((verdict) => verdict !== undefined);
}

/** The controller manager signs within a second. */
function judgeTokens(
  { unsignedTokens }: EssentialsEvidence,
  evidence: KubernetesEvidence,
): Verdict<Code> | undefined {
  const program = 'kube-controller-manager';
  const { judgedAtMs, halt } = findClusterTime(evidence);
  const overdue = unsignedTokens.filter(
    ({ createdAtMs, expiresAtMs }) =>
      judgedAtMs - createdAtMs > minuteMs && !(expiresAtMs < judgedAtMs + minuteMs),
  );
  const isExplained =
    halt !== undefined ||
    isControllerDown(program, evidence) ||
    findRecentStart(evidence, program) !== undefined;
  return overdue.length === 0 || isExplained
    ? undefined
    : {
        code: 'bootstrap-token-unsigned',
        severity: 'warning',
        title: `cluster-info has no signature for ${formatCount(overdue.length, 'bootstrap token')}`,
        why: 'kubeadm join with such a token waits for the signature, and then fails',
        evidence: 'the ConfigMap cluster-info in kube-public lacks the key jws-kubeconfig-TOKEN_ID',
        next: 'check that the flag --controllers of the controller manager includes bootstrapsigner, and read its log',
        commands: showProgram(evidence.host, program),
      };
}

function judgeKubeadmObjects({ damaged }: EssentialsEvidence): Verdict<Code> | undefined {
  const [title, ...others] = damaged.map(({ kind, name, state }) => `the ${kind} ${name} is ${state}`);
  return title === undefined
    ? undefined
    : {
        code: 'kubeadm-object-missing',
        severity: 'warning',
        title,
        why: 'kubeadm join, kubeadm upgrade or the renewal of kubelet certificates fails without it',
        evidence:
          others.length > 0
            ? `also: ${formatNames(others)}`
            : 'the other objects of the same kubeadm phase exist',
        next: 'restore the object from a backup. Otherwise run the phase upload-config or bootstrap-token of kubeadm init, with the configuration of this cluster',
      };
}
