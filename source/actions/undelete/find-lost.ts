import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { compareTexts } from '../../base/collections.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { findProbeKey } from '../../etcd/client/probe-key.js';
import type { KeyRanges } from '../../keyspace/history/replay-revisions.js';
import { unaskedKeysMax } from '../../keyspace/tree/budget.js';
import { message, type Text } from '../../messages/message.js';
import { createKeysCommand, onExamined } from '../../messages/typed-command.js';
import { compareMoments } from './deletions.js';
import {
  createEmptyKeys,
  type KeyAt,
  KeysAtRevision,
  type PastKeys,
  readRanges,
  readStoredKeys,
  type StoredKey,
} from './past-keys.js';
import type { UndeletePorts } from './ports.js';
import { findTerminating, isMarkedObject } from './present-objects.js';
import { describeReplayCost, findLastDeletion, replayDeletions } from './replay-deletions.js';

export type LostScope =
  | { readonly kind: 'key'; readonly key: ByteString }
  | ({
      readonly kind: 'ranges';
      /** The namespace of Kubernetes whose keys these are. */
      readonly namespace?: { readonly root: ByteString; readonly name: string };
      /** Narrows the ranges to some of their keys. */
      readonly includes?: (key: ByteString) => boolean;
    } & KeyRanges);

export interface LostRequest {
  readonly scope: LostScope;
  /**
   * The moment to compare with the present, such as a revision or a backup. Undefined to look through the history
   * that is kept: each value is then as it was before the deletion.
   */
  readonly past: PastKeys | undefined;
  /** True for keys that the revision after that moment deleted, and no others. */
  readonly isNextOnly?: boolean;
  /** True when the cost of a large search is accepted. */
  readonly isAgreed: boolean;
}

/** A key that was deleted and exists again. It is never overwritten. */
export interface RecreatedKey {
  readonly key: ByteString;
  /** Both values. Undefined when there are too many such keys to compare them. */
  readonly values: { readonly past: StoredKey; readonly present: StoredKey } | undefined;
}

export type FoundKeys =
  | {
      readonly kind: 'found';
      readonly lost: readonly StoredKey[];
      /** Keys that still exist, with their past values, but that go with their namespace. */
      readonly leaving: readonly StoredKey[];
      readonly again: readonly RecreatedKey[];
      /** Keys that would be in `lost`, if the history had their value at that revision. */
      readonly withoutValue: readonly KeyAt[];
      revisionOf(key: ByteString): number;
      /** The revision of a key's last deletion. Undefined if two moments were compared, which does not show it. */
      deletedAt(key: ByteString): number | undefined;
      /** The revision of all values. Undefined if the values come from different revisions. */
      readonly revision: number | undefined;
      /** The keys of `lost` were absent at this revision. */
      readonly absentAt: number;
      /** The oldest revision that was searched. */
      readonly since: number;
      /** False when etcd did not confirm that it has sent every deletion. */
      readonly isComplete: boolean;
    }
  /** The search loads etcd so much that the operator should agree first. `cost` is a sentence. */
  | { readonly kind: 'costly'; readonly cost: string }
  /** `reason` is a sentence. `isCompacted` is true if an older history might help. */
  | { readonly kind: 'refused'; readonly reason: Text; readonly isCompacted: boolean };

/** The limit for the values that are held in memory. */
const valuesBytesMax = 256_000_000;
/** At most this many re-created keys are compared with their deleted values. */
const comparedAgainMax = 500;

const refuse = (reason: Text, isCompacted = false): FoundKeys => ({ kind: 'refused', reason, isCompacted });

const snapshotAdvice = message`a snapshot may still have it: ${onExamined('undelete', '--file', 'SNAPSHOT')}`;

