/** Responds to the reviews of `authorization.k8s.io`, which `kubectl auth can-i` and k9s send. */

import { describeValue } from '../../codec/describe.js';
import { type KubeMap, mapAt, textAt, textsAt } from '../../codec/tree.js';
import type { ObjectSource } from '../../objects/object-source.js';
import { ApiError, notFound } from '../status.js';
import type { Identity } from './identity.js';
import type { Access } from './rules.js';
import { type Decision, decideAccess, readGrants } from './stored-roles.js';

export interface ReviewRequest {
  readonly source: ObjectSource;
  readonly plural: string;
  /** JSON, or Kubernetes' protobuf. */
  readonly body: Uint8Array;
  /** The user of `--as`. Without it, a client asks about its own rights on this server. */
  readonly identity: Identity | undefined;
  readonly warn: (text: string) => void;
  readonly signal: AbortSignal;
}

const rbacOnly =
  'etcdscope evaluated only the RBAC roles in etcd: other authorizers of the API server, such as Node or Webhook, may allow more, and a webhook may deny';

export async function review(request: ReviewRequest): Promise<unknown> {
  const described = describeValue(request.body);
  if (described.kind !== 'object' && described.kind !== 'json') {
    throw new ApiError(400, 'BadRequest', 'The body of this review is neither JSON nor protobuf.');
  }
  const spec = mapAt(described.tree, 'spec');
  const named = { user: textAt(spec, 'user'), groups: textsAt(spec, 'groups') };
  const respond = (kind: string, status: unknown) => ({
    kind,
    apiVersion: 'authorization.k8s.io/v1',
    metadata: {},
    spec: {},
    status,
  });
  switch (request.plural) {
    case 'selfsubjectaccessreviews':
      return respond('SelfSubjectAccessReview', await reviewAccess(request, spec));
    case 'subjectaccessreviews':
      return respond('SubjectAccessReview', await reviewAccess({ ...request, identity: named }, spec));
    case 'localsubjectaccessreviews':
      return respond('LocalSubjectAccessReview', await reviewAccess({ ...request, identity: named }, spec));
    case 'selfsubjectrulesreviews':
      return respond('SelfSubjectRulesReview', await reviewRules(request, textAt(spec, 'namespace')));
    default:
      throw notFound('the server could not find the requested resource');
  }
}

function readAccess(spec: KubeMap): Access {
  if (!spec.has('resourceAttributes')) {
    const attributes = mapAt(spec, 'nonResourceAttributes');
    return { verb: textAt(attributes, 'verb'), path: textAt(attributes, 'path') };
  }
  const read = (name: string) => textAt(spec, 'resourceAttributes', name);
  return {
    verb: read('verb'),
    group: read('group'),
    resource: read('resource'),
    subresource: read('subresource'),
    namespace: read('namespace'),
    name: read('name'),
  };
}

const readVerbs = ['get', 'list', 'watch'];

async function reviewAccess(
  { source, identity, warn, signal }: ReviewRequest,
  spec: KubeMap,
): Promise<Decision> {
  const access = readAccess(spec);
  if (identity === undefined) {
    const allowed = readVerbs.includes(access.verb);
    return { allowed, reason: allowed ? '' : 'this server reads from etcd and changes nothing' };
  }
  const decision = await decideAccess(source, identity, access, signal);
  warn(rbacOnly);
  return decision;
}

async function reviewRules(
  { source, identity, warn, signal }: ReviewRequest,
  namespace: string,
): Promise<unknown> {
  if (identity === undefined) {
    return {
      resourceRules: [{ verbs: readVerbs, apiGroups: ['*'], resources: ['*'] }],
      nonResourceRules: [{ verbs: ['get'], nonResourceURLs: ['*'] }],
      incomplete: false,
    };
  }
  const { rules, missingRoles, doubt } = await readGrants(source, identity, namespace, signal);
  const listRules = (required: string, ...others: readonly string[]) =>
    rules
      .filter((rule) => textsAt(rule, required).length > 0)
      .map((rule) => Object.fromEntries([required, ...others].map((field) => [field, textsAt(rule, field)])));
  warn(rbacOnly);
  return {
    resourceRules: listRules('resources', 'verbs', 'apiGroups', 'resourceNames'),
    nonResourceRules: listRules('nonResourceURLs', 'verbs'),
    incomplete: doubt !== undefined,
    evaluationError: doubt ?? missingRoles,
  };
}
