/**
 * Groups deletions into incidents, in one pass in the order in which they began. A deletion depends only on the
 * revisions around it and on its cause, so an incident is the same in every window that has all of it.
 */

import { findCommonPrefix, findDirectory, findTopDirectory } from '../key-commands.js';
import { isPause, type Pause } from '../runs.js';
import type { TimelineClock } from '../timeline.js';
import { findContainer } from './containers.js';
import type {
  Container,
  ContainerWrite,
  Deletion,
  DeletionHistory,
  Incident,
  UnnamedDeletion,
} from './incident.js';
import { splitSeries } from './split-series.js';

type Draft = { -readonly [Field in keyof Incident]: Incident[Field] } & { deletions: Deletion[] };

/** One command deletes its objects without a pause. Only two Lease renewals prove a pause, which takes up to 4 s. */
const commandPause: Pause = { ms: 1_000, revisions: 10 };
/** A GitOps tool prunes an application in waves. */
const applicationPause: Pause = { ms: 10_000, revisions: 50 };
/** Objects that share no namespace belong together only if this few revisions lie between them. */
const strangerRevisions = 20;
/** A deletion of many keys begins with a round number of keys, or with as many as etcd takes in a transaction. */
const isFullBatch = (keys: number): boolean => keys > 0 && (keys % 100 === 0 || keys === 128);
/** `del` makes its batches smaller while etcd is slow, down to this many keys. */
const slowBatchKeysMin = 10;
/** `del` takes keys from a full batch if its last batch would otherwise be smaller than that. */
const hasSharedKeys = (keys: number): boolean => keys < 100 && keys + slowBatchKeysMin > 100;
/** `del` shuffles each batch for its seal. The deletion of a range, whose size may be round by chance, is sorted. */
const isShuffled = (batch: readonly Deletion[]): boolean =>
  batch.some(({ key }, index) => key < (batch[index - 1]?.key ?? ''));
/** Leases end all the time. Fewer keys are no incident. */
const expiredKeysMin = 20;

/** Returns the incidents by ascending revision. Routine deletions without a cause are in no incident. */
export function groupIncidents(history: DeletionHistory, clock: TimelineClock): readonly Incident[] {
  const { deletions, writes } = history;
  const grouping = new Grouping(clock, writes);
  const unnamed = new Map(history.unnamed.map((each) => [each.revision, each]));
  const byRevision = Map.groupBy(deletions, ({ revision }) => revision);
  const steps = writes.map((write) => ({ at: write.revision, run: () => grouping.addWrite(write) }));
  for (const revision of new Set([...byRevision.keys(), ...unnamed.keys()])) {
    const own = byRevision.get(revision) ?? [];
    const [only] = own;
    if (only === undefined || own.length > 1 || only.isLeaseEnd || unnamed.has(revision)) {
      steps.push({ at: revision, run: () => grouping.addRequest(revision, own, unnamed.get(revision)) });
    } else {
      steps.push({ at: only.fromRevision, run: () => grouping.addSingle(only) });
      steps.push({ at: revision, run: () => grouping.endContainer(only) });
    }
  }
  for (const { run } of steps.sort((one, other) => one.at - other.at)) {
    run();
  }
  return dropChurn(grouping.drafts.flatMap((draft) => splitSeries(draft, clock))).filter(
    ({ cause, deletions: { length }, unnamedPrefix }) =>
      cause !== 'expiry' || length >= expiredKeysMin || unnamedPrefix !== undefined,
  );
}

const churn = { incidents: 10, revisions: 500, last: 5 } as const;

export const isShortLived = ({ revision, writtenAt }: Deletion): boolean =>
  writtenAt > 0 && revision - writtenAt <= churn.revisions;

/** A queue writes and deletes keys in its directory all the time. Only its first and its last incidents are kept. */
function dropChurn(incidents: readonly Incident[]): readonly Incident[] {
  const isQueued = (deletion: Deletion): boolean => deletion.place === undefined && isShortLived(deletion);
  const byDirectory = Map.groupBy(
    incidents.filter(({ cause, deletions }) => cause === 'series' && deletions.every(isQueued)),
    ({ deletions }) => findTopDirectory(deletions[0]?.key ?? ''),
  );
  const dropped = new Set(
    [...byDirectory.values()].flatMap((own) =>
      own.filter(({ fromRevision }, index) => {
        const earlier = own[index - churn.incidents];
        const isLast = index >= own.length - churn.last;
        return !isLast && earlier !== undefined && fromRevision - earlier.fromRevision <= churn.revisions;
      }),
    ),
  );
  return incidents.filter((incident) => !dropped.has(incident));
}

const identify = ({ kind, name }: Container): string => `${kind} ${name}`;

