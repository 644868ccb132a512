/** Decides which stored objects can take the served `apiVersion`, and which are shown as stored. */

import { kindMessage, messageFacts } from '../codec/schema.js';
import { type KubeMap, textAt } from '../codec/tree.js';
import { builtInKinds } from './built-in-kinds.js';
import { apiVersionOf, type ObjectKind, qualifiedPlural } from './kind.js';

export const hasConversionWebhook = (definition: KubeMap | undefined): boolean =>
  textAt(definition, 'spec', 'conversion', 'strategy') === 'Webhook';

/** Groups whose stored form `toServedObject` converts. */
const convertedGroups: ReadonlySet<string> = new Set(['apiextensions.k8s.io', 'events.k8s.io']);

/** Results for known messages only, so that values cannot fill the memory. */
const compatibility = new Map<string, boolean>();

/** True when only an API server or a webhook can give the object the served version of its kind. */
export function needsConversion(kind: ObjectKind, object: KubeMap): boolean {
  const stored = textAt(object, 'apiVersion');
  if (stored === '' || stored === apiVersionOf(kind) || convertedGroups.has(kind.group)) {
    return false;
  }
  if (!builtInKinds.includes(kind)) {
    return hasConversionWebhook(kind.definition);
  }
  if (kind.earlierVersions !== undefined) {
    return true;
  }
  const [from, to] = [kindMessage(stored, kind.kind), kindMessage(apiVersionOf(kind), kind.kind)];
  // An empty selector of a PodDisruptionBudget selects no pod in v1beta1, and every pod in v1.
  if (from === undefined || to === undefined || kind.plural === 'poddisruptionbudgets') {
    return true;
  }
  const isCompatible = compatibility.get(from) ?? hasFieldsOf(to, from, new Set());
  compatibility.set(from, isCompatible);
  return !isCompatible;
}

/** True when `message` has every field of `other`, with the same name and type, at every depth. */
function hasFieldsOf(message: string, other: string, seen: Set<string>): boolean {
  if (message === other || seen.has(`${message} ${other}`)) {
    return true;
  }
  seen.add(`${message} ${other}`);
  const own = messageFacts(message)?.fields ?? [];
  return (
    messageFacts(other)?.fields.every((field) => {
      const same = own.find(({ name }) => name === field.name);
      const isAlike = same?.shape === field.shape && same.scalar === field.scalar;
      return isAlike && hasFieldsOf(same.message, field.message, seen);
    }) ?? false
  );
}

/**
 * Says that an object is shown in another version than an API server would return. Undefined when it is not. It may
 * contain text from the cluster.
 */
export function explainStoredForm(kind: ObjectKind, object: KubeMap): string | undefined {
  const { preferredVersion = kind.version, definition } = kind;
  const isUnconverted = needsConversion(kind, object);
  const shown = isUnconverted ? textAt(object, 'apiVersion') : apiVersionOf(kind);
  if (!isUnconverted && preferredVersion === kind.version) {
    return undefined;
  }
  const converter = definition === undefined ? 'an API server' : 'their conversion webhook';
  return `${qualifiedPlural(kind)} are shown as stored, in ${shown}: only ${converter} can convert them`;
}
