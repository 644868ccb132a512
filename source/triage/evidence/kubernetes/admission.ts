import type { LabelRequirement, NamespaceEvidence, WebhookEvidence, WebhookRule } from './evidence.js';

export interface AdmissionRequest {
  readonly operation: 'CREATE' | 'UPDATE';
  readonly group: string;
  readonly resource: string;
  readonly namespace: string;
  /** The object's labels. Without them, `objectSelector` is not checked. */
  readonly labels?: Labelled['labels'];
}

type Labelled = Pick<NamespaceEvidence, 'name' | 'labels'>;

/** True if the API server calls the webhook for this request. */
export function matchesRequest(
  webhook: WebhookEvidence,
  request: AdmissionRequest,
  { namespaces }: { readonly namespaces: { readonly items: readonly Labelled[] } },
): boolean {
  const { labels } = request;
  const namespace = namespaces.items.find(({ name }) => name === request.namespace);
  return (
    namespace !== undefined &&
    webhook.rules.some((rule) => isRuleFor(rule, request)) &&
    webhook.namespaceSelector.every((requirement) => isMet(requirement, namespace.labels)) &&
    (labels === undefined || webhook.objectSelector.every((requirement) => isMet(requirement, labels)))
  );
}

const holds = (texts: readonly string[], wanted: string): boolean =>
  texts.includes('*') || texts.includes(wanted);

function isRuleFor(
  { operations, apiGroups, resources, scope }: WebhookRule,
  request: AdmissionRequest,
): boolean {
  return (
    scope !== 'Cluster' &&
    holds(operations, request.operation) &&
    holds(apiGroups, request.group) &&
    // The API server lets `pods/*` match the pod itself too.
    holds(
      resources.map((each) => each.replace(/\/\*$/u, '')),
      request.resource,
    )
  );
}

function isMet({ key, operator, values }: LabelRequirement, labels: Labelled['labels']): boolean {
  const label = labels.get(key);
  const exists = label !== undefined;
  const isIn = exists && values.includes(label);
  return { In: isIn, NotIn: !isIn, Exists: exists, DoesNotExist: !exists }[operator] === true;
}
