import type { ObjectSource } from '../../objects/object-source.js';
import type { Route } from '../route.js';
import { ApiError } from '../status.js';
import type { Identity } from './identity.js';
import { type Access, resourcePath } from './rules.js';
import { decideAccess } from './stored-roles.js';

/** The access that a GET, or the POST of a review, needs. */
export function describeAccess(method: string, route: Route, { pathname, searchParams }: URL): Access {
  if (route.kind !== 'objects') {
    return { verb: method.toLowerCase(), path: pathname };
  }
  const { group, plural: resource, subresource } = route;
  // A Namespace counts as an object in itself.
  const namespace = route.namespace ?? (resource === 'namespaces' ? route.name : undefined) ?? '';
  const target = { group, resource, subresource, namespace };
  if (method === 'POST' || route.name !== undefined) {
    return { ...target, verb: method === 'POST' ? 'create' : 'get', name: route.name ?? '' };
  }
  // `resourceNames` allow a list that selects one name.
  const name = /(?:^|,)metadata\.name==?([^,]*)/u.exec(searchParams.get('fieldSelector') ?? '')?.[1] ?? '';
  return {
    ...target,
    verb: ['true', '1'].includes(searchParams.get('watch') ?? '') ? 'watch' : 'list',
    name,
  };
}

/** @throws ApiError unless the stored roles allow the access */
export async function authorize(
  source: ObjectSource,
  identity: Identity,
  access: Access,
  signal: AbortSignal,
): Promise<void> {
  const { allowed, reason } = await decideAccess(source, identity, access, signal);
  if (!allowed) {
    throw new ApiError(403, 'Forbidden', describeDenial(identity, access) + (reason && `: ${reason}`));
  }
}

/** The message of an API server, which scripts and people search for. */
function describeDenial({ user }: Identity, access: Access): string {
  const quote = JSON.stringify;
  const cannot = `forbidden: User ${quote(user)} cannot ${access.verb}`;
  if ('path' in access) {
    return `${cannot} path ${quote(access.path)}`;
  }
  const { group, resource, namespace, name } = access;
  const subject = `${resource}${group && `.${group}`}${name && ` ${quote(name)}`}`;
  const scope = namespace === '' ? 'at the cluster scope' : `in the namespace ${quote(namespace)}`;
  return `${subject} is ${cannot} resource ${quote(resourcePath(access))} in API group ${quote(group)} ${scope}`;
}
