/** Groups deletions, and adds a timeline event for each mass deletion. */

import type { LoggedRevision } from '../../../../node-core/offline/history/log-history.js';
import { type ByteString, prefixEnd } from '../../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { findCommonPrefix, formatKey, spellKey, suggestDiff } from './key-commands.js';
import {
  countKeys,
  type Deletion,
  findBursts,
  findDefinitions,
  findNamespaces,
  findRequests,
  findTopDirectory,
  findUnnamed,
  type MassDeletion,
  type Termination,
  type UnnamedDeletion,
} from './mass-deletions.js';
import type { RegistryPlace } from './registry-places.js';
import type { MarkFacts, RevisionRange, TimelineClock, UntimedMark } from './timeline.js';

export interface DeletionsView {
  readonly clock: TimelineClock;
  readonly range: RevisionRange;
  readonly holes: readonly RevisionRange[];
  /** False for a file, to which nothing is restored. */
  readonly canUndelete: boolean;
}

const kindsShown = 3;

/** Objects of these resources expire constantly. */
const expiringResources = ['events', 'masterleases', 'peerserverleases'];

export class Deletions {
  readonly #all: Deletion[] = [];
  readonly #terminations: Termination[] = [];
  readonly #unnamed: UnnamedDeletion[] = [];
  readonly #ofRevision = new Map<string, Deletion>();

  /** The deletions of a revision must be noted one after the other. */
  note({ revision, isLeaseEnd, isComplete }: LoggedRevision, key: ByteString, place?: RegistryPlace): void {
    if (place !== undefined && expiringResources.includes(place.resource)) {
      return;
    }
    if (this.#all.at(-1)?.fromRevision !== revision) {
      this.#ofRevision.clear();
    }
    const { resource } = place ?? {};
    const namespace = resource === 'namespaces' ? place?.name : place?.namespace;
    const directory = place?.root ?? findTopDirectory(key);
    const group = `${directory} ${resource} ${namespace}`;
    const known = this.#ofRevision.get(group);
    if (known === undefined) {
      const range = { fromRevision: revision, toRevision: revision };
      const first = {
        ...range,
        resource,
        namespace,
        directory,
        isLeaseEnd,
        isComplete,
        prefix: key,
        count: 1,
      };
      this.#ofRevision.set(group, first);
      this.#all.push(first);
    } else {
      known.count += 1;
      known.prefix = findCommonPrefix(known.prefix, key);
    }
  }

  noteUnnamed({ revision, isLeaseEnd, isComplete, blindRange }: LoggedRevision): void {
    if (!isComplete) {
      const { start = '', end = '' } = blindRange ?? {};
      const prefix = end === prefixEnd(start) ? start : findCommonPrefix(start, end);
      this.#unnamed.push({ fromRevision: revision, toRevision: revision, prefix, isLeaseEnd });
    }
  }

  noteTerminations(terminations: readonly Termination[]): void {
    this.#terminations.push(...terminations);
  }

