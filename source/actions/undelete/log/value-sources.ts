/** Completes what a search in the WAL has found, and knows where each value comes from. */

import type { ByteString } from '../../../base/bytes/byte-string.js';
import { compareTexts } from '../../../base/collections.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { likelyRegistryKey } from '../../../kubernetes/codec/registry-key.js';
import { listAt } from '../../../kubernetes/codec/tree.js';
import { builtInKinds } from '../../../kubernetes/objects/built-in-kinds.js';
import type { ObjectKind } from '../../../kubernetes/objects/kind.js';
import { findNeedlessReason, isMostlyRecreated } from '../../../kubernetes/objects/recreated.js';
import { type FoundKeys, isIncluded, type LostRequest, type LostScope, toRanges } from '../find-lost.js';
import { type KeyAt, readStoredMap, type StoredKey } from '../past-keys.js';
import type { UndeletePorts } from '../ports.js';
import { isMarkedObject, namespaceKey } from '../present-objects.js';
import type { RestoreOptions } from '../restore-objects.js';
import { type BackupValue, type Freshness, readBackupValues, type WantedValue } from './backup-values.js';
import type { ChangeTally } from './change-tally.js';
import type { LoggedPast, OlderSources } from './logged-past.js';

type Found = Extract<FoundKeys, { kind: 'found' }>;

export type ValueSource =
  | { readonly kind: 'etcd' }
  /** `isLater` is true for the first value after the wanted value, which the WAL lacks. */
  | { readonly kind: 'log'; readonly isLater: boolean }
  | { readonly kind: 'backup'; readonly path: string; readonly freshness: Freshness };

/** The part of a search that went past etcd's compaction. */
export interface LogFindings {
  readonly sources: ReadonlyMap<ByteString, ValueSource>;
  /** Deleted keys whose value is neither in the WAL nor in a backup. Keys of controllers come last. */
  readonly missing: readonly ByteString[];
  /** Keys of which the WAL does not prove whether they existed, and that neither the cluster nor a backup has. */
  readonly undecided: readonly ByteString[];
  /** The number of revisions that may have deleted keys which the WAL does not name. */
  readonly unproven: number;
  /** The number of deletions in the WAL that were not searched, because their revisions are unknown. */
  readonly unplaced: number;
  /** True if the deletion of the namespace began before the WAL does. */
  readonly isCut: boolean;
  /** The known backups that were not rejected, newest first. They are only looked for if the WAL lacks something. */
  readonly backups: readonly string[];
  /** The file of `--identity`, which these may need. */
  readonly identity?: string | undefined;
  /** Sentences about backups that could not be used. */
  readonly problems: readonly string[];
}

interface ValuePorts {
  readonly log: LoggedPast;
  readonly older: OlderSources;
  readonly cluster: UndeletePorts;
}

export async function completeValues(
  found: Found,
  { scope, isNextOnly }: Pick<LostRequest, 'scope' | 'isNextOnly'>,
  { log, older, cluster }: ValuePorts,
  { withNeedless }: RestoreOptions,
): Promise<{ readonly found: Found; readonly findings: LogFindings }> {
  const isWanted = (key: ByteString): boolean => withNeedless || !isRecreated(key);
  const changes = await log.readChanges(toRanges({ scope }), found.since);
  const lacking = found.withoutValue.filter(({ key }) => isWanted(key));
  const undecided = await listUndecided(found, scope, [...log.undecided].filter(isWanted), cluster);
  // A backup cannot show that one certain revision has deleted a key.
  const sought = isNextOnly === true ? lacking : [...lacking, ...undecided];
  const wanted = await listWanted(found, sought, changes, log);
  const unplaced = found.revision === undefined ? changes.unplaced : 0;
  const backups =
    wanted.length + changes.unproven + unplaced > 0 ? await older.findBackups() : { paths: [], problems: [] };
  const { values, rejected, problems } = await readBackupValues(wanted, backups, older, log.ports);
  const later = await readLaterValues(lacking, changes, log);
  const chosen = [
    ...[...found.lost, ...found.leaving].map((stored) => ({
      stored,
      source: nameSource(found.revisionOf(stored.key) >= log.oldestStored, stored, values.get(stored.key)),
    })),
    ...sought.flatMap(({ key }) => chooseSubstitute(values.get(key), later.get(key)) ?? []),
  ];
  const sources = new Map(chosen.map(({ stored, source }) => [stored.key, source]));
  const leaving = new Set(found.leaving);
  const lost = chosen.map(({ stored }) => stored).filter((stored) => !leaving.has(stored));
  const listLeft = (keys: readonly KeyAt[]) =>
    sortByNeed(keys.map(({ key }) => key).filter((key) => !sources.has(key)));
  return {
    found: { ...found, lost: lost.toSorted((one, other) => compareTexts(one.key, other.key)) },
    findings: {
      sources,
      missing: listLeft(lacking),
      undecided: listLeft(undecided),
      unproven: changes.unproven,
      unplaced,
      isCut: beginsInDeletion(scope, [...lost, ...leaving]),
      backups: backups.paths.filter((path) => !rejected.has(path)),
      identity: older.fetcher?.ports.identity,
      problems: [...backups.problems, ...problems],
    },
  };
}

