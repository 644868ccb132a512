import type { ByteString } from '../../../../base/bytes/byte-string.js';
import { listSome } from '../../../../base/text/list-some.js';
import { formatCount, minuteMs } from '../../../../base/text/quantities.js';
import { findCommonPrefix, formatKey, suggestDiff } from '../key-commands.js';
import { boundRevisions } from '../time-bounds.js';
import type { IncidentMark, MarkFacts, Timeline } from '../timeline.js';
import { definitionResource, findContainer } from './containers.js';
import type { Deletion, Incident } from './incident.js';
import { selectIncidents, sortDeletions } from './rank.js';
import { findBuiltInKind } from './read-deletions.js';

type IncidentsView = Pick<Timeline, 'clock' | 'holes' | 'endMs'>;

const shownMax = 3;

export function markIncidents(incidents: readonly Incident[], view: IncidentsView): readonly IncidentMark[] {
  const selected = new Set(selectIncidents(incidents));
  return incidents.map((incident) => {
    const { fromRevision, toRevision } = incident;
    const contents = listContents(incident);
    const prefix = incident.unnamedPrefix ?? findPrefix(contents.length > 0 ? contents : incident.deletions);
    const facts = collectFacts(incident, contents, prefix, view);
    return {
      kind: 'deletion',
      fromRevision,
      toRevision,
      time: boundRevisions(view.clock, fromRevision),
      ...formatIncident(incident, contents, facts),
      facts,
      // Nothing is restored to a file.
      command:
        view.endMs === undefined
          ? suggestDiff(prefix, true, incident)
          : ['undelete', `--incident=${fromRevision}`, '--dry-run'],
      isMinor: !selected.has(incident),
      isBrief: isBrief(incident, view),
      incident,
    };
  });
}

const briefMs = 5 * minuteMs;

function isBrief({ deletions: [only, other], unnamedPrefix }: Incident, { clock }: IncidentsView): boolean {
  if (!only?.createdAt || other !== undefined || unnamedPrefix !== undefined) {
    return false;
  }
  const { earliestMs, latestMs } = boundRevisions(clock, only.createdAt, only.revision);
  return earliestMs !== undefined && latestMs !== undefined && latestMs - earliestMs <= briefMs;
}

/** Leaves out the container itself, and the routine deletions that followed single deletions. */
const listContents = ({ cause, deletions }: Incident): readonly Deletion[] =>
  deletions.filter(({ place, isRoutine }) =>
    cause === 'series' ? !isRoutine : findContainer(place)?.kind !== cause,
  );

function findPrefix(deletions: readonly Deletion[]): ByteString {
  const common = deletions.map(({ key }) => key).reduce(findCommonPrefix, deletions[0]?.key ?? '');
  return common.includes('/', 1) ? common.slice(0, common.lastIndexOf('/') + 1) : common;
}

function collectFacts(
  { cause, name, fromRevision, toRevision, unnamedPrefix }: Incident,
  contents: readonly Deletion[],
  prefix: ByteString,
  { holes }: IncidentsView,
): MarkFacts {
  const [only, ...others] = new Set(contents.map(({ place }) => place?.namespace));
  const shared =
    others.length === 0 && cause !== 'definition' && unnamedPrefix === undefined ? only : undefined;
  const namespace = cause === 'namespace' ? name : shared;
  const hasHole = holes.some((hole) => hole.fromRevision <= toRevision && hole.toRevision >= fromRevision);
  const kinds = [...Map.groupBy(contents, ({ place }) => place?.resource)]
    .flatMap(([kind, own]) => (kind === undefined ? [] : [{ kind: formatKey(kind), count: own.length }]))
    .sort((one, other) => other.count - one.count || (one.kind < other.kind ? -1 : 1));
  return {
    count: contents.reduce((sum, { omitted = 0 }) => sum + 1 + omitted, 0),
    isAtLeast: hasHole || unnamedPrefix !== undefined,
    prefix: formatKey(prefix),
    kinds,
    ...(namespace !== undefined && { namespace: formatKey(namespace) }),
  };
}

/** `deployment shop/web`. The namespace is left out if it is `known`. */
export function nameKey({ key, place }: Pick<Deletion, 'key' | 'place'>, known?: string): string {
  if (place === undefined) {
    return formatKey(key);
  }
  const { resource, namespace, name } = place;
  const kind = resource === definitionResource ? 'CRD' : (findBuiltInKind(key, place)?.singular ?? resource);
  return formatKey(`${kind} ${namespace === undefined || namespace === known ? '' : `${namespace}/`}${name}`);
}

function formatIncident(
  incident: Incident,
  contents: readonly Deletion[],
  facts: MarkFacts,
): Pick<IncidentMark, 'text' | 'hasDetails'> {
  const { cause, unnamedPrefix, isUnfinished } = incident;
  const { count = 0, kinds = [], namespace, prefix, isAtLeast } = facts;
  const amount = `${isAtLeast ? 'at least ' : ''}${formatCount(count, kinds.length > 0 ? 'object' : 'key')}`;
  const sorted = sortDeletions(contents);
  const list = count === 0 ? '' : ` (${listSome(sorted, (each) => nameKey(each, namespace))})`;
  const name = formatKey(incident.name ?? '');
  const rest = `${count === 0 ? '' : ` with ${amount}${list}`}${isUnfinished ? '; the history does not show its end' : ''}`;
  switch (cause) {
    case 'namespace':
      return { text: `namespace ${name} deleted${rest}`, hasDetails: count > 0 };
    case 'definition':
      return { text: `CRD ${name} deleted${rest}`, hasDetails: count > 0 };
    case 'release':
      return { text: `Helm release ${name} uninstalled${rest}`, hasDetails: count > 0 };
    default:
  }
  const verb = cause === 'expiry' ? `ended with ${count === 1 ? 'its lease' : 'their leases'}` : 'deleted';
  const directory = prefix === '' ? '' : ` below ${prefix}`;
  if (unnamedPrefix !== undefined) {
    return { text: `${count === 0 ? 'keys' : amount} ${verb}${directory}; the WAL does not name older keys` };
  }
  if (count <= shownMax && !isAtLeast) {
    return { text: `${listSome(sorted, (each) => nameKey(each))} ${verb}`, hasDetails: count > 1 };
  }
  const below = cause === 'series' && kinds.length > 0 ? '' : directory;
  const place = namespace === undefined ? below : ` in namespace ${namespace}`;
  const hasDetails = kinds.length > 0;
  return { text: `${amount} ${verb}${place}${hasDetails ? list : ''}`, hasDetails };
}
