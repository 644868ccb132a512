/** Seeded RBAC objects, and requests that probe them. */

import { seededRandom } from '../../support/seeded-random.js';

/** A request with `--as`: a review when it has a body, otherwise a read. */
export interface Question {
  readonly user: string;
  readonly groups: readonly string[];
  readonly path: string;
  readonly body?: unknown;
}

function createChooser(seed: number) {
  const { pick } = seededRandom(seed);
  return { pick, some: <T>(items: readonly T[]): T[] => [...new Set([pick(items), pick(items)])] };
}

const times = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(at));

const namespaces = ['a', 'b'];
const verbs = ['get', 'list', 'watch', 'delete', '*'];
const apiGroups = ['', '', 'apps', '*'];
const resources = ['pods', 'secrets', 'deployments', 'namespaces', '*'];
const names = ['a', 'web', '*'];
const users = ['ann', 'bob', 'system:serviceaccount:a:robot', 'system:serviceaccount:b:robot'];
const groups = ['dev', 'ops', 'system:serviceaccounts:b', 'system:unauthenticated'];

export function createRoles(seed: number): unknown {
  const { pick, some } = createChooser(seed);
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const rule = () => ({
    verbs: some(verbs),
    apiGroups: some(apiGroups),
    resources: some([...resources, 'pods/log', '*/status', 'pods/*']),
    resourceNames: pick([[], [], some(names)]),
  });
  const pathRule = () => ({
    verbs: some(verbs),
    nonResourceURLs: some(['/logs', '/logs/*', '/met*', '/debug/*']),
  });
  const subject = (namespace: string | undefined) =>
    pick([
      { kind: 'User', name: pick(users) },
      { kind: 'Group', name: pick(groups) },
      { kind: 'ServiceAccount', name: 'robot', namespace: pick([namespace ? '' : 'a', 'b']) },
    ]);
  const binding = (name: string, namespace: string | undefined, roleRef: object, subjects: unknown[]) => ({
    apiVersion,
    kind: namespace === undefined ? 'ClusterRoleBinding' : 'RoleBinding',
    metadata: { name, namespace },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', ...roleRef },
    subjects,
  });
  // Some bindings refer to roles that do not exist.
  const randomBinding = (at: number, namespace: string | undefined) => {
    const kind = namespace === undefined ? 'ClusterRole' : pick(['Role', 'ClusterRole']);
    return binding(`b${at}`, namespace, { kind, name: `r${pick(times(7, Number))}` }, [
      subject(namespace),
      subject(namespace),
    ]);
  };
  const role = (kind: string, metadata: object, rules: unknown[]) => ({ apiVersion, kind, metadata, rules });
  const items = [
    ...namespaces.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
    ...times(6, (at) => role('ClusterRole', { name: `r${at}` }, [rule(), pathRule()])),
    ...times(3, (at) => randomBinding(at, undefined)),
    ...namespaces.flatMap((namespace) => [
      ...times(6, (at) => role('Role', { name: `r${at}`, namespace }, [rule(), rule()])),
      ...times(7, (at) => randomBinding(at, namespace)),
    ]),
    role('Role', { name: 'last', namespace: 'a' }, [
      { verbs: ['get'], apiGroups: [''], resources: ['pods'] },
    ]),
    binding('last', 'a', { kind: 'Role', name: 'last' }, [{ kind: 'User', name: 'last' }]),
  ];
  return { apiVersion: 'v1', kind: 'List', items };
}

export function createQuestions(seed: number, count: number): readonly Question[] {
  const { pick, some } = createChooser(seed + 1);
  const review = (kind: string, spec: object) => ({
    path: `/apis/authorization.k8s.io/v1/${kind.toLowerCase()}s`,
    body: { apiVersion: 'authorization.k8s.io/v1', kind, spec },
  });
  const resourceAttributes = () => ({
    verb: pick(verbs),
    group: pick(apiGroups),
    resource: pick(resources),
    subresource: pick(['', '', 'log', 'status']),
    namespace: pick(['', ...namespaces]),
    name: pick(['', ...names]),
  });
  const resourceReview = () =>
    review('SelfSubjectAccessReview', { resourceAttributes: resourceAttributes() });
  const paths = ['/logs', '/logs/x', '/metrics', '/debug', '/healthz'];
  const reads = [
    '/api/v1/pods',
    '/api/v1/namespaces/a',
    '/api/v1/namespaces/b/secrets/web',
    '/apis',
    '/version',
  ];
  const lists = [
    '/api/v1/namespaces/a/pods?fieldSelector=metadata.name%3Dweb',
    '/apis/apps/v1/namespaces/b/deployments',
  ];
  return times(count, () => ({
    user: pick([...users, ...users, 'nobody', 'system:anonymous']),
    groups: pick([[], [], some(groups), some([...groups, 'system:masters', 'system:authenticated'])]),
    ...pick([
      resourceReview,
      resourceReview,
      resourceReview,
      () =>
        review('SelfSubjectAccessReview', {
          nonResourceAttributes: { verb: pick(verbs), path: pick(paths) },
        }),
      () => review('SelfSubjectRulesReview', { namespace: pick(namespaces) }),
      () =>
        review('SubjectAccessReview', {
          user: pick(users),
          groups: some(groups),
          resourceAttributes: resourceAttributes(),
        }),
      () => ({ path: pick([...reads, ...lists]) }),
    ])(),
  }));
}
