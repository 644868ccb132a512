import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Incident } from '../../keyspace/history/timeline/incidents/incident.js';
import type { LostRequest } from './find-lost.js';
import { findIncidentScope } from './incident-scope.js';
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