/** Rejects with an EtcdError, also when the history is compacted. */
export function findLostKeys(request: LostRequest, ports: UndeletePorts): Promise<FoundKeys> {
  const { scope, past, isAgreed } = request;
  return scope.kind === 'key' && past === undefined && ports.log === undefined
    ? findLastLife(scope.key, isAgreed, ports)
    : compareRanges(request, ports);
}

/** @param revision the requested revision, if any */
export async function refuseCompacted(
  revision: number | undefined,
  ports: UndeletePorts,
): Promise<FoundKeys> {
  const { revision: newest } = await findProbeKey(ports.client, ports.signal);
  const oldest = await findOldestReadableRevision(ports.client, newest, ports.signal);
  const what = revision === undefined ? 'the history' : `revision ${formatNumber(revision)}`;
  return refuse(
    message`${what} is compacted: the oldest revision that can still be read is ${formatNumber(oldest)}; for what was deleted before, ${snapshotAdvice}`,
    true,
  );
}

async function findLastLife(key: ByteString, isAgreed: boolean, ports: UndeletePorts): Promise<FoundKeys> {
  const last = await findLastDeletion(key, isAgreed, ports);
  const name = keyText(toBytes(key));
  if (last.kind === 'exists') {
    return refuse(
      message`${name} exists; for an earlier value: ${createKeysCommand('history', [key])}, then ${onExamined('put', '--from-revision', 'REVISION', 'KEY')}`,
    );
  }
  if (last.kind === 'costly') {
    return { kind: 'costly', cost: last.cost };
  }
  const { revision, newest, since, isComplete } = last;
  if (revision === undefined) {
    const verdict = isComplete
      ? `is left in the history, which is kept since rev ${formatNumber(since)}`
      : 'was found, but etcd did not confirm that it has sent every deletion; if you know a revision at which it existed, add --rev N';
    const below = key.endsWith('/') ? '; for the keys below it, add --prefix' : '';
    return refuse(message`no earlier value of ${name} ${verdict}${below}; ${snapshotAdvice}`, since > 1);
  }
  const lost = (await collectKeys(readLastValues([{ key, revision: revision - 1 }], since, ports))) ?? [];
  const none = { leaving: [], again: [], withoutValue: [] };
  return {
    kind: 'found',
    lost,
    ...none,
    revisionOf: () => revision - 1,
    deletedAt: () => revision,
    revision: undefined,
    absentAt: Math.max(newest, revision),
    since,
    isComplete,
  };
}

async function compareRanges(request: LostRequest, ports: UndeletePorts): Promise<FoundKeys> {
  const { client, reads, signal } = ports;
  const { revision: newest } = await findProbeKey(client, signal);
  const present = new KeysAtRevision(newest, reads);
  const isLeaving = await isTerminating(request.scope, ports);
  const searched =
    request.past === undefined
      ? await searchHistory(request, newest, ports)
      : await searchMoment(request, request.past, isLeaving ? createEmptyKeys(newest) : present, ports);
  if ('cost' in searched) {
    return { kind: 'costly', cost: searched.cost };
  }
  const { deleted, readPast, revisionOf, deletedAt, since, isComplete } = searched;
  if (request.scope.kind === 'key' && deleted.length === 0) {
    return explainNoDeletion(request.scope.key, request.past, since, ports);
  }
  ports.onProgress?.(`Reading ${formatCount(deleted.length, 'deleted key')}`);
  const existing = await findExisting(deleted, newest, ports);
  const stays = (key: ByteString): boolean => !isLeaving && existing.has(key);
  const wanted = await collectKeys(readPast(deleted.filter((key) => !stays(key))));
  if (wanted === undefined) {
    return refuse(
      `what was deleted has more than ${byteSize(valuesBytesMax)}: choose a longer prefix, or restore a snapshot`,
    );
  }
  const known = new Set(wanted.map(({ key }) => key));
  const recreated = deleted.filter(stays);
  const compared = recreated.length > comparedAgainMax ? [] : recreated;
  const [before = [], after = []] = await Promise.all([
    collectKeys(readPast(compared)),
    collectKeys(present.readKeys(compared, signal)),
  ]);
  const [old, now] = [before, after].map((side) => new Map(side.map((stored) => [stored.key, stored])));
  return {
    kind: 'found',
    lost: wanted.filter(({ key }) => !existing.has(key)),
    leaving: wanted.filter(({ key }) => existing.has(key)),
    again: recreated.map((key) => {
      const [one, other] = [old?.get(key), now?.get(key)];
      return { key, values: one && other && { past: one, present: other } };
    }),
    withoutValue: deleted
      .filter((key) => !stays(key) && !known.has(key))
      .map((key) => ({ key, revision: revisionOf(key) })),
    revisionOf,
    deletedAt,
    revision: request.past?.revision,
    absentAt: newest,
    since,
    isComplete,
  };
}

