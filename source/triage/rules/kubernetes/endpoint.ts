/** Judges an endpoint that fails although an API server is ready. Without a ready server, its failure is only a symptom. */

import { safeText } from '../../../base/text/safe-text.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import type { RemedyStep } from '../../../etcd/distributions/steps/remedy-step.js';
import { enableUnit, showService } from '../../../etcd/distributions/supervisors/unit.js';
import { kubeconfigPath } from '../../../host/credentials/kubeadm.js';
import { message, type Text } from '../../../messages/message.js';
import { hostCommand, onOtherHost } from '../../../messages/typed-command.js';
import { type Fact, quoteLog } from '../../evidence/facts.js';
import type { Balancer } from '../../evidence/kubernetes/endpoint/evidence.js';
import {
  findOutage,
  isEndpointOfOthers,
  isWrongServer,
  listCutOff,
  type Outage,
} from '../../evidence/kubernetes/endpoint/state.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { findOwnNodeName } from '../../evidence/kubernetes/host-state.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { findSilentNodes } from '../../evidence/kubernetes/node-lifecycle.js';
import { buildTitle, type Title } from '../../evidence/title.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import type { KubernetesVerdict } from '../rule.js';
import { adviseFirewall } from '../steps/firewall-advice.js';
import { showProgram } from '../steps/host-commands.js';

type Cause = Advice & Title;

export const isUnresolved = (code: string): boolean => code === 'ENOTFOUND' || code === 'EAI_AGAIN';

/** No host has responded at the address. */
const isSilent = ({ detail }: Outage): boolean => /^E(?:TIMEDOUT|(?:HOST|NET)UNREACH)$/u.test(detail);

export function judgeEndpoint(
  evidence: KubernetesEvidence,
): readonly KubernetesVerdict<'api-server-address-unreachable'>[] {
  const outage = findOutage(evidence);
  if (outage === undefined) {
    return [];
  }
  const { detail, ready, master, isOnHost } = outage;
  const workers = new Set(evidence.nodes.items.filter(({ isMaster }) => !isMaster).map(({ name }) => name));
  // Kubespray's nodes have proxies of their own, and need the endpoint only to join.
  const isUsed =
    listCutOff(evidence).length > 0 || findSilentNodes(evidence).some(({ name }) => workers.has(name));
  const isOwnOldAddress = master !== undefined && master === findOwnNodeName(evidence) && !isOnHost;
  const { title, titleParts, next, commands = [] } = findCause(outage, evidence);
  const names = formatNames(ready.map(({ endpoint }) => endpoint));
  return [
    {
      code: 'api-server-address-unreachable',
      link: 'endpoint',
      severity: isUsed ? 'critical' : 'warning',
      traits: ['stops-no-program', ...(isOwnOldAddress ? (['follows-lost-address'] as const) : [])],
      title,
      titleParts,
      why: isUsed
        ? 'kubectl and the nodes that use this endpoint are cut off; running containers continue'
        : 'kubeadm join fails, and so does each client that uses this endpoint',
      evidence: [
        `a request fails with ${safeText(detail)}, but the API ${ready.length === 1 ? `server at ${names} is` : `servers at ${names} are`} ready`,
        ...describeBalancers(outage),
      ],
      ...joinAdvice(
        { next, commands },
        buildStep(
          'until then, give kubectl the address of a ready API server',
          buildKubectl(outage, evidence),
        ),
      ),
    },
  ];
}

function buildKubectl({ ready }: Outage, { host }: KubernetesEvidence) {
  const { endpoint, isCertified } = ready.find((each) => each.isCertified) ?? ready[0] ?? {};
  return hostCommand(
    'kubectl',
    ...(host?.isMaster === true ? ['--kubeconfig', kubeconfigPath('admin')] : []),
    ...['--server', `https://${endpoint}`],
    ...(isCertified ? [] : ['--tls-server-name', 'kubernetes']),
    ...['get', 'nodes'],
  );
}

export const adviseName = (name: string): Advice => ({
  next: 'correct this name in DNS or in /etc/hosts, which cloud-init may rewrite at each boot',
  commands: [hostCommand('getent', 'hosts', name)],
});

function findCause(outage: Outage, evidence: KubernetesEvidence): Cause {
  const { server, detail, master, isBlocked } = outage;
  const { host, hostname, port } = new URL(server);
  const endpoint = `the endpoint ${safeText(host)}`;
  if (isUnresolved(detail)) {
    return { title: `the endpoint’s name ${safeText(hostname)} does not resolve`, ...adviseName(hostname) };
  }
  if (isBlocked) {
    const advice = adviseFirewall(evidence.firewalls, `TCP port ${port || 443}`);
    return { title: `a firewall on this host blocks ${endpoint}`, ...advice };
  }
  if (isWrongServer(outage)) {
    const { problem, next } = describeServer(detail);
    return { title: `${endpoint} leads to ${problem}`, next };
  }
  return master === undefined
    ? blameBalancer(endpoint, outage, evidence)
    : blameMaster(endpoint, master, evidence);
}

function describeServer(detail: string): { readonly problem: string; readonly next: Text } {
  if (detail === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return {
      problem: 'a certificate that does not name it',
      next: 'add the endpoint to the SANs of apiserver.crt on each master',
    };
  }
  const next = message`run ${onOtherHost('triage')} on the other masters, and check the backends of the load balancer`;
  if (detail.startsWith('HTTP ')) {
    return { problem: 'an API server that is not ready', next };
  }
  return /^CERT_(?:HAS_EXPIRED|NOT_YET_VALID)$/u.test(detail)
    ? { problem: 'a certificate that is not valid now', next }
    : { problem: 'a server that this cluster’s CA does not verify', next };
}

