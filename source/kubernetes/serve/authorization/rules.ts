/** Matches RBAC's subjects and rules, as Kubernetes' RBAC authorizer does. */

import { type KubeTree, textAt, textsAt } from '../../codec/tree.js';
import type { Identity } from './identity.js';

export interface ResourceAccess {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  /** Empty for all namespaces, and for kinds that have none. */
  readonly namespace: string;
  readonly name: string;
}

/** A request acts on a resource, or on a path such as `/healthz`. */
export type Access = ResourceAccess | { readonly verb: string; readonly path: string };

/** `pods`, or `pods/log`. */
export const resourcePath = ({ resource, subresource }: ResourceAccess): string =>
  subresource === '' ? resource : `${resource}/${subresource}`;

/** @param namespace the binding's namespace; empty for a ClusterRoleBinding */
export function isSubject(subject: KubeTree, namespace: string, { user, groups }: Identity): boolean {
  const name = textAt(subject, 'name');
  switch (textAt(subject, 'kind')) {
    case 'User':
      return name === user;
    case 'Group':
      return groups.includes(name);
    case 'ServiceAccount': {
      const home = textAt(subject, 'namespace') || namespace;
      return home !== '' && user === `system:serviceaccount:${home}:${name}`;
    }
    default:
      return false;
  }
}

export function allowsAccess(rule: KubeTree, access: Access): boolean {
  const has = (field: string, ...wanted: readonly string[]): boolean =>
    textsAt(rule, field).some((each) => each === '*' || wanted.includes(each));
  if (!has('verbs', access.verb)) {
    return false;
  }
  if ('path' in access) {
    return textsAt(rule, 'nonResourceURLs').some(
      (url) => url === access.path || (url.endsWith('*') && access.path.startsWith(trimStars(url))),
    );
  }
  const ofAnyKind = access.subresource === '' ? [] : [`*/${access.subresource}`];
  // Names have no wildcard.
  const names = textsAt(rule, 'resourceNames');
  return (
    has('apiGroups', access.group) &&
    has('resources', resourcePath(access), ...ofAnyKind) &&
    (names.length === 0 || names.includes(access.name))
  );
}

const trimStars = (url: string): string => url.replace(/(?<!\*)\*+$/u, '');
