import { duration, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { Verdict } from '../../finding.js';
import { etcdscopeCommand, type TypedCommand } from '../../typed-command.js';
import { findClusterTime } from '../cluster-time.js';
import type { KubernetesEvidence, NamespaceEvidence } from '../evidence.js';
import { formatNames } from '../finding.js';
import { isControllerSilent } from './controllers.js';

/** The controller manager tries again every few seconds to minutes; a large namespace takes some time. */
const gracePeriodMs = 300_000;

/** Reports namespaces that hang in Terminating, and what they wait for. */
export function judgeNamespaces(evidence: KubernetesEvidence): readonly Verdict[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const hanging = evidence.namespaces.items.filter(
    ({ deletedAtMs }) => deletedAtMs !== undefined && judgedAtMs - deletedAtMs > gracePeriodMs,
  );
  // Without the controller manager nothing is deleted, and its own finding says so.
  const isManagerAway = isControllerSilent('kube-controller-manager', evidence);
  const groups = Map.groupBy(hanging, (namespace) => findCause(namespace, isManagerAway).evidence);
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    return first === undefined ? [] : [report(first, group, findCause(first, isManagerAway), judgedAtMs)];
  });
}

interface Cause {
  readonly evidence: string;
  readonly next: string;
  readonly commands: readonly TypedCommand[];
}

function report(
  first: NamespaceEvidence,
  group: readonly NamespaceEvidence[],
  cause: Cause,
  nowMs: number,
): Verdict {
  const names = group.map(({ name }) => safeText(name));
  const longest = Math.max(...group.map(({ deletedAtMs }) => nowMs - (deletedAtMs ?? nowMs)));
  const count =
    group.length === 1
      ? `namespace ${safeText(first.name)} has`
      : `${formatCount(group.length, 'namespace')} have`;
  return {
    severity: 'warning',
    subject: formatNames(names),
    title: `${count} been Terminating for ${duration(longest)}`,
    why: 'its name cannot be used again, and what is left in it may continue to run and incur costs',
    ...cause,
  };
}

function findCause(namespace: NamespaceEvidence, isManagerAway: boolean): Cause {
  if (isManagerAway) {
    return {
      evidence: 'the controller manager, which deletes what is in a namespace, does not work',
      next: 'start the controller manager',
      commands: [],
    };
  }
  const find = (type: string): string | undefined =>
    namespace.conditions.find((condition) => condition.type === type && condition.status === 'True')?.message;
  const discovery =
    find('NamespaceDeletionDiscoveryFailure') ?? find('NamespaceDeletionGroupVersionParsingFailure');
  const [remaining, finalizers] = [find('NamespaceContentRemaining'), find('NamespaceFinalizersRemaining')];
  const details = [remaining, finalizers, discovery, find('NamespaceDeletionContentFailure')].filter(
    (part) => part !== undefined,
  );
  const evidence = safeText(details.map((part) => dropPeriod(part)).join('; '));
  if (finalizers !== undefined && isProtectionOnly(finalizers)) {
    return {
      evidence,
      next: 'delete the pods that still use these objects: Kubernetes then removes its finalizer by itself. Removed by hand, it leaves pods with volumes that are gone',
      commands: [
        etcdscopeCommand('kube', 'get', 'pods', '-n', namespace.name),
        ...showResources(namespace.name, remaining ?? ''),
      ],
    };
  }
  if (finalizers !== undefined) {
    return {
      evidence,
      next: 'start the controller that removes the finalizer of these objects. Only if it is gone permanently, remove the finalizer from each of them, because what it cleans up outside of the cluster stays',
      commands: showResources(namespace.name, remaining ?? ''),
    };
  }
  if (discovery !== undefined) {
    return {
      evidence,
      next: 'repair the unavailable API, or delete its APIService if it was uninstalled',
      commands: [etcdscopeCommand('kube', 'get', 'apiservices')],
    };
  }
  if (details.length > 0) {
    return {
      evidence,
      next: 'see what blocks the deletion of these objects',
      commands: showResources(namespace.name, remaining ?? ''),
    };
  }
  return namespace.finalizers.length > 0
    ? {
        evidence: `it waits for ${formatNames(namespace.finalizers.map(safeText))}`,
        next: 'start the controller that removes this finalizer of the namespace',
        commands: [],
      }
    : {
        evidence: 'its conditions name no reason',
        next: 'see the log of the controller manager',
        commands: [],
      };
}

/** True if only Kubernetes itself holds the objects, as it does with volumes that are in use. */
function isProtectionOnly(message: string): boolean {
  const finalizers = [...message.matchAll(/([\w./-]+) in \d+ resource/gu)].map(([, name]) => name);
  return finalizers.length > 0 && finalizers.every((name) => name === 'kubernetes.io/pvc-protection');
}

const resourcesMax = 3;

/** `Some resources are remaining: widgets.acme.io has 2 resource instances, pods. has 1 resource instances` */
function showResources(namespace: string, message: string): readonly TypedCommand[] {
  return [...message.matchAll(/([a-z][\w.-]*?)\.? has \d+ resource/gu)]
    .slice(0, resourcesMax)
    .map(([, resource = '']) => etcdscopeCommand('kube', 'get', resource, '-n', namespace, '-o', 'yaml'));
}
