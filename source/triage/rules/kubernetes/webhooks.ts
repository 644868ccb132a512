import { type Group, listGroups } from '../../../base/collections.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { changeWithKubectl } from '../../../messages/kubectl.js';
import type { TypedCommand } from '../../../messages/typed-command.js';
import { type AdmissionRequest, matchesRequest } from '../../evidence/kubernetes/admission.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import type {
  BackendEvidence,
  ConversionEvidence,
  KubernetesEvidence,
  ServiceName,
  WebhookEvidence,
} from '../../evidence/kubernetes/evidence.js';
import { formatNames, serviceText } from '../../evidence/kubernetes/names.js';
import { buildTitle } from '../../evidence/title.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import {
  type Codes,
  defineRule,
  type KubernetesVerdict,
  reportOk,
  reportUnknown,
  type Verdict,
} from '../rule.js';
import { showObjects } from '../steps/view-commands.js';
import { type BundleFault, findBundleFault, renewBundle } from './ca-bundle.js';

const codes = {
  'webhook-unavailable': {
    severities: ['warning', 'critical'],
    when: 'The service of a webhook with `failurePolicy: Fail` is unavailable. It is critical if the webhook blocks its own pods, the pods of `kube-system`, or the renewal of node leases.',
  },
  'webhook-bad-ca-bundle': {
    severities: ['warning', 'critical'],
    when: "A webhook's `caBundle` has no valid certificate. It is critical with `failurePolicy: Fail`.",
  },
  'conversion-webhook-unavailable': {
    severities: ['warning'],
    when: 'The service of a conversion webhook is unavailable.',
  },
  'conversion-webhook-bad-ca-bundle': {
    severities: ['warning'],
    when: "A conversion webhook's `caBundle` has no valid certificate.",
  },
} satisfies Codes;
type Code = keyof typeof codes;
type Result = KubernetesVerdict<Code>;
type Webhook = Pick<WebhookEvidence, 'service' | 'caBundle'>;
/** Webhooks that cannot be called for the same reason. */
type Failing<Item, Reason> = readonly [Group<Item>, Reason];

export const webhooksRule = defineRule({
  id: 'webhooks',
  link: 'api-server',
  subject: 'API',
  section: 'api-server',
  traits: ['blames-no-file'],
  codes,
  judge: judgeWebhooks,
});

/** Reports webhooks that cannot be called: their service lacks an endpoint or their port, or their caBundle verifies nothing. */
export function judgeWebhooks(evidence: KubernetesEvidence): readonly KubernetesVerdict<Code>[] {
  const required = evidence.webhooks.items.filter(({ isRequired }) => isRequired);
  const conversions = evidence.conversions.items;
  const all = [
    ...groupByBundle(evidence.webhooks.items, evidence, (each) => [
      each.kind,
      each.configuration,
      each.isRequired,
    ]).map(([group, fault]) => reportBundle(group, fault, evidence)),
    ...groupByDeadBackend(required, evidence).map(([group, backend]) =>
      reportService(group, backend, evidence),
    ),
    ...groupByBundle(conversions, evidence, ({ service }) => service).map(reportConversionBundle),
    ...groupByDeadBackend(conversions, evidence).map(reportConversion),
  ];
  const services = [...required, ...conversions].flatMap(({ service }) => service ?? []);
  const states = services.map((service) => findBackend(service, evidence)?.state ?? 'unknown');
  const unknown = services.filter((_, index) => states[index] === 'unknown').map(serviceText);
  const ready = states.filter((state) => state === 'ready').length;
  return [
    ...all,
    ...(unknown.length === 0 ? [] : [reportUnread([...new Set(unknown)])]),
    ...(all.length > 0 || ready === 0 ? [] : [reportOk(`${formatCount(ready, 'webhook')} available`)]),
  ];
}

const reportUnread = (services: readonly string[]): Verdict<Code> =>
  reportUnknown(
    `whether the webhooks behind ${formatNames(services.map(safeText))} are available`,
    'their services or endpoints were not read',
  );

const findBackend = (service: ServiceName, { backends }: KubernetesEvidence): BackendEvidence | undefined =>
  backends.find((each) => serviceText(each.service) === serviceText(service));