async function explainNoDeletion(
  key: ByteString,
  past: PastKeys | undefined,
  since: number,
  ports: UndeletePorts,
): Promise<FoundKeys> {
  const name = keyText(toBytes(key));
  if (past === undefined) {
    return refuse(
      message`no deletion of ${name} was found in the WAL, which proves nothing before rev ${formatNumber(since)}; ${snapshotAdvice}`,
    );
  }
  const existed =
    ((await collectKeys(past.readKeys([key], ports.signal, { keysOnly: true }))) ?? []).length > 0;
  return refuse(
    existed
      ? message`${name} exists; if it was overwritten, ${createKeysCommand('get', [key], '--rev', String(since))} shows its earlier value`
      : `${name} did not exist at rev ${formatNumber(since)}`,
  );
}

async function isTerminating(scope: LostScope, ports: UndeletePorts): Promise<boolean> {
  const namespace = scope.kind === 'ranges' ? scope.namespace : undefined;
  return (
    namespace !== undefined && (await findTerminating(namespace.root, [namespace.name], ports)).length > 0
  );
}

/** Deleted keys and their values, or what it costs to find them. */
type Searched =
  | {
      readonly deleted: readonly ByteString[];
      readonly since: number;
      readonly isComplete: boolean;
      revisionOf(key: ByteString): number;
      deletedAt(key: ByteString): number | undefined;
      readPast(keys: readonly ByteString[]): AsyncIterable<readonly StoredKey[]>;
    }
  | { readonly cost: string };

export const isIncluded = (scope: LostScope, key: ByteString): boolean =>
  scope.kind === 'key' || (scope.includes?.(key) ?? true);

export const toRanges = ({ scope }: Pick<LostRequest, 'scope'>): KeyRanges =>
  scope.kind === 'key' ? { prefixes: [], keys: [scope.key] } : scope;

/** Finds what existed at one moment, and was deleted since or by the next revision. */
async function searchMoment(
  request: LostRequest,
  past: PastKeys,
  present: PastKeys,
  { reads, signal }: UndeletePorts,
): Promise<Searched> {
  const ranges = toRanges(request);
  const names = await past.countKeys(ranges.prefixes, signal);
  if (names > unaskedKeysMax && !request.isAgreed) {
    return {
      cost: `${formatNumber(names)} keys have to be compared: etcd lists their names at two revisions`,
    };
  }
  const later = request.isNextOnly === true ? new KeysAtRevision(past.revision + 1, reads) : present;
  return {
    deleted: (await compareMoments(past, later, ranges, signal))
      .filter((key) => isIncluded(request.scope, key))
      .toSorted(compareTexts),
    isComplete: true,
    since: past.revision,
    revisionOf: () => past.revision,
    deletedAt: () => (request.isNextOnly === true ? later.revision : undefined),
    readPast: (keys) => past.readKeys(keys, signal),
  };
}

