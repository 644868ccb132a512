import { groupPackages } from './facts.js';

/** Converts between the names of a kind, its paths in etcd, and kubectl's names. */

/** Returns the group of an API version: `apps` for `apps/v1`, and an empty text for `v1`. */
export function groupOf(apiVersion: string): string {
  const slash = apiVersion.indexOf('/');
  return slash < 0 ? '' : apiVersion.slice(0, slash);
}

/** True for groups of the API server itself. All others are custom. */
export function isBuiltInGroup(group: string): boolean {
  return Object.hasOwn(groupPackages, group);
}

/**
 * Returns the name of a kind in paths. Every built-in kind follows this rule, which is Kubernetes' own guess
 * (meta.UnsafeGuessKindToResource). A custom kind may have any name.
 */
export function pluralOf(kind: string): string {
  const singular = kind.toLowerCase();
  if (singular.endsWith('endpoints')) {
    return singular;
  }
  if (singular.endsWith('s')) {
    return `${singular}es`;
  }
  return singular.endsWith('y') ? `${singular.slice(0, -1)}ies` : `${singular}s`;
}

/** Built-in kinds whose directory has another name. */
const directories: Readonly<Record<string, string>> = {
  services: 'services/specs',
  endpoints: 'services/endpoints',
  nodes: 'minions',
  replicationcontrollers: 'controllers',
  ingresses: 'ingress',
  podsecuritypolicies: 'podsecuritypolicy',
};

/** Built-in groups that have their group in the path, as custom ones do. */
const pathGroups: ReadonlySet<string> = new Set(['apiextensions.k8s.io', 'apiregistration.k8s.io']);

/** Returns the directory of a kind below a registry's root: `pods`, `minions`, `acme.io/widgets`. */
export function kindDirectory(group: string, plural: string): string {
  const isPlain = isBuiltInGroup(group) && !pathGroups.has(group);
  return isPlain ? (directories[plural] ?? plural) : `${group}/${plural}`;
}

/**
 * The present groups of kinds that Kubernetes 1.16 to 1.21 still had in the group `extensions`. No later API
 * server has that group.
 */
const fromExtensions: Readonly<Record<string, string>> = {
  daemonsets: 'apps',
  deployments: 'apps',
  replicasets: 'apps',
  ingresses: 'networking.k8s.io',
  networkpolicies: 'networking.k8s.io',
  podsecuritypolicies: 'policy',
};

/**
 * Returns an unambiguous name of a built-in kind for kubectl: `pod`, or with its group `deployments.apps`.
 */
export function kubectlKind(apiVersion: string, kind: string): string {
  const plural = pluralOf(kind);
  const stored = groupOf(apiVersion);
  const group = stored === 'extensions' ? (fromExtensions[plural] ?? stored) : stored;
  return group === '' ? kind.toLowerCase() : `${plural}.${group}`;
}