function blameMaster(
  endpoint: string,
  master: string,
  { etcd, nodes, essentials }: KubernetesEvidence,
): Cause {
  const name = safeText(master);
  // `kubeadm reset` removes the member, and leaves the Node.
  const hasLeft =
    essentials?.isStacked === true && etcd?.membership.known === true
      ? !etcd.members.some((member) => member.name === master)
      : nodes.read === nodes.total && nodes.read > 0 && !nodes.items.some((node) => node.name === master);
  const repoint =
    'write a load balancer or a ready API server into the kubeconfigs of all nodes, and into the ConfigMaps cluster-info, kubeadm-config and kube-proxy';
  return hasLeft
    ? { title: `${endpoint} was the master ${name}, which has left the cluster`, next: repoint }
    : {
        title: `${endpoint} is the master ${name}, whose API server is not reached`,
        next: message`run ${onOtherHost('triage')} on ${name}. If that host is lost, ${repoint}`,
      };
}

const states: Readonly<Record<Balancer['state'], string>> = {
  running: 'runs',
  stopped: 'is stopped',
  failed: 'has failed',
  frozen: 'is frozen',
  pod: 'is a static pod',
};

/**
 * Lists the balancers of this host that are down and can explain the outage. A proxy counts if this host has the
 * endpoint's address, or should take it. keepalived counts only if no host has the address.
 */
function listFaultyBalancers(outage: Outage): readonly Balancer[] {
  const { balancers, isOnHost } = outage;
  const holders = balancers.filter(({ role }) => role === 'address');
  // A unit that a static pod has replaced is stopped on purpose.
  const isReplaced = ({ role }: Balancer) =>
    balancers.some((each) => each.role === role && each.state === 'pod');
  return balancers
    .filter((each) => each.state !== 'running' && !isReplaced(each))
    .filter(({ role }) => (isOnHost ? role === 'proxy' : isSilent(outage) && holders.length > 0));
}

/**
 * Returns the steps that start or resume the balancers. Empty if a unit has failed or lacks its configuration, because
 * a start would not help.
 */
export function listBalancerSteps(evidence: KubernetesEvidence): readonly RemedyStep[] {
  const outage = findOutage(evidence);
  const faulty =
    outage === undefined || outage.isBlocked || isEndpointOfOthers(evidence)
      ? []
      : listFaultyBalancers(outage);
  if (faulty.some(({ state, isConfigured }) => state === 'failed' || !isConfigured)) {
    return [];
  }
  return faulty.flatMap(({ name, state, isDisabled }) =>
    state === 'frozen'
      ? [{ text: `Resume ${name}`, command: controlUnits('kill', [name], '--signal=CONT') }]
      : [
          ...(isDisabled ? [enableUnit(name)] : []),
          { text: `Start ${name}`, command: controlUnits('start', [name]) },
        ],
  );
}

/** The balancer whose log says the most about this kind of failure. */
function findRelevantBalancer(outage: Outage): Balancer | undefined {
  const role = isSilent(outage) && !outage.isOnHost ? 'address' : 'proxy';
  const ofRole = outage.balancers.filter((each) => each.role === role);
  return (
    listFaultyBalancers(outage)[0] ??
    ofRole.find(({ state }) => state === 'pod') ??
    ofRole[0] ??
    outage.balancers[0]
  );
}

function blameBalancer(endpoint: string, outage: Outage, evidence: KubernetesEvidence): Cause {
  const [culprit] = listFaultyBalancers(outage);
  const relevant = findRelevantBalancer(outage);
  const steps = listBalancerSteps(evidence);
  const show =
    relevant === undefined
      ? []
      : relevant.state === 'pod'
        ? showProgram(evidence.host, relevant.name).slice(-1)
        : showService(relevant.name).slice(-1);
  if (culprit !== undefined) {
    return {
      ...buildTitle(`${endpoint} is down`, `${culprit.name} ${states[culprit.state]} on this host`),
      ...(steps.length > 0
        ? { next: `let ${culprit.name} run again`, commands: steps.map(({ command }) => command) }
        : { next: `correct the configuration of ${culprit.name}, and start it`, commands: show }),
    };
  }
  const isElsewhere = !outage.isOnHost && !isSilent(outage);
  return {
    title: `${endpoint} leads to no API server`,
    next:
      relevant === undefined
        ? 'check the load balancer or the virtual address that provides the endpoint. None was found on this host'
        : isElsewhere
          ? message`another host has this address: run ${onOtherHost('triage')} there`
          : `read the log of ${relevant.name}${outage.isOnHost ? '' : ', here and on the other masters'}`,
    commands: isElsewhere ? [] : show,
  };
}

function describeBalancers(outage: Outage): readonly Fact[] {
  const { balancers, isOnHost, master, detail } = outage;
  if (balancers.length === 0 || master !== undefined || isUnresolved(detail)) {
    return [];
  }
  const { name, line } = findRelevantBalancer(outage) ?? {};
  const facts = balancers.map((each) => `${each.name} ${states[each.state]}`);
  return [
    `this host ${isOnHost ? 'has' : 'does not have'} the address, and here ${formatNames(facts)}`,
    ...(line === undefined ? [] : [quoteLog(`the log of ${name}`, line)]),
  ];
}