/** Webhooks with a URL are left out, because etcd knows nothing about their servers. */
function groupByDeadBackend<Item extends Webhook>(items: readonly Item[], evidence: KubernetesEvidence) {
  return listGroups(items, ({ service }) => service && identifyBackend(service, evidence)).flatMap(
    (group) => {
      const backend = group[0].service && findDeadBackend(group[0].service, evidence);
      return backend === undefined ? [] : [[group, backend] as const];
    },
  );
}

function groupByBundle<Item extends Webhook>(
  items: readonly Item[],
  evidence: KubernetesEvidence,
  keyOf: (item: Item) => unknown,
) {
  return listGroups(items, (each) => JSON.stringify([keyOf(each), findOwnFault(each, evidence)])).flatMap(
    (group) => {
      const fault = findOwnFault(group[0], evidence);
      return fault === undefined ? [] : [[group, fault] as const];
    },
  );
}

/** References to the same service share a finding, except references with a wrong port. */
export function identifyBackend(service: ServiceName, evidence: KubernetesEvidence): string {
  const backend = findDeadBackend(service, evidence);
  return serviceText(service) + (backend !== undefined && lacksPort(backend) ? `:${service.port}` : '');
}

const lacksPort = ({ service, ports }: BackendEvidence): boolean =>
  ports.length > 0 && !ports.includes(service.port);

/** Returns the backend if it is certain that the service is missing, lacks the port, or has no ready endpoint. */
export function findDeadBackend(
  service: ServiceName,
  evidence: KubernetesEvidence,
): BackendEvidence | undefined {
  const found = findBackend(service, evidence);
  const backend = found && { ...found, service };
  return backend && (backend.state === 'not-ready' || backend.state === 'no-service' || lacksPort(backend))
    ? backend
    : undefined;
}

/**
 * Returns the advice for a reference that may name the wrong port or namespace of its service.
 * @param field the path of the reference in its object
 * @param objects the arguments of `kubectl edit`
 */
export function correctReference(
  backend: BackendEvidence,
  field: string,
  objects: readonly string[],
): Advice | undefined {
  const { service, otherNamespaces } = backend;
  if (otherNamespaces.length === 0 && !lacksPort(backend)) {
    return undefined;
  }
  // Unrelated operators use the same names, such as webhook-service.
  const step = lacksPort(backend)
    ? `add port ${service.port} to the service and make sure that its pods listen on that port, or correct ${field}.port`
    : `if the service in ${formatNames(otherNamespaces.map(safeText))} belongs to the same program, set ${field}.namespace to its namespace`;
  const namespaces = lacksPort(backend) ? [service.namespace] : otherNamespaces.slice(0, patchesMax);
  return joinAdvice(
    buildStep(step, ...namespaces.map(showPods), changeWithKubectl('edit', ...new Set(objects))),
    'make the same change in the chart or manifest that installs the program',
  );
}

export function describeBackend(backend: BackendEvidence): string {
  const { service, state, waiting, ports, otherNamespaces } = backend;
  const name = safeText(serviceText(service));
  if (state === 'no-service') {
    const others = formatNames(otherNamespaces.map(safeText));
    return `service ${name} does not exist${otherNamespaces.length === 0 ? '' : `, but a service with this name exists in namespace ${others}`}`;
  }
  if (lacksPort(backend)) {
    return `service ${name} has no port ${service.port}, only ${formatNames(ports.map(String))}`;
  }
  return waiting === 0
    ? `service ${name} has no endpoints`
    : `service ${name} has ${formatCount(waiting, 'endpoint')}, and none is ready`;
}

/** Shows the pods behind a service. It works without an API server. */
export const showPods = (namespace: string): TypedCommand => showObjects('pods', { namespace, isWide: true });

const createPod = (namespace: string): AdmissionRequest => ({
  operation: 'CREATE',
  group: '',
  resource: 'pods',
  namespace,
});

const renewLease: AdmissionRequest = {
  operation: 'UPDATE',
  group: 'coordination.k8s.io',
  resource: 'leases',
  namespace: 'kube-node-lease',
};

