/** Converts Kubernetes objects to evidence. Each `…Fields` list has the fields that the `read…` function after it needs. */

import { validityOf } from '../../../host/credentials/certificates.js';
import { listBlocks, parseChain } from '../../../host/credentials/go-pem.js';
import { isBeingDeleted } from '../../../kubernetes/codec/deletion.js';
import { messageAt } from '../../../kubernetes/codec/message.js';
import {
  type KubeMap,
  type KubeTree,
  listAt,
  mapAt,
  textAt,
  textsAt,
  valueAt,
} from '../../../kubernetes/codec/tree.js';
import {
  explainAwaitedScheduler,
  findAwaitedScheduler,
} from '../../../kubernetes/objects/awaited-scheduler.js';
import { explainEnd } from '../../../kubernetes/objects/lost-container.js';
import type { StoredObject } from '../../../kubernetes/objects/object-source.js';
import { summarizePod } from '../../../kubernetes/objects/tables/pods.js';
import type {
  ApiServiceEvidence,
  CaBundle,
  CertificateRequestEvidence,
  ConditionEvidence,
  ConversionEvidence,
  LabelRequirement,
  LeaseEvidence,
  NamespaceEvidence,
  NodeEvidence,
  OomKill,
  PodEvidence,
  ServiceName,
  Taint,
  WebhookEvidence,
} from '../../evidence/kubernetes/evidence.js';

export const leaseFields = ['metadata.creationTimestamp', 'metadata.labels', 'spec'];

export function readLease(object: KubeMap, { namespace, name, revision }: StoredObject): LeaseEvidence {
  const labels = mapAt(object, 'metadata', 'labels');
  return {
    namespace,
    name,
    holder: textAt(object, 'spec', 'holderIdentity'),
    createdAtMs: timeAt(object, 'metadata', 'creationTimestamp'),
    acquiredAtMs: timeAt(object, 'spec', 'acquireTime'),
    renewedAtMs: timeAt(object, 'spec', 'renewTime'),
    durationMs: Number(valueAt(object, 'spec', 'leaseDurationSeconds') ?? 0) * 1_000,
    revision,
    isApiServer: labels.has('apiserver.kubernetes.io/identity'),
    hostname: textAt(labels, 'kubernetes.io/hostname'),
  };
}

/** NaN when there is no time. */
export const timeAt = (tree: KubeTree | undefined, ...path: readonly string[]): number =>
  Date.parse(textAt(tree, ...path));

export const readConditions = (object: KubeMap): readonly ConditionEvidence[] =>
  listAt(object, 'status', 'conditions').map((condition) => ({
    type: textAt(condition, 'type'),
    status: textAt(condition, 'status'),
    reason: textAt(condition, 'reason'),
    message: messageAt(condition),
    sinceMs: timeAt(condition, 'lastTransitionTime'),
  }));

const readTaints = (node: KubeMap): readonly Taint[] =>
  listAt(node, 'spec', 'taints')
    .map((taint) => ({
      key: textAt(taint, 'key'),
      value: textAt(taint, 'value'),
      effect: textAt(taint, 'effect'),
      addedAtMs: timeAt(taint, 'timeAdded'),
    }))
    .filter(({ effect }) => effect !== 'PreferNoSchedule');

export const nodeFields = [
  'metadata.creationTimestamp',
  'metadata.labels.node-role',
  'metadata.deletionTimestamp',
  'spec.taints',
  'spec.unschedulable',
  ...['type', 'status', 'reason', 'message', 'lastTransitionTime'].map((name) => `status.conditions.${name}`),
  'status.addresses.address',
  'status.nodeInfo.kubeletVersion',
];

export function readNode(object: KubeMap, { name }: StoredObject): NodeEvidence {
  const labels = mapAt(object, 'metadata', 'labels');
  return {
    name,
    createdAtMs: timeAt(object, 'metadata', 'creationTimestamp'),
    isMaster: ['control-plane', 'master'].some((role) => labels.has(`node-role.kubernetes.io/${role}`)),
    addresses: listAt(object, 'status', 'addresses').map((each) => textAt(each, 'address')),
    kubeletVersion: textAt(object, 'status', 'nodeInfo', 'kubeletVersion'),
    ...(valueAt(object, 'spec', 'unschedulable') === true && { isCordoned: true }),
    ...(isBeingDeleted(object) && { isDeleted: true }),
    taints: readTaints(object),
    conditions: readConditions(object),
  };
}

