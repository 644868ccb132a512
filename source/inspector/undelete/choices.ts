import { describeLostIncident, type LostIncident } from '../../actions/undelete/describe-incident.js';
import type { IncidentChoice, UndeleteTarget } from '../../actions/undelete/target.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { formatBounds } from '../../keyspace/history/timeline/time-bounds.js';
import type { IncidentMark } from '../../keyspace/history/timeline/timeline.js';
import { likelyRegistryKey, type RegistryKey, registryKey } from '../../kubernetes/codec/registry-key.js';
import type { Intent } from '../state/intent.js';

/** Offers what can be restored from the place where the user asks. */

export interface UndeleteChoice {
  readonly target: UndeleteTarget;
  /** The past revision whose values are wanted. Undefined for the last value of each key. */
  readonly revision: number | undefined;
  readonly name: string;
}

type Wanted = Extract<Intent, { type: 'undelete-wanted' }>;

export function listChoices({
  key,
  isDirectory,
  deletedAt,
  revision,
  value,
}: Wanted): readonly UndeleteChoice[] {
  const parent = isDirectory ? key : key.slice(0, key.lastIndexOf('/') + 1);
  // Any name in the directory of a namespace tells which one it is.
  const place = isDirectory ? likelyRegistryKey(`${key}x`) : findPlace(key, value);
  const namespace = isDirectory || place?.resource !== 'namespaces' ? place?.namespace : place.name;
  const choices: UndeleteChoice[] = [];
  if (!isDirectory) {
    // The log says when the key was deleted, so no search is needed.
    const before = deletedAt === undefined ? revision : deletedAt - 1;
    choices.push({ target: { kind: 'key', key }, revision: before, name: keyText(toBytes(key)) });
  }
  if (namespace !== undefined && place !== undefined) {
    const name = `the namespace ${safeText(namespace)}, with all that was deleted in it`;
    choices.push({ target: { kind: 'namespace', namespace, root: place.root }, revision, name });
  }
  // A Namespace alone is empty, so it follows its contents.
  if (place?.resource === 'namespaces') {
    choices.reverse();
  }
  choices.push({
    target: { kind: 'prefix', prefix: parent },
    revision,
    name: parent === '' ? 'all deleted keys' : `all that was deleted below ${keyText(toBytes(parent))}`,
  });
  if (deletedAt !== undefined) {
    const name = `all that rev ${formatNumber(deletedAt)} deleted, anywhere`;
    choices.push({
      target: { kind: 'deletion', revision: deletedAt, prefix: '' },
      revision: undefined,
      name,
    });
  }
  return choices;
}

export const toIncidentChoice = ({ incident, time, text }: IncidentMark, nowMs: number): UndeleteChoice => ({
  target: { kind: 'incident', incident },
  revision: incident.fromRevision - 1,
  name: `${formatBounds(time, nowMs, nowMs)}: ${text}`,
});

/** Offers each incident of a prefix or a namespace, and then all of them. */
export function splitChoice(
  { target, name }: UndeleteChoice,
  incidents: readonly LostIncident[],
  nowMs: number,
): readonly UndeleteChoice[] {
  const narrow = (incident: IncidentChoice, text: string): UndeleteChoice => ({
    target: target.kind === 'prefix' || target.kind === 'namespace' ? { ...target, incident } : target,
    revision: undefined,
    name: text,
  });
  return [
    ...incidents.map((each) => narrow(each.fromRevision, describeLostIncident(each, nowMs))),
    ...(incidents.length > 1 ? [narrow('all', `every incident: ${name}`)] : []),
  ];
}

/** Without a value, the path alone shows whether an API server keeps the key. */
const findPlace = (key: ByteString, value: Uint8Array | undefined): RegistryKey | undefined =>
  value === undefined ? likelyRegistryKey(key) : registryKey(key, value);
