import type { ByteString } from '../../base/bytes/byte-string.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import { type Incident, isAbridged } from '../../keyspace/history/timeline/incidents/incident.js';
import { findCommonPrefix, findTopDirectory } from '../../keyspace/history/timeline/key-commands.js';
import type { LostScope } from './find-lost.js';
import { findNamespaceScope } from './namespace-scope.js';
import type { UndeletePorts } from './ports.js';

/** Returns the keys of an incident. A few prefixes cover them, because each range costs a pass over the WAL. */
export async function findIncidentScope(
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