export function readPod(object: KubeMap, { namespace, name }: StoredObject): PodEvidence {
  const { status, restarts, lastRestart } = summarizePod(object);
  const conditions = readConditions(object);
  const container = findTroubledContainer(object);
  const scheduler = findAwaitedScheduler(object);
  const unmet = conditions.find(
    ({ type, status }) =>
      status === 'False' && (type === 'PodScheduled' || (type === 'Ready' && container === undefined)),
  );
  return {
    namespace,
    name,
    node: textAt(object, 'spec', 'nodeName'),
    // `kubectl get` would show how the containers of a deleted pod ended, but the problem is that it still exists.
    status: isBeingDeleted(object) ? 'Terminating' : status,
    restarts,
    container: textAt(container, 'name'),
    message:
      (scheduler && explainAwaitedScheduler(scheduler)) ||
      messageAt(container, 'state', 'waiting') ||
      messageAt(container, 'state', 'terminated') ||
      messageAt(object, 'status') ||
      (unmet?.message ?? ''),
    lastEnd: describeEnd(container),
    oomKill: readOomKill(object, container),
    unreadySinceMs:
      conditions.find(({ type, status }) => type === 'Ready' && status !== 'True')?.sinceMs || undefined,
    restartedAtMs: Date.parse(lastRestart) || undefined,
    isOfDaemonSet: listAt(object, 'metadata', 'ownerReferences').some(
      (owner) => textAt(owner, 'kind') === 'DaemonSet',
    ),
  };
}

/** The first container that is not ready, init containers first. */
function findTroubledContainer(pod: KubeMap): KubeTree | undefined {
  const isDone = (container: KubeTree): boolean =>
    valueAt(container, 'ready') === true || valueAt(container, 'state', 'terminated', 'exitCode') === 0;
  return [
    ...listAt(pod, 'status', 'initContainerStatuses'),
    ...listAt(pod, 'status', 'containerStatuses'),
  ].find((container) => !isDone(container));
}

const findEnd = (container: KubeTree | undefined): KubeMap | undefined =>
  [mapAt(container, 'state', 'terminated'), mapAt(container, 'lastState', 'terminated')].find(
    ({ size }) => size > 0,
  );

const readMemoryLimit = (holder: KubeTree | undefined): string =>
  textAt(holder, 'resources', 'limits', 'memory');

/** During a resize in place, the status has the limit that is in force, and the spec has the wanted limit. */
function readOomKill(pod: KubeMap, status: KubeTree | undefined): OomKill | undefined {
  const spec = [...listAt(pod, 'spec', 'initContainers'), ...listAt(pod, 'spec', 'containers')].find(
    (container) => textAt(container, 'name') === textAt(status, 'name'),
  );
  if (spec === undefined || textAt(findEnd(status), 'reason') !== 'OOMKilled') {
    return undefined;
  }
  const podLimit = readMemoryLimit(mapAt(pod, 'spec'));
  return readMemoryLimit(spec) === '' && podLimit !== ''
    ? { limit: podLimit, isOfPod: true }
    : { limit: readMemoryLimit(status) || readMemoryLimit(spec), isOfPod: false };
}

function describeEnd(container: KubeTree | undefined): string {
  const ended = findEnd(container);
  const exitCode = valueAt(ended, 'exitCode');
  return ended === undefined
    ? ''
    : [explainEnd(ended), exitCode === undefined ? '' : `exit code ${String(exitCode)}`]
        .filter((part) => part !== '')
        .join(', ');
}

export const webhookFields = ['webhooks'];

/** A webhook without rules is never called, and is left out. */
export function readWebhooks(
  object: KubeMap,
  kind: WebhookEvidence['kind'],
  configuration: string,
): readonly WebhookEvidence[] {
  const webhooks = listAt(object, 'webhooks').map((webhook, index) => ({
    kind,
    configuration,
    index,
    name: textAt(webhook, 'name'),
    service: readService(mapAt(webhook, 'clientConfig', 'service')),
    caBundle: readCaBundle(mapAt(webhook, 'clientConfig')),
    // The v1 API always stores a policy; before it the default was Ignore.
    isRequired: textAt(webhook, 'failurePolicy') === 'Fail',
    rules: listAt(webhook, 'rules').map((rule) => ({
      operations: textsAt(rule, 'operations'),
      apiGroups: textsAt(rule, 'apiGroups'),
      resources: textsAt(rule, 'resources'),
      scope: textAt(rule, 'scope'),
    })),
    namespaceSelector: readSelector(mapAt(webhook, 'namespaceSelector')),
    objectSelector: readSelector(mapAt(webhook, 'objectSelector')),
    isSelective:
      readSelector(mapAt(webhook, 'objectSelector')).length > 0 ||
      listAt(webhook, 'matchConditions').length > 0,
  }));
  return webhooks.filter(({ rules }) => rules.length > 0);
}

