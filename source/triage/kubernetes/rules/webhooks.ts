import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { reportOk, type Verdict } from '../../etcd/finding.js';
import { etcdscopeCommand, hostCommand, type TypedCommand } from '../../etcd/typed-command.js';
import { serviceText } from '../backends.js';
import { findClusterTime } from '../cluster-time.js';
import type { BackendEvidence, KubernetesEvidence, ServiceName, WebhookEvidence } from '../evidence.js';
import { formatNames } from '../finding.js';
import { type Change, matchesRequest } from './admission.js';

/** Reports webhooks that refuse every change because their service has no endpoint. */
export function judgeWebhooks(evidence: KubernetesEvidence): readonly Verdict[] {
  const { webhooks, conversions } = evidence;
  const groups = Map.groupBy(webhooks.items, ({ service }) => serviceText(service));
  const verdicts = [...groups.values()].flatMap((group) => judgeService(group, evidence));
  const all = [...verdicts, ...judgeConversions(evidence)];
  const count = webhooks.items.length + conversions.items.length;
  return all.length > 0 || count === 0 ? all : [reportOk(`${formatCount(count, 'webhook')} available`)];
}

/** The service when it certainly has no endpoint that is ready. */
export function findDeadBackend(
  service: ServiceName,
  { backends }: KubernetesEvidence,
): BackendEvidence | undefined {
  const backend = backends.find((each) => serviceText(each.service) === serviceText(service));
  return backend?.state === 'not-ready' || backend?.state === 'no-service' ? backend : undefined;
}

export function describeBackend({ service, state, waiting }: BackendEvidence): string {
  const name = safeText(serviceText(service));
  if (state === 'no-service') {
    return `service ${name} does not exist`;
  }
  return waiting === 0
    ? `service ${name} has no endpoints`
    : `service ${name} has ${formatCount(waiting, 'endpoint')}, and none is ready`;
}

/** Shows the pods behind a service. It works without an API server. */
export const showPods = (namespace: string): TypedCommand =>
  etcdscopeCommand('kube', 'get', 'pods', '-o', 'wide', '-n', namespace);

const createPod = (namespace: string): Change => ({
  operation: 'CREATE',
  group: '',
  resource: 'pods',
  namespace,
});

const renewLease: Change = {
  operation: 'UPDATE',
  group: 'coordination.k8s.io',
  resource: 'leases',
  namespace: 'kube-node-lease',
};

function judgeService(group: readonly WebhookEvidence[], evidence: KubernetesEvidence): readonly Verdict[] {
  const [first] = group;
  const backend = first && findDeadBackend(first.service, evidence);
  if (first === undefined || backend === undefined) {
    return [];
  }
  const { namespace } = first.service;
  const matches = (change: Change): boolean =>
    group.some((webhook) => !webhook.isSelective && matchesRequest(webhook, change, evidence));
  const effects = [
    ...(matches(renewLease) ? ['no node can renew its lease, so all nodes become NotReady'] : []),
    ...(matches(createPod(namespace))
      ? ['its own pods cannot be created without it, so it cannot recover']
      : []),
    ...(matches(createPod('kube-system')) && namespace !== 'kube-system'
      ? ['no pod of kube-system can be created']
      : []),
  ];
  const names = [...new Set(group.map(({ name }) => safeText(name)))];
  const isOne = names.length === 1;
  return [
    {
      severity: effects.length > 0 ? 'critical' : 'warning',
      subject: safeText(serviceText(first.service)),
      title: `${isOne ? 'webhook' : `${names.length} webhooks`} ${formatNames(names)} cannot be called: changes are rejected`,
      why: [`the API server rejects ${describeResources(group)} until the webhook responds`, ...effects].join(
        '; ',
      ),
      evidence: `${describeBackend(backend)}; failurePolicy is Fail`,
      next: describeNext(backend, effects.length > 0, evidence),
      commands: [showPods(namespace), ...group.slice(0, patchesMax).map(ignoreFailure)],
    },
  ];
}

const patchesMax = 3;

function describeNext({ state }: BackendEvidence, isDeadlock: boolean, evidence: KubernetesEvidence): string {
  const needsApi = describeNeed(evidence);
  return state === 'no-service'
    ? `if it was uninstalled, delete its configuration, too; until then set failurePolicy to Ignore (${needsApi})`
    : `see why its pods are not ready. ${isDeadlock ? 'They may need' : 'If they need'} the webhook itself to start: set failurePolicy to Ignore until they run, then set Fail again (${needsApi})`;
}

/** Said of steps with kubectl. */
export const describeNeed = (evidence: KubernetesEvidence): string =>
  findClusterTime(evidence).halt === undefined
    ? 'kubectl needs the API server'
    : 'kubectl needs the API server, so repair that first';

function describeResources(group: readonly WebhookEvidence[]): string {
  const resources = [...new Set(group.flatMap(({ rules }) => rules.flatMap((rule) => rule.resources)))];
  return resources.some((resource) => resource.startsWith('*'))
    ? 'all changes that match the rules of the webhook'
    : `changes of ${formatNames(resources.map(safeText))}`;
}

/** Webhooks are never asked about their own configuration, so this always passes. */
function ignoreFailure({ kind, configuration, index }: WebhookEvidence): TypedCommand {
  const patch = [{ op: 'replace', path: `/webhooks/${index}/failurePolicy`, value: 'Ignore' }];
  return hostCommand(
    ...['kubectl', 'patch', kind.toLowerCase(), configuration, '--type=json'],
    `-p=${JSON.stringify(patch)}`,
  );
}

function judgeConversions(evidence: KubernetesEvidence): readonly Verdict[] {
  const groups = Map.groupBy(evidence.conversions.items, ({ service }) => serviceText(service));
  return [...groups.values()].flatMap((group): readonly Verdict[] => {
    const [first] = group;
    const backend = first && findDeadBackend(first.service, evidence);
    if (first === undefined || backend === undefined) {
      return [];
    }
    const names = group.map(({ definition }) => safeText(definition));
    return [
      {
        severity: 'warning',
        subject: safeText(serviceText(first.service)),
        title: `objects of ${formatNames(names)} cannot be converted`,
        why: 'the API server may fail to read and list them; namespaces that hold some cannot be deleted, and garbage collection stops',
        evidence: `${describeBackend(backend)}; it is the conversion webhook of ${group.length === 1 ? 'this kind' : 'these kinds'}`,
        next:
          backend.state === 'no-service'
            ? 'its operator was probably uninstalled, and its CRDs are left over: install it again, or delete them when their objects are not needed any more'
            : 'see why its pods are not ready',
        commands: [showPods(first.service.namespace)],
      },
    ];
  });
}