class Grouping {
  readonly drafts: Draft[] = [];
  readonly #clock: TimelineClock;
  readonly #writes: ReadonlyMap<string, readonly ContainerWrite[]>;
  /** The containers that are being deleted. */
  readonly #terminating = new Map<string, Draft>();
  /** The releases whose first record is gone. Helm deletes the other records one by one. */
  readonly #uninstalled = new Map<string, Draft>();
  /** The incidents of deleted objects by uid, or by key if the uid is unknown. */
  readonly #owners = new Map<string, Draft>();
  /** The last deletion in each namespace, application, resource and directory. */
  readonly #latest = new Map<string, { readonly draft: Draft; readonly revision: number }>();
  /** The last request of each batched deletion. */
  readonly #lastBatches = new Map<Draft, readonly Deletion[]>();

  constructor(clock: TimelineClock, writes: readonly ContainerWrite[]) {
    this.#clock = clock;
    this.#writes = Map.groupBy(writes, ({ container }) => identify(container));
  }

  addWrite({ container, root, revision, isTerminating, release = '' }: ContainerWrite): void {
    const { kind, name } = container;
    if (!isTerminating) {
      this.#finish(container);
      this.#uninstalled.delete(identify(container));
    } else if (!this.#terminating.has(identify(container))) {
      const draft =
        this.#terminating.get(identify({ kind: 'release', name: release })) ??
        Object.assign(this.#begin(revision, kind), { name, root, isUnfinished: true });
      this.#terminating.set(identify(container), draft);
    }
  }

  endContainer({ place }: Deletion): void {
    const container = findContainer(place);
    if (container !== undefined) {
      this.#finish(container);
    }
  }

  #finish(container: Container): void {
    const draft = this.#terminating.get(identify(container));
    this.#terminating.delete(identify(container));
    if (draft?.cause === container.kind) {
      draft.isUnfinished = false;
    }
    if (draft !== undefined && container.kind === 'release') {
      this.#uninstalled.set(identify(container), draft);
    }
  }

  addRequest(revision: number, deletions: readonly Deletion[], unnamed: UnnamedDeletion | undefined): void {
    const [first] = deletions;
    const directory = findTopDirectory(first?.key ?? '');
    const isExpiry = unnamed?.isLeaseEnd ?? first?.isLeaseEnd === true;
    const trail = `${isExpiry ? 'expiry' : 'batch'} ${directory}`;
    const isWhole = isExpiry || unnamed === undefined;
    const close = isWhole ? this.#findClose(trail, revision, commandPause) : undefined;
    const isContinued = isExpiry || this.#continuesBatch(close, deletions);
    const continued = isContinued ? close : undefined;
    const draft = continued ?? this.#begin(revision, isExpiry ? 'expiry' : 'request');
    if (unnamed !== undefined) {
      draft.unnamedPrefix = unnamed.prefix;
    }
    if (!isExpiry) {
      this.#latest.delete(trail);
      this.#latest.delete(`directory ${directory}`);
    }
    const keys = deletions.length;
    const isSlowed = continued !== undefined && keys >= slowBatchKeysMin;
    if (isExpiry || (isWhole && (isFullBatch(keys) || hasSharedKeys(keys) || isSlowed))) {
      this.#latest.set(trail, { draft, revision });
      this.#lastBatches.set(draft, deletions);
    }
    draft.toRevision = revision;
    for (const deletion of deletions) {
      this.#add(draft, deletion);
      this.endContainer(deletion);
    }
  }