/** The effects of required webhooks that go beyond rejected changes. */
function listEffects(group: readonly WebhookEvidence[], evidence: KubernetesEvidence): readonly string[] {
  const namespace = group[0]?.service?.namespace;
  const matches = (request: AdmissionRequest): boolean => isBlocked(request, group, evidence);
  return [
    ...(matches(renewLease) ? ['no node can renew its lease, so all nodes become NotReady'] : []),
    ...(namespace !== undefined && matches(createPod(namespace))
      ? ['the webhook blocks the creation of its own pods, so it cannot recover']
      : []),
    ...(matches(createPod('kube-system')) && namespace !== 'kube-system'
      ? ['no pod in kube-system can be created']
      : []),
  ];
}

const isBlocked = (
  request: AdmissionRequest,
  group: readonly WebhookEvidence[],
  evidence: KubernetesEvidence,
): boolean =>
  group.some(
    (webhook) => webhook.isRequired && !webhook.isSelective && matchesRequest(webhook, request, evidence),
  );

/** A webhook that rejects lease updates is sorted early, because it is the reason why nodes and controllers look silent. */
const rankWebhooks = (group: readonly WebhookEvidence[], evidence: KubernetesEvidence) =>
  isBlocked(renewLease, group, evidence)
    ? ({ placeOf: 'values' } as const)
    : ({ traits: ['stops-no-program'] } as const);

function nameWebhooks(group: readonly WebhookEvidence[]): string {
  const names = [...new Set(group.map(({ name }) => safeText(name)))];
  return `${names.length === 1 ? 'webhook' : `${names.length} webhooks`} ${formatNames(names)}`;
}

/** Finds a fault of the caBundle, unless the service is missing, which must be repaired first. */
function findOwnFault({ service, caBundle }: Webhook, evidence: KubernetesEvidence): BundleFault | undefined {
  const isGone = service !== undefined && findDeadBackend(service, evidence)?.state === 'no-service';
  return isGone ? undefined : findBundleFault(caBundle, evidence.probedAtMs);
}

function reportBundle(
  group: Group<WebhookEvidence>,
  fault: BundleFault,
  evidence: KubernetesEvidence,
): Result {
  const { kind, configuration, service, isRequired } = group[0];
  const rejects = [`the API server rejects ${describeResources(group)}`, ...listEffects(group, evidence)];
  return {
    code: 'webhook-bad-ca-bundle',
    severity: isRequired ? 'critical' : 'warning',
    subject: safeText(configuration),
    object: { kind: kind.toLowerCase(), name: configuration },
    ...buildTitle(`${nameWebhooks(group)} cannot be called`, fault.title),
    why: isRequired
      ? rejects.join('; ')
      : `the API server accepts ${describeResources(group)} without the webhook’s checks and edits`,
    evidence: [
      `${kind} ${safeText(configuration)}: ${fault.evidence}`,
      `failurePolicy is ${isRequired ? 'Fail' : 'Ignore'}`,
    ],
    next: isRequired
      ? `${renewBundle}. If changes cannot wait, set failurePolicy to Ignore in the meantime (${describeKubectlCaveat(evidence)})`
      : renewBundle,
    commands: [
      ...(service === undefined ? [] : [showPods(service.namespace)]),
      ...(isRequired ? group.slice(0, patchesMax).map(ignoreFailure) : []),
    ],
    ...rankWebhooks(group, evidence),
  };
}

function reportConversionBundle([group, fault]: Failing<ConversionEvidence, BundleFault>): Result {
  const [first] = group;
  return {
    code: 'conversion-webhook-bad-ca-bundle',
    severity: 'warning',
    subject: safeText(first.definition),
    object: { kind: 'crd', name: first.definition },
    ...buildTitle(
      `the conversion webhook of ${formatNames(group.map(({ definition }) => safeText(definition)))} cannot be called`,
      fault.title,
    ),
    why: unconverted,
    evidence: fault.evidence,
    next: renewBundle,
    commands: first.service === undefined ? [] : [showPods(first.service.namespace)],
  };
}

const unconverted =
  'the API server may fail to read and list the objects; namespaces that contain such objects cannot be deleted, and garbage collection stops';