/** Lists the undecided keys of the scope that the search has not named, unless the cluster has them and keeps them. */
async function listUndecided(
  found: Found,
  scope: LostScope,
  keys: readonly ByteString[],
  { reads, signal }: UndeletePorts,
): Promise<readonly KeyAt[]> {
  const ranges = toRanges({ scope });
  const named = new Set(
    [found.lost, found.leaving, found.withoutValue, found.again].flat().map(({ key }) => key),
  );
  const others = keys
    .filter((key) => ranges.keys.includes(key) || ranges.prefixes.some((prefix) => key.startsWith(prefix)))
    .filter((key) => !named.has(key) && isIncluded(scope, key))
    .sort(compareTexts);
  const present = (found.leaving.length > 0 ? [] : others).map((key) => ({ key, revision: 0 }));
  const existing = await readStoredMap(present, reads, signal, { keysOnly: true });
  return others.filter((key) => !existing.has(key)).map((key) => ({ key, revision: found.revisionOf(key) }));
}

/** Lists the values to look for in backups. The history has old ones from there, and does not say from which. */
async function listWanted(
  found: Found,
  lacking: readonly KeyAt[],
  { deletions }: ChangeTally,
  { past, ports: { reads, signal }, oldestStored }: LoggedPast,
): Promise<readonly WantedValue[]> {
  const { oldestRevision, base } = await past.reachBack(found.since, signal);
  const old = found.lost
    .filter(
      ({ modRevision }) => modRevision > 0 && modRevision <= Math.max(oldestRevision, base?.revision ?? 0),
    )
    .map(({ key, modRevision, value }) => ({ key, revision: found.revisionOf(key), modRevision, value }))
    .filter(({ revision }) => revision < oldestStored);
  const heads = await readStoredMap(lacking, reads, signal, { keysOnly: true });
  const unknown = lacking.map((each) => ({ ...each, modRevision: heads.get(each.key)?.modRevision ?? 0 }));
  return [...old, ...unknown].map((each) => ({ ...each, deletedAt: deletions.get(each.key) }));
}

/**
 * Reads the first value that each key got after its revision, in the same life. Namespaces, pods and claims usually
 * have such a value, because Kubernetes marks them before it deletes them.
 */
function readLaterValues(lacking: readonly KeyAt[], { firstPuts }: ChangeTally, { ports }: LoggedPast) {
  const puts = lacking.flatMap(({ key, revision }) => {
    const put = firstPuts.get(key) ?? 0;
    return put > revision ? [{ key, revision: put }] : [];
  });
  return readStoredMap(puts, ports.reads, ports.signal);
}

function nameSource(
  isStored: boolean,
  { modRevision }: StoredKey,
  backup: BackupValue | undefined,
): ValueSource {
  if (isStored) {
    return { kind: 'etcd' };
  }
  return backup?.stored.modRevision === modRevision
    ? { kind: 'backup', path: backup.path, freshness: 'current' }
    : { kind: 'log', isLater: false };
}

/** The exact value is best, then the next value, then an older value. */
function chooseSubstitute(
  backup: BackupValue | undefined,
  later: StoredKey | undefined,
): { readonly stored: StoredKey; readonly source: ValueSource } | undefined {
  const isExact = backup?.freshness === 'current' || backup?.freshness === 'unproven';
  if (backup !== undefined && (isExact || later === undefined)) {
    return {
      stored: backup.stored,
      source: { kind: 'backup', path: backup.path, freshness: backup.freshness },
    };
  }
  return later && { stored: later, source: { kind: 'log', isLater: true } };
}

function findKind(key: ByteString): ObjectKind | undefined {
  const place = likelyRegistryKey(key);
  return place && builtInKinds.find(({ directory }) => key.startsWith(place.root + directory));
}

/** A long list is cut, and old ReplicaSets must not push the Secrets out of it. */
function sortByNeed(keys: readonly ByteString[]): readonly ByteString[] {
  const { first = [], last = [] } = Object.groupBy(keys, (key) => {
    const kind = findKind(key);
    return kind !== undefined && isMostlyRecreated(kind) ? 'last' : 'first';
  });
  return [...first, ...last];
}

/** Judges by the key alone. Only its value shows whether the account `default` is worth keeping. */
function isRecreated(key: ByteString): boolean {
  const kind = findKind(key);
  const object = new Map([['metadata', new Map([['name', key.slice(key.lastIndexOf('/') + 1)]])]]);
  return (
    kind !== undefined &&
    kind.plural !== 'serviceaccounts' &&
    findNeedlessReason(kind, object, () => false) !== undefined
  );
}

/** The API server marks a Namespace without conditions. The controller adds them once it has deleted objects. */
function beginsInDeletion(scope: LostScope, values: readonly StoredKey[]): boolean {
  const namespace = scope.kind === 'ranges' ? scope.namespace : undefined;
  const stored = namespace && values.find(({ key }) => key === namespaceKey(namespace.root, namespace.name));
  const value = stored && isMarkedObject(stored) ? describeValue(stored.content) : undefined;
  return value?.kind === 'object' && listAt(value.tree, 'status', 'conditions').length > 0;
}