  /** Batches stay in one directory, or follow the order of their keys. A batch that was not full needs both. */
  #continuesBatch(draft: Draft | undefined, batch: readonly Deletion[]): boolean {
    const [first, last, key] = [draft?.deletions[0]?.key, draft?.deletions.at(-1)?.key, batch[0]?.key];
    if (draft === undefined || first === undefined || last === undefined || key === undefined) {
      return false;
    }
    if (batch.some(({ writtenAt }) => writtenAt > draft.fromRevision)) {
      return false;
    }
    const before = this.#lastBatches.get(draft) ?? [];
    // The earlier batches may span many subdirectories of the deleted directory.
    const isInside = key.startsWith(findDirectory(findCommonPrefix(first, last)));
    if (isFullBatch(before.length) || (hasSharedKeys(before.length) && batch.length === slowBatchKeysMin)) {
      const isSameCommand = isInside || (isShuffled(before) && isShuffled(batch));
      return (key > last && isSameCommand) || findDirectory(key) === findDirectory(last);
    }
    const isFirstBatch = draft.fromRevision === draft.toRevision;
    return !isFirstBatch && key > last && isInside;
  }

  addSingle(deletion: Deletion): void {
    const { isRoutine, fromRevision } = deletion;
    const cause = this.#findTerminating(deletion) ?? this.#findOwner(deletion);
    if (cause === undefined && (isRoutine || this.#isPrunedRecord(deletion))) {
      return;
    }
    const draft = cause ?? this.#findNeighbour(deletion) ?? this.#begin(fromRevision, 'series');
    this.#add(draft, deletion);
    for (const trail of isRoutine ? [] : listTrails(deletion)) {
      this.#latest.set(trail, { draft, revision: fromRevision });
    }
  }

  #begin(revision: number, cause: Incident['cause']): Draft {
    const draft = { fromRevision: revision, toRevision: revision, cause, deletions: [] };
    this.drafts.push(draft);
    return draft;
  }

  #add(draft: Draft, deletion: Deletion): void {
    draft.deletions.push(deletion);
    draft.toRevision = Math.max(draft.toRevision, deletion.revision);
    if (deletion.place !== undefined) {
      this.#owners.set(deletion.relations?.uid || deletion.key, draft);
    }
  }

  #findTerminating({ place, relations, writtenAt }: Deletion): Draft | undefined {
    const own = findContainer(place);
    const containers: readonly Container[] = [
      ...(own === undefined ? [] : [own]),
      { kind: 'release', name: relations?.release ?? '' },
      { kind: 'definition', name: place?.resource ?? '' },
      { kind: 'namespace', name: place?.namespace ?? '' },
    ];
    return [
      own && this.#uninstalled.get(identify(own)),
      ...containers.map((each) => this.#terminating.get(identify(each))),
    ].find((draft) => draft !== undefined && writtenAt <= draft.fromRevision);
  }

  #findOwner({ relations, writtenAt }: Deletion): Draft | undefined {
    return relations?.owners
      .map((owner) => this.#owners.get(owner))
      .find((draft) => draft !== undefined && writtenAt <= draft.fromRevision);
  }

  /** Helm deletes its oldest record right before it writes a new record. */
  #isPrunedRecord({ place, revision }: Deletion): boolean {
    const container = findContainer(place);
    const writes = container?.kind === 'release' ? this.#writes.get(identify(container)) : undefined;
    const next = writes?.find((write) => write.revision > revision);
    return next !== undefined && !isPause(this.#clock, revision, next.revision, commandPause);
  }

  /** The state before an incident must have the key, so a key that was written since then begins a new incident. */
  #findNeighbour(deletion: Deletion): Draft | undefined {
    const { key, place, relations, fromRevision, writtenAt } = deletion;
    const findClose = (trail: string, pause = commandPause) => this.#findClose(trail, fromRevision, pause);
    const findAdjacent = (trail: string) =>
      fromRevision - (this.#latest.get(trail)?.revision ?? 0) <= strangerRevisions
        ? findClose(trail)
        : undefined;
    // Only its value would show whether an object belongs to a container or to an owner.
    const mayHaveCause = place !== undefined && relations === undefined;
    const fits = (draft: Draft | undefined): boolean =>
      draft !== undefined && writtenAt <= draft.fromRevision && (draft.cause === 'series' || mayHaveCause);
    const adjacent = findAdjacent(`batch ${findTopDirectory(key)}`);
    const batch = this.#continuesBatch(adjacent, [deletion]) ? adjacent : undefined;
    if (batch !== undefined || place === undefined) {
      return batch ?? [findClose(`directory ${findTopDirectory(key)}`)].find(fits);
    }
    const { namespace, resource } = place;
    return [
      relations?.application === undefined
        ? undefined
        : findClose(`application ${relations.application}`, applicationPause),
      namespace === undefined ? undefined : findClose(`namespace ${namespace}`),
      findAdjacent(`resource ${resource}`),
      isSolitary(resource) ? undefined : findAdjacent(namespace === undefined ? 'object' : 'cluster-scoped'),
    ].find(fits);
  }

  #findClose(trail: string, revision: number, pause: Pause): Draft | undefined {
    const latest = this.#latest.get(trail);
    return latest && !isPause(this.#clock, latest.revision, revision, pause) ? latest.draft : undefined;
  }
}

/** Autoscalers delete nodes at any time, and no manifest has them. */
const isSolitary = (resource: string): boolean => resource === 'nodes';

/** Lists the entries of `#latest` that a deletion continues. */
function listTrails({ key, place, relations }: Deletion): readonly string[] {
  if (place === undefined) {
    return [`directory ${findTopDirectory(key)}`];
  }
  const { namespace, resource } = place;
  const scope = namespace === undefined ? 'cluster-scoped' : `namespace ${namespace}`;
  return [
    `resource ${resource}`,
    ...(isSolitary(resource) ? [] : ['object', scope]),
    ...(relations?.application === undefined ? [] : [`application ${relations.application}`]),
  ];
}
