import { describeValue } from '../codec/describe.js';
import { textAt } from '../codec/tree.js';

const readVerbs: ReadonlySet<string> = new Set(['get', 'list', 'watch', '']);

/**
 * Responds to a SelfSubjectAccessReview: only reads are allowed. k9s opens no view without it. A body is JSON
 * or Kubernetes' protobuf; the verb of one that cannot be read is taken for a reading one.
 */
export function accessReview(body: Uint8Array): unknown {
  const described = describeValue(body);
  const tree = described.kind === 'object' || described.kind === 'json' ? described.tree : undefined;
  const verb = textAt(tree, 'spec', 'resourceAttributes', 'verb');
  const allowed = readVerbs.has(verb);
  return {
    kind: 'SelfSubjectAccessReview',
    apiVersion: 'authorization.k8s.io/v1',
    metadata: {},
    spec: {},
    status: { allowed, reason: allowed ? '' : 'this server reads from etcd and changes nothing' },
  };
}

/** `kubectl auth can-i --list`. */
export const rulesReview = {
  kind: 'SelfSubjectRulesReview',
  apiVersion: 'authorization.k8s.io/v1',
  metadata: {},
  spec: {},
  status: {
    resourceRules: [{ verbs: ['get', 'list', 'watch'], apiGroups: ['*'], resources: ['*'] }],
    nonResourceRules: [{ verbs: ['get'], nonResourceURLs: ['*'] }],
    incomplete: false,
  },
};