function reportService(
  group: Group<WebhookEvidence>,
  backend: BackendEvidence,
  evidence: KubernetesEvidence,
): Result {
  const effects = listEffects(group, evidence);
  const objects = group.map(({ kind, configuration }) => `${kind.toLowerCase()}/${configuration}`);
  return {
    code: 'webhook-unavailable',
    severity: effects.length > 0 ? 'critical' : 'warning',
    subject: safeText(serviceText(backend.service)),
    object: { kind: group[0].kind.toLowerCase(), name: group[0].configuration },
    ...buildTitle(`${nameWebhooks(group)} cannot be called`, 'changes are rejected'),
    why: [`the API server rejects ${describeResources(group)} until the webhook responds`, ...effects].join(
      '; ',
    ),
    evidence: [describeBackend(backend), 'failurePolicy is Fail'],
    next: describeNext(backend, effects.length > 0, evidence),
    commands: [showPods(backend.service.namespace), ...group.slice(0, patchesMax).map(ignoreFailure)],
    ...correctReference(backend, 'clientConfig.service', objects),
    ...rankWebhooks(group, evidence),
  };
}

const patchesMax = 3;

function describeNext({ state }: BackendEvidence, isDeadlock: boolean, evidence: KubernetesEvidence): string {
  const needsApi = describeKubectlCaveat(evidence);
  return state === 'no-service'
    ? `if the webhook was uninstalled, delete its configuration too. In the meantime, set failurePolicy to Ignore (${needsApi})`
    : `find out why the webhook’s pods are not ready. ${isDeadlock ? 'They may need the webhook itself to start, so' : 'If they need the webhook itself to start,'} set failurePolicy to Ignore until they run, then set it back to Fail (${needsApi})`;
}

/** Returns the caveat for a next step that uses kubectl. */
export const describeKubectlCaveat = (evidence: KubernetesEvidence): string =>
  findClusterTime(evidence).halt === undefined
    ? 'kubectl needs the API server'
    : 'kubectl needs the API server, so repair the API server first';

function describeResources(group: readonly WebhookEvidence[]): string {
  const resources = [...new Set(group.flatMap(({ rules }) => rules.flatMap((rule) => rule.resources)))];
  return resources.some((resource) => resource.startsWith('*'))
    ? 'all changes that match the rules of the webhook'
    : `changes to ${formatNames(resources.map(safeText))}`;
}

/** The API server never calls webhooks for a webhook configuration, so no webhook can block this patch. */
function ignoreFailure({ kind, configuration, index }: WebhookEvidence): TypedCommand {
  const patch = [{ op: 'replace', path: `/webhooks/${index}/failurePolicy`, value: 'Ignore' }];
  return changeWithKubectl(
    ...['patch', kind.toLowerCase(), configuration, '--type=json'],
    `-p=${JSON.stringify(patch)}`,
  );
}

/** True when a finding says why the conversion webhook of this custom kind cannot be called. */
export const isConversionReported = (resource: string, evidence: KubernetesEvidence): boolean =>
  evidence.conversions.items.some(
    (each) =>
      each.definition === resource &&
      (findOwnFault(each, evidence) ?? (each.service && findDeadBackend(each.service, evidence))) !==
        undefined,
  );

function reportConversion([group, backend]: Failing<ConversionEvidence, BackendEvidence>): Result {
  const names = group.map(({ definition }) => safeText(definition));
  return {
    code: 'conversion-webhook-unavailable',
    severity: 'warning',
    subject: safeText(serviceText(backend.service)),
    title: `objects of ${formatNames(names)} cannot be converted`,
    why: unconverted,
    evidence: [
      describeBackend(backend),
      `it is the conversion webhook of ${group.length === 1 ? 'this kind' : 'these kinds'}`,
    ],
    next:
      backend.state === 'no-service'
        ? 'reinstall the operator of this CRD, or correct the service in the CRD. Delete a CRD only if it is no longer used: that deletes all of its objects and runs their finalizers, which may remove the resources that they represent, such as nodes or volumes'
        : 'find out why the pods of the conversion webhook are not ready',
    commands: [showPods(backend.service.namespace)],
    ...correctReference(
      backend,
      'spec.conversion.webhook.clientConfig.service',
      group.map(({ definition }) => `crd/${definition}`),
    ),
  };
}