/** Finds deletions in all of the history that is kept. Each key gets its last value before the deletion. */
async function searchHistory(request: LostRequest, newest: number, ports: UndeletePorts): Promise<Searched> {
  const { client, signal, log } = ports;
  const oldest = log?.oldestStored ?? (await findOldestReadableRevision(client, newest, signal));
  const span = { after: oldest, newest };
  const cost = describeReplayCost(span);
  if (cost !== undefined && !request.isAgreed) {
    return { cost };
  }
  // The WAL comes first, so that a host without a WAL does not load etcd in vain.
  const logged = await log?.findDeletions(toRanges(request));
  const replayed = await replayDeletions(toRanges(request), span, ports);
  const deletions = new Map([...(logged?.deletions ?? []), ...replayed.deletions]);
  const since = Math.min(replayed.since, logged?.since ?? replayed.since);
  const revisionOf = (key: ByteString): number => (deletions.get(key) ?? newest) - 1;
  const readPast = (keys: readonly ByteString[]) =>
    readLastValues(
      keys.map((key) => ({ key, revision: revisionOf(key) })),
      since,
      ports,
    );
  const deleted = [...deletions.keys()].toSorted(compareTexts);
  const deletedAt = (key: ByteString) => deletions.get(key);
  return { deleted, since, isComplete: replayed.isComplete, revisionOf, deletedAt, readPast };
}

/** Lists none if the cost needs consent. Every other search of the history then asks for it. */
export async function listDeletedKeys(
  prefix: ByteString,
  isAgreed: boolean,
  ports: UndeletePorts,
): Promise<readonly ByteString[]> {
  const { revision: newest } = await findProbeKey(ports.client, ports.signal);
  const scope = { kind: 'ranges', prefixes: [prefix], keys: [] } as const;
  const searched = await searchHistory({ scope, past: undefined, isAgreed }, newest, ports);
  return 'cost' in searched ? [] : searched.deleted;
}

async function findExisting(
  keys: readonly ByteString[],
  revision: number,
  { reads, signal }: UndeletePorts,
): Promise<ReadonlySet<ByteString>> {
  const requests = keys.map((key) => ({ key: toBytes(key), revision, countOnly: true }));
  const responses = await readRanges(requests, reads, signal);
  return new Set(keys.filter((_, index) => (responses[index]?.count ?? 0) > 0));
}

/** Returns undefined if the values exceed the memory limit. */
async function collectKeys(
  pages: AsyncIterable<readonly StoredKey[]>,
): Promise<readonly StoredKey[] | undefined> {
  const all: StoredKey[] = [];
  let bytes = 0;
  for await (const page of pages) {
    all.push(...page);
    bytes += page.reduce((sum, { value }) => sum + value.length, 0);
    if (bytes > valuesBytesMax) {
      return undefined;
    }
  }
  return all;
}

/** The maximum number of changes of an object between the request to delete it and its deletion. */
const stepsMax = 50;

/**
 * Reads each key at its revision. An object that Kubernetes was deleting then is read from before that began, because
 * it has since lost finalizers, or was stopped.
 * @param oldest the oldest revision that can be read
 */
async function* readLastValues(
  wanted: readonly KeyAt[],
  oldest: number,
  { reads, signal }: UndeletePorts,
): AsyncGenerator<readonly StoredKey[], void> {
  const canStepBack = (each: StoredKey): boolean =>
    each.modRevision > Math.max(oldest, each.createRevision) && isMarkedObject(each);
  for await (const page of readStoredKeys(wanted, reads, signal)) {
    const values = new Map(page.map((each) => [each.key, each]));
    let marked = page.filter(canStepBack);
    for (let step = 0; step < stepsMax && marked.length > 0; step += 1) {
      const before = marked.map(({ key, modRevision }) => ({ key, revision: modRevision - 1 }));
      marked = [];
      for await (const earlier of readStoredKeys(before, reads, signal)) {
        for (const each of earlier) {
          values.set(each.key, each);
        }
        marked.push(...earlier.filter(canStepBack));
      }
    }
    yield [...values.values()];
  }
}
