import { InvariantError } from '../../../base/errors/invariant-error.js';
import { type KubeMap, type KubeTree, listAt, textAt } from '../../codec/tree.js';
import { UnreadableTally } from '../../codec/unreadable-tally.js';
import { builtInKinds } from '../../objects/built-in-kinds.js';
import type { ObjectRange, ObjectSource } from '../../objects/object-source.js';
import { readStoredObject } from '../../objects/read-stored-object.js';
import { ApiError } from '../status.js';
import type { Identity } from './identity.js';
import { type Access, allowsAccess, isSubject } from './rules.js';

/** The rules that apply to a user in a namespace. */
export interface Grants {
  readonly rules: readonly KubeTree[];
  /** Names the roles that a binding refers to and that do not exist, in the words of an API server. */
  readonly missingRoles: string;
  /** Why the user may have more rights than `rules` give. Undefined when RBAC decides, and all was read. */
  readonly doubt: string | undefined;
}

/** Reads RBAC objects for one request. */
class RoleReader {
  readonly unreadable = new UnreadableTally();
  readonly #source: ObjectSource;
  readonly #signal: AbortSignal;

  constructor(source: ObjectSource, signal: AbortSignal) {
    this.#source = source;
    this.#signal = signal;
  }

  /** An object that cannot be read is counted, and returned without fields. */
  async read(kindName: string, place: Omit<ObjectRange, 'kind'>): Promise<readonly KubeMap[]> {
    const kind = builtInKinds.find((each) => each.kind === kindName);
    if (kind === undefined) {
      throw new InvariantError(`${kindName} is not a built-in kind`);
    }
    const found: KubeMap[] = [];
    for await (const { objects } of this.#source.readPages({ kind, ...place }, { signal: this.#signal })) {
      for (const stored of objects) {
        const reading = readStoredObject(kind, stored);
        if (reading.object?.problems.length === 0) {
          found.push(reading.object.tree);
        } else {
          this.unreadable.add(reading.object === undefined ? reading.problem : 'damaged');
          found.push(new Map());
        }
      }
    }
    return found;
  }
}

/** @param namespace empty for the whole cluster */
export async function readGrants(
  source: ObjectSource,
  identity: Identity,
  namespace: string,
  signal: AbortSignal,
): Promise<Grants> {
  const reader = new RoleReader(source, signal);
  const ofCluster = await reader.read('ClusterRoleBinding', {});
  const ofNamespace = namespace === '' ? [] : await reader.read('RoleBinding', { namespace });
  const naming = (bindings: readonly KubeMap[], home: string) =>
    bindings.filter((each) => listAt(each, 'subjects').some((subject) => isSubject(subject, home, identity)));
  const missing = new Set<string>();
  const rules: KubeTree[] = [];
  for (const binding of [...naming(ofCluster, ''), ...naming(ofNamespace, namespace)]) {
    const kind = textAt(binding, 'roleRef', 'kind') === 'Role' ? 'Role' : 'ClusterRole';
    const name = textAt(binding, 'roleRef', 'name');
    const [role] = await reader.read(kind, { namespace, name });
    if (role === undefined) {
      missing.add(`${kind.toLowerCase()}.rbac.authorization.k8s.io ${JSON.stringify(name)} not found`);
    }
    rules.push(...listAt(role, 'rules'));
  }
  const errors = [...missing].join(', ');
  return {
    rules,
    missingRoles: missing.size > 1 ? `[${errors}]` : errors,
    doubt: findDoubt(identity, ofCluster.length, reader.unreadable),
  };
}

function findDoubt(
  { user, groups }: Identity,
  bindings: number,
  unreadable: UnreadableTally,
): string | undefined {
  if (unreadable.count > 0) {
    return unreadable.describe('RBAC object');
  }
  if (bindings === 0) {
    return 'etcd holds no ClusterRoleBinding, so the API server may not use RBAC';
  }
  return user.startsWith('system:node:') && groups.includes('system:nodes')
    ? 'the Node authorizer grants the rights of a kubelet, and etcdscope does not evaluate it'
    : undefined;
}

export interface Decision {
  readonly allowed: boolean;
  readonly reason: string;
}

/** @throws ApiError when no rule allows the access, and that does not prove a denial */
export async function decideAccess(
  source: ObjectSource,
  identity: Identity,
  access: Access,
  signal: AbortSignal,
): Promise<Decision> {
  // An API server allows this group everything before it asks any authorizer.
  if (identity.groups.includes('system:masters')) {
    return { allowed: true, reason: '' };
  }
  const namespace = 'path' in access ? '' : access.namespace;
  const { rules, missingRoles, doubt } = await readGrants(source, identity, namespace, signal);
  if (rules.some((rule) => allowsAccess(rule, access))) {
    return { allowed: true, reason: '' };
  }
  if (doubt !== undefined) {
    const question = `etcdscope cannot tell whether ${JSON.stringify(identity.user)} may do this`;
    throw new ApiError(500, 'InternalError', `${question}: ${doubt}. Ask an API server.`);
  }
  return { allowed: false, reason: missingRoles && `RBAC: ${missingRoles}` };
}
