import type { ByteString } from '../../base/bytes/byte-string.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import { type Incident, isAbridged } from '../../keyspace/history/timeline/incidents/incident.js';
import { findCommonPrefix, findTopDirectory } from '../../keyspace/history/timeline/key-commands.js';
import type { LostRequest, LostScope } from './find-lost.js';
import { findNamespaceScope, findRevisionBeforeDeletion } from './namespace-scope.js';
import { KeysAtRevision } from './past-keys.js';
import type { UndeletePorts } from './ports.js';

/** Narrows a search to the incident that began at this revision, or accepts all incidents. */
export type IncidentChoice = number | 'all';

/** The deleted keys that an operator wants back. */
export type UndeleteTarget =
  | { readonly kind: 'key'; readonly key: ByteString }
  | { readonly kind: 'prefix'; readonly prefix: ByteString; readonly incident?: IncidentChoice }
  /** Everything below the prefix that this revision deleted. */
  | { readonly kind: 'deletion'; readonly revision: number; readonly prefix: ByteString }
  /** The keys of an incident, as they were just before it began. */
  | { readonly kind: 'incident'; readonly incident: Incident }
  /** A namespace of Kubernetes with everything in it. `root` is the registry's root. */
  | {
      readonly kind: 'namespace';
      readonly namespace: string;
      readonly root: ByteString;
      readonly incident?: IncidentChoice;
    };

/**
 * Finds the keys and the revision that a target means. Rejects with an EtcdError.
 * @param revision the state that the operator chose. Undefined for the last value of each key
 */
export async function resolveTarget(
  target: UndeleteTarget,
  revision: number | undefined,
  isAgreed: boolean,
  ports: UndeletePorts,
): Promise<Omit<LostRequest, 'isAgreed'>> {
  const openPast = (at: number | undefined) =>
    at === undefined ? undefined : new KeysAtRevision(at, ports.reads);
  switch (target.kind) {
    case 'key':
      return { scope: { kind: 'key', key: target.key }, past: openPast(revision) };
    case 'prefix':
      return { scope: { kind: 'ranges', prefixes: [target.prefix], keys: [] }, past: openPast(revision) };
    case 'deletion':
      return {
        scope: { kind: 'ranges', prefixes: [target.prefix], keys: [] },
        past: openPast(target.revision - 1),
        isNextOnly: true,
      };
    case 'incident': {
      const { incident } = target;
      return {
        scope: await findIncidentScope(incident, isAgreed, ports),
        past: openPast(incident.fromRevision - 1),
        isNextOnly: incident.cause === 'request' && incident.unnamedPrefix !== undefined,
      };
    }
    case 'namespace': {
      const { root, namespace } = target;
      const before = revision ?? (await findRevisionBeforeDeletion(root, namespace, ports));
      return {
        scope: await findNamespaceScope(root, namespace, { revision: before, isAgreed }, ports),
        past: openPast(before),
      };
    }
  }
}

/** Returns the keys of an incident. A few prefixes cover them, because each range costs a pass over the WAL. */
async function findIncidentScope(
  { cause, name = '', root = '', fromRevision, deletions, unnamedPrefix }: Incident,
  isAgreed: boolean,
  ports: UndeletePorts,
): Promise<LostScope> {
  if (cause === 'request' && unnamedPrefix !== undefined) {
    return { kind: 'ranges', prefixes: [unnamedPrefix], keys: [] };
  }
  if (isAbridged({ deletions })) {
    throw new InvariantError('an incident must be read in full before it is restored');
  }
  const own = new Set(deletions.map(({ key }) => key));
  // The namespace also has objects that are not yet deleted, or whose deletion the WAL does not prove.
  const whole =
    cause === 'namespace'
      ? await findNamespaceScope(root, name, { revision: fromRevision - 1, isAgreed }, ports)
      : undefined;
  const base = whole?.kind === 'ranges' ? whole : { prefixes: [], keys: [] };
  const isInBase = (key: ByteString): boolean =>
    base.keys.some((each) => each === key) || base.prefixes.some((prefix) => key.startsWith(prefix));
  const groups = Map.groupBy(
    deletions.filter(({ key }) => !isInBase(key)),
    ({ key, place }) => (place ? `${place.resource} ${place.namespace}` : findTopDirectory(key)),
  );
  const covers = [...groups.values()].map((group) => group.map(({ key }) => key).reduce(findCommonPrefix));
  const prefixes = [...new Set([...base.prefixes, ...covers])];
  return {
    ...base,
    kind: 'ranges',
    prefixes: prefixes.filter((one) => !prefixes.some((other) => other !== one && one.startsWith(other))),
    includes: (key) => own.has(key) || isInBase(key),
  };
}