  /** Each deletion belongs to the first mass deletion that has it. */
  findMarks(view: DeletionsView): readonly UntimedMark[] {
    const finders = [
      findRequests,
      (rest: readonly Deletion[]) => findNamespaces(rest, this.#terminations),
      (rest: readonly Deletion[]) => findDefinitions(rest, view.clock),
      (rest: readonly Deletion[]) => findBursts(rest, ({ namespace }) => namespace, view),
      (rest: readonly Deletion[]) =>
        findBursts(
          rest,
          ({ resource, directory, isLeaseEnd }) => resource ?? `${isLeaseEnd} ${directory}`,
          view,
        ),
    ];
    const found: MassDeletion[] = [];
    let rest: readonly Deletion[] = this.#all.toSorted((one, other) => one.fromRevision - other.fromRevision);
    for (const find of finders) {
      const runs = find(rest);
      const told = new Set(runs.flatMap(({ items }) => items));
      rest = rest.filter((deletion) => !told.has(deletion));
      found.push(...runs);
    }
    const marked = new Set(found.flatMap(({ items }) => items.map(({ fromRevision }) => fromRevision)));
    const unnamed = this.#unnamed.filter(({ fromRevision }) => !marked.has(fromRevision));
    return [...found, ...findUnnamed(rest, unnamed, view.clock)].map((run) => describeRun(run, view));
  }
}

const hasOneNamespace = (items: readonly Deletion[]): boolean =>
  items.every(({ namespace }) => namespace !== undefined && namespace === items[0]?.namespace);

function countKinds(items: readonly Deletion[]): NonNullable<MarkFacts['kinds']> {
  return [...Map.groupBy(items, ({ resource }) => resource)]
    .flatMap(([kind, own]) => (kind === undefined ? [] : [{ kind: formatKey(kind), count: countKeys(own) }]))
    .sort((one, other) => other.count - one.count || (one.kind < other.kind ? -1 : 1));
}

function formatKinds(kinds: NonNullable<MarkFacts['kinds']>): string {
  const shown = kinds.slice(0, kindsShown).map(({ kind, count }) => `${kind} ${formatNumber(count)}`);
  const more = kinds.length - shown.length;
  return [...shown, ...(more > 0 ? [formatCount(more, 'more kind')] : [])].join(', ');
}

/** Leaves out the namespace or the definition itself. */
function listContents({ items, whole, definition }: MassDeletion): readonly Deletion[] {
  if (definition !== undefined) {
    return items.slice(0, -1);
  }
  return whole ? items.filter(({ resource }) => resource !== 'namespaces') : items;
}

function findPrefix(items: readonly Deletion[]): ByteString {
  const common = items.map((each) => each.prefix).reduce(findCommonPrefix, items[0]?.prefix ?? '');
  return common.includes('/', 1) ? common.slice(0, common.lastIndexOf('/') + 1) : common;
}

function describeRun(run: MassDeletion, view: DeletionsView): UntimedMark {
  const { items, fromRevision, toRevision, whole, definition, unnamed } = run;
  const contents = listContents(run);
  const isInNamespace = definition === undefined && unnamed === undefined && hasOneNamespace(items);
  const namespace = whole?.namespace ?? (isInNamespace ? items[0]?.namespace : undefined);
  const prefix =
    unnamed?.prefix ?? findPrefix(definition !== undefined && contents.length > 0 ? contents : items);
  const hasHole = view.holes.some(
    (hole) => hole.fromRevision <= toRevision && hole.toRevision >= fromRevision,
  );
  const facts = {
    count: countKeys(contents),
    isAtLeast: hasHole || unnamed !== undefined || items.some(({ isComplete }) => !isComplete),
    prefix: formatKey(prefix),
    kinds: countKinds(contents),
    ...(namespace !== undefined && { namespace: formatKey(namespace) }),
  };
  const scope = /^[a-z\d][a-z\d-]*$/u.test(namespace ?? '')
    ? [`--namespace=${namespace}`]
    : ['--prefix', ...spellKey(prefix)];
  const command = view.canUndelete
    ? ['undelete', ...scope, ...(whole ? [] : [`--rev=${fromRevision - 1}`]), '--dry-run']
    : suggestDiff(prefix, true, run);
  return { kind: 'deletion', fromRevision, toRevision, text: formatRun(run, facts), facts, command };
}

function formatRun({ whole, definition, unnamed, items }: MassDeletion, facts: MarkFacts): string {
  const { count = 0, kinds = [], namespace, prefix } = facts;
  const amount = `${facts.isAtLeast ? 'at least ' : ''}${formatCount(count, kinds.length > 0 ? 'object' : 'key')}`;
  const list = kinds.length === 0 ? '' : ` (${formatKinds(kinds)})`;
  if (whole !== undefined) {
    const contents = count === 0 ? '' : ` with ${amount}${list}`;
    return `namespace ${namespace} deleted${contents}${whole.isGone ? '' : '; the history does not show its end'}`;
  }
  if (definition !== undefined) {
    return `CRD ${formatKey(definition)} deleted${count === 0 ? '' : ` with ${amount}`}`;
  }
  const isExpiry = unnamed?.isLeaseEnd ?? items.every(({ isLeaseEnd }) => isLeaseEnd);
  const verb = isExpiry ? `ended with ${count === 1 ? 'its lease' : 'their leases'}` : 'deleted';
  const directory = prefix === '' ? '' : ` below ${prefix}`;
  if (unnamed !== undefined) {
    return `${count === 0 ? 'keys' : amount} ${verb}${directory}${list}; the WAL does not name older keys`;
  }
  return `${amount} ${verb}${namespace === undefined ? directory : ` in namespace ${namespace}`}${list}`;
}