function readService(service: KubeMap): ServiceName | undefined {
  const [namespace, name] = [textAt(service, 'namespace'), textAt(service, 'name')];
  return name === '' ? undefined : { namespace, name, port: Number(valueAt(service, 'port') ?? 443) };
}

function readSelector(selector: KubeMap): readonly LabelRequirement[] {
  return [
    ...[...mapAt(selector, 'matchLabels')].map(([key, value]) => ({
      key,
      operator: 'In',
      values: [String(value)],
    })),
    ...listAt(selector, 'matchExpressions').map((expression) => ({
      key: textAt(expression, 'key'),
      operator: textAt(expression, 'operator'),
      values: textsAt(expression, 'values'),
    })),
  ];
}

export const conversionFields = ['spec.conversion'];

/** API servers store definitions as v1beta1, which names the service in another place than v1. */
export function readConversion(
  object: KubeMap,
  { name: definition }: StoredObject,
): readonly ConversionEvidence[] {
  const conversion = mapAt(object, 'spec', 'conversion');
  const beta = mapAt(conversion, 'webhookClientConfig');
  const client = beta.size > 0 ? beta : mapAt(conversion, 'webhook', 'clientConfig');
  return textAt(conversion, 'strategy') === 'Webhook'
    ? [{ definition, service: readService(mapAt(client, 'service')), caBundle: readCaBundle(client) }]
    : [];
}

export const apiServiceFields = ['spec.service', 'spec.caBundle', 'status.conditions'];

export function readApiService(object: KubeMap, { name }: StoredObject): readonly ApiServiceEvidence[] {
  const service = readService(mapAt(object, 'spec', 'service'));
  const available = readConditions(object).find(({ type }) => type === 'Available');
  return service === undefined
    ? []
    : [{ name, service, available, caBundle: readCaBundle(mapAt(object, 'spec')) }];
}

export const namespaceFields = [
  'metadata.labels',
  'metadata.deletionTimestamp',
  'metadata.finalizers',
  'spec.finalizers',
  'status.conditions',
];

export function readNamespace(object: KubeMap, { name }: StoredObject): NamespaceEvidence {
  const deletedAtMs = timeAt(object, 'metadata', 'deletionTimestamp');
  const labels = [...mapAt(object, 'metadata', 'labels')].map(
    ([key, value]) => [key, String(value)] as const,
  );
  return {
    name,
    // API servers since 1.21 add this label when they read a namespace that lacks it.
    labels: new Map([['kubernetes.io/metadata.name', name], ...labels]),
    deletedAtMs: Number.isNaN(deletedAtMs) ? undefined : deletedAtMs,
    finalizers: [
      ...textsAt(object, 'spec', 'finalizers').filter((finalizer) => finalizer !== 'kubernetes'),
      ...textsAt(object, 'metadata', 'finalizers'),
    ],
    conditions: readConditions(object),
  };
}

export const certificateRequestFields = [
  'metadata.creationTimestamp',
  'spec.signerName',
  'spec.username',
  'status',
];

/** Requests that were denied or have failed are done. */
export function readCertificateRequest(
  object: KubeMap,
  { name }: StoredObject,
): readonly CertificateRequestEvidence[] {
  const conditions = readConditions(object);
  const isDone =
    textAt(object, 'status', 'certificate') !== '' ||
    conditions.some(({ type }) => type === 'Denied' || type === 'Failed');
  const request = {
    name,
    signer: textAt(object, 'spec', 'signerName'),
    requester: textAt(object, 'spec', 'username'),
    createdAtMs: timeAt(object, 'metadata', 'creationTimestamp'),
    approvedAtMs: conditions.find(({ type }) => type === 'Approved')?.sinceMs,
  };
  return isDone ? [] : [request];
}

/** A bundle of public CAs has about 150 certificates. A larger bundle than this limit is not checked. */
const certificatesMax = 200;

/** Reads the field `caBundle`. Undefined when it is empty: the API server then uses the CAs of its image. */
function readCaBundle(holder: KubeTree | undefined): CaBundle | undefined {
  const pem = Buffer.from(textAt(holder, 'caBundle'), 'base64');
  const blocks = listBlocks(pem);
  return pem.length === 0 || blocks.length > certificatesMax ? undefined : parseChain(blocks).map(validityOf);
}
