import { InvariantError } from '../../../base/errors/invariant-error.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { reportOk, type Verdict } from '../../finding.js';
import { etcdscopeCommand, hostCommand } from '../../typed-command.js';
import type { KubernetesEvidence, PodEvidence } from '../evidence.js';
import { formatNames } from '../finding.js';
import { findSilentNodes } from './nodes.js';
import { judgeSystemWorkloads, whySystemPodsMatter } from './system-workloads.js';

/** Reports pods of Kubernetes itself that crash, wait or are missing. Those on silent nodes are reported with their node. */
export function judgeSystemPods(evidence: KubernetesEvidence): readonly Verdict[] {
  const silent = new Set(findSilentNodes(evidence).map(({ name }) => name));
  const pods = evidence.pods.items.filter(({ node }) => !silent.has(node));
  const missing = judgeSystemWorkloads(evidence);
  if (pods.length === 0 && missing.length === 0) {
    const { read, undecoded = 0, items } = evidence.pods;
    const healthy = read - undecoded - items.length;
    return healthy === 0 ? [] : [reportOk(`${formatCount(healthy, 'system pod')} healthy`)];
  }
  // Pods of one workload have the same problem. A message may name the pod, and so differ.
  const groups = Map.groupBy(pods, (pod) => `${pod.namespace}/${workloadOf(pod.name)} ${pod.status}`);
  return [...missing, ...[...groups.values()].map(reportPods)];
}

/** `coredns-7d4b9c8f5b-x2x7k` → `coredns`, `kube-proxy-x2x7k` → `kube-proxy`. */
export const workloadOf = (name: string): string => name.replace(/(?:-[a-f0-9]{6,10})?-[a-z0-9]{5}$/u, '');

const starts = /^(?:Pending|ContainerCreating|PodInitializing|Init:\d+\/\d+|SchedulingGated)$/u;

function reportPods(group: readonly PodEvidence[]): Verdict {
  const [first] = group;
  if (first === undefined) {
    throw new InvariantError('a group of pods is empty');
  }
  const { namespace, name, status, restarts, container, message, lastEnd } = first;
  const names = group.map((pod) => safeText(pod.name));
  const state = safeText(status);
  const details = [
    message,
    lastEnd === '' ? '' : `container ${container} terminated: ${lastEnd}`,
    restarts === 0 ? '' : `${formatCount(restarts, 'restart')} so far`,
  ].filter((part) => part !== '');
  return {
    severity: 'warning',
    subject: formatNames(names),
    title: `${group.length === 1 ? `${safeText(namespace)}/${names[0]}` : `${group.length} pods of ${safeText(namespace)}/${safeText(workloadOf(name))}`} ${describeState(state, group.length)}`,
    why: whySystemPodsMatter,
    evidence: details.length === 0 ? `its status is ${state}` : safeText(details.join('; ')),
    ...advise(first),
  };
}

const imageFaults = /(?:ErrImage|ImagePull|InvalidImageName|ImageInspectError|RegistryUnavailable)/u;

/** A container that never ran has no log, and its events say why. */
function advise(pod: PodEvidence): Pick<Verdict, 'next' | 'commands'> {
  const { namespace, name, node, status, container, restarts, lastEnd } = pod;
  const showObject = etcdscopeCommand('kube', 'get', 'pod', name, '-n', namespace, '-o', 'yaml');
  if (status === 'Terminating') {
    return {
      next: 'if the object has finalizers, see why their controller does not remove them; otherwise read the log of its kubelet',
      commands: [showObject],
    };
  }
  if (node === '') {
    return {
      next: 'it is not scheduled: fix what the evidence says; its tolerations and requests are in the object',
      commands: [showObject],
    };
  }
  const host = safeText(node);
  const hasRun = status === 'Running' || restarts > 0 || lastEnd !== '';
  if (hasRun && !imageFaults.test(status)) {
    const logs = `*_${name}_*/${container || '*'}/*.log`;
    return {
      next: `on ${host}, read its log; the object says how it is started`,
      commands: [
        hostCommand('find', '/var/log/pods', '-path', logs, '-exec', 'tail', '-n', '50', '{}', '+'),
        showObject,
      ],
    };
  }
  const selector = `--field-selector=involvedObject.name=${name}`;
  return {
    next: imageFaults.test(status)
      ? `see whether the image exists, and whether ${host} can reach its registry and authenticate there; its events say what failed`
      : `its events say what it waits for, such as a volume, a Secret or the network of ${host}`,
    commands: [etcdscopeCommand('kube', 'get', 'events', '-n', namespace, selector), showObject],
  };
}

function describeState(status: string, count: number): string {
  const verb = (one: string, many: string): string => (count === 1 ? one : many);
  if (status === 'Running') {
    return `${verb('runs', 'run')}, but ${verb('is', 'are')} not ready`;
  }
  if (status === 'Terminating') {
    return `${verb('is', 'are')} stuck terminating`;
  }
  return starts.test(status) ? `${verb('waits', 'wait')}: ${status}` : `${verb('fails', 'fail')}: ${status}`;
}
