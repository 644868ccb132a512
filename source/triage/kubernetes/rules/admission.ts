import type { LabelRequirement, NamespaceEvidence, WebhookEvidence, WebhookRule } from '../evidence.js';

/** A change that a webhook may be asked about. */
export interface Change {
  readonly operation: 'CREATE' | 'UPDATE';
  readonly group: string;
  readonly resource: string;
  readonly namespace: string;
}

type Labelled = Pick<NamespaceEvidence, 'name' | 'labels'>;

/** True when the API server asks the webhook before it accepts the change. */
export function matchesRequest(
  webhook: WebhookEvidence,
  change: Change,
  { namespaces }: { readonly namespaces: { readonly items: readonly Labelled[] } },
): boolean {
  const namespace = namespaces.items.find(({ name }) => name === change.namespace);
  return (
    namespace !== undefined &&
    webhook.rules.some((rule) => isRuleFor(rule, change)) &&
    webhook.namespaceSelector.every((requirement) => isMet(requirement, namespace))
  );
}

const holds = (texts: readonly string[], wanted: string): boolean =>
  texts.includes('*') || texts.includes(wanted);

function isRuleFor({ operations, apiGroups, resources, scope }: WebhookRule, change: Change): boolean {
  return (
    scope !== 'Cluster' &&
    holds(operations, change.operation) &&
    holds(apiGroups, change.group) &&
    (holds(resources, change.resource) || resources.includes('*/*'))
  );
}

function isMet({ key, operator, values }: LabelRequirement, { labels }: Labelled): boolean {
  const label = labels.get(key);
  const exists = label !== undefined;
  const isIn = exists && values.includes(label);
  return { In: isIn, NotIn: !isIn, Exists: exists, DoesNotExist: !exists }[operator] === true;
}
