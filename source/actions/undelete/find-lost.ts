import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { byteSize, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { findProbeKey } from '../../etcd/client/probe-key.js';
import { isCompacted } from '../../etcd/client/read-failure.js';
import { describeEnd } from '../../keyspace/history/describe-end.js';
import { KeyHistory } from '../../keyspace/history/key-history.js';
import { unaskedKeysMax } from '../../keyspace/tree/budget.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { compareMoments, findDeletions, type KeyRanges, surveyHistory } from './deletions.js';
import { findLastRevisions } from './last-revisions.js';
import {
  createEmptyKeys,
  KeysAtRevision,
  type PastKeys,
  readRanges,
  readStoredKeys,
  type StoredKey,
} from './past-keys.js';
import { findTerminating } from './terminating.js';

/** The keys to look for. */
export type LostScope =
  | { readonly kind: 'key'; readonly key: ByteString }
  | ({
      readonly kind: 'ranges';
      /** The namespace of Kubernetes whose keys these are. */
      readonly namespace?: { readonly root: ByteString; readonly name: string };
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
  /** True when the cost of a large comparison is accepted. */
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
      /** The revision of all values. Undefined when each is of its own. */
      readonly revision: number | undefined;
      /** The oldest revision that was searched. */
      readonly since: number;
    }
  /** So many keys have to be compared that somebody should agree first. */
  | { readonly kind: 'costly'; readonly keys: number }
  /** `reason` is a safe sentence. */
  | { readonly kind: 'refused'; readonly reason: string };

export interface LostPorts {
  readonly client: Pick<EtcdClient, 'kv'>;
  readonly reads: ListingPorts;
  readonly signal: AbortSignal;
}

/** The names of all moments that are compared. */
const historyNamesMax = 200_000;
/** More is not held in memory. */
const valuesBytesMax = 256_000_000;
/** Values of more keys that exist again are not compared. */
const comparedAgainMax = 500;

const refuse = (reason: string): FoundKeys => ({ kind: 'refused', reason });

const snapshotAdvice = 'a snapshot may still have it: etcdscope undelete --file SNAPSHOT';

/** Rejects with an EtcdError, except when the history is compacted, which is a refusal. */
export async function findLostKeys(request: LostRequest, ports: LostPorts): Promise<FoundKeys> {
  try {
    const { scope, past } = request;
    return scope.kind === 'key' && past === undefined
      ? await findLastLife(scope.key, ports)
      : await compareRanges(request, ports);
  } catch (error) {
    if (!isCompacted(error)) {
      throw error;
    }
    const { revision: newest } = await findProbeKey(ports.client, ports.signal);
    const oldest = await findOldestReadableRevision(ports.client, newest, ports.signal);
    const what =
      request.past === undefined ? 'the history' : `revision ${formatNumber(request.past.revision)}`;
    return refuse(
      `${what} is compacted: the oldest revision that can still be read is ${formatNumber(oldest)}; for what was deleted before, ${snapshotAdvice}`,
    );
  }
}

/** A search for one deletion takes at most about a hundred requests. */
const historyRequestsMax = 200;

async function findLastLife(key: ByteString, { reads, signal }: LostPorts): Promise<FoundKeys> {
  const history = new KeyHistory({ key, requestsMax: historyRequestsMax }, reads);
  const newest = await history.next(signal);
  const name = keyText(toBytes(key));
  if (newest?.kind === 'written') {
    return refuse(
      `${name} exists; for an earlier value: etcdscope history, then etcdscope put --from-revision`,
    );
  }
  const last = newest && (await history.next(signal));
  if (last?.kind !== 'written') {
    const end = history.end === undefined ? '' : ` (${describeEnd(history.end)})`;
    const below = key.endsWith('/') ? '; for the keys below it, add --prefix' : '';
    const mayHide = history.end?.kind === 'created' && history.end.unseen > 0;
    const verdict = mayHide ? 'was found' : 'is left';
    const moment = mayHide ? '; if you know a revision at which it existed, add --rev N' : '';
    return refuse(`no earlier value of ${name} ${verdict}${end}${below}${moment}; ${snapshotAdvice}`);
  }
  const { value, lease, createRevision, modRevision } = last.kv;
  const lost = [{ key, value, lease, createRevision, modRevision }];
  return { kind: 'found', lost, leaving: [], again: [], revision: undefined, since: modRevision };
}

async function compareRanges(request: LostRequest, ports: LostPorts): Promise<FoundKeys> {
  const { client, reads, signal } = ports;
  const { revision: newest } = await findProbeKey(client, signal);
  const present = new KeysAtRevision(newest, reads);
  const isLeaving = await isTerminating(request.scope, ports);
  const searched =
    request.past === undefined
      ? await searchHistory(request, newest, ports)
      : await searchMoment(request, request.past, isLeaving ? createEmptyKeys(newest) : present, ports);
  if ('names' in searched) {
    return { kind: 'costly', keys: searched.names };
  }
  const { deleted, readPast, since } = searched;
  if (request.scope.kind === 'key' && deleted.length === 0) {
    const name = keyText(toBytes(request.scope.key));
    const existed = ((await collectKeys(readPast([request.scope.key]))) ?? []).length > 0;
    return refuse(existed ? `${name} exists` : `${name} did not exist at rev ${formatNumber(since)}`);
  }
  const existing = await findExisting(deleted, newest, ports);
  const stays = (key: ByteString): boolean => !isLeaving && existing.has(key);
  const wanted = await collectKeys(readPast(deleted.filter((key) => !stays(key))));
  if (wanted === undefined) {
    return refuse(
      `what was deleted has more than ${byteSize(valuesBytesMax)}: choose a longer prefix, or restore a snapshot`,
    );
  }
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
    revision: request.past?.revision,
    since,
  };
}

async function isTerminating(scope: LostScope, ports: LostPorts): Promise<boolean> {
  const namespace = scope.kind === 'ranges' ? scope.namespace : undefined;
  return (
    namespace !== undefined && (await findTerminating(namespace.root, [namespace.name], ports)).length > 0
  );
}

/** Deleted keys and their values, or how many names have to be listed to find them. */
type Searched =
  | {
      readonly deleted: readonly ByteString[];
      readonly since: number;
      readPast(keys: readonly ByteString[]): AsyncIterable<readonly StoredKey[]>;
    }
  | { readonly names: number };

const toRanges = ({ scope }: LostRequest): KeyRanges =>
  scope.kind === 'key' ? { prefixes: [], keys: [scope.key] } : scope;

/** Finds what existed at one moment, and was deleted since or by the next revision. */
async function searchMoment(
  request: LostRequest,
  past: PastKeys,
  present: PastKeys,
  { reads, signal }: LostPorts,
): Promise<Searched> {
  const ranges = toRanges(request);
  const names = await past.countKeys(ranges.prefixes, signal);
  if (names > unaskedKeysMax && !request.isAgreed) {
    return { names };
  }
  const later = request.isNextOnly === true ? new KeysAtRevision(past.revision + 1, reads) : present;
  const { gone, again } = await compareMoments(past, later, ranges, signal);
  return {
    deleted: [...gone, ...again].map(({ key }) => key).toSorted(compareKeys),
    since: past.revision,
    readPast: (keys) => past.readKeys(keys, signal),
  };
}

/** Finds deletions in all of the history that is kept. Values are those before each deletion. */
async function searchHistory(
  request: LostRequest,
  newest: number,
  { client, reads, signal }: LostPorts,
): Promise<Searched> {
  const oldest = await findOldestReadableRevision(client, newest, signal);
  const ranges = toRanges(request);
  const { moments, names } = await surveyHistory(ranges, { oldest, newest }, reads, signal);
  if (names > historyNamesMax && !request.isAgreed) {
    return { names };
  }
  const deletions = await findDeletions(moments, ranges, signal);
  const last = new Map(
    (await findLastRevisions(deletions, reads, signal)).map(({ key, revision }) => [key, revision]),
  );
  const readPast = (keys: readonly ByteString[]) =>
    readStoredKeys(
      keys.map((key) => ({ key, revision: last.get(key) ?? oldest })),
      reads,
      signal,
    );
  return { deleted: [...last.keys()].toSorted(compareKeys), since: oldest, readPast };
}

/** Keys are in byte order, which is that of their characters. */
const compareKeys = (one: ByteString, other: ByteString): number => (one < other ? -1 : Number(one > other));

async function findExisting(
  keys: readonly ByteString[],
  revision: number,
  { reads, signal }: LostPorts,
): Promise<ReadonlySet<ByteString>> {
  const requests = keys.map((key) => ({ key: toBytes(key), revision, countOnly: true }));
  const responses = await readRanges(requests, reads, signal);
  return new Set(keys.filter((_, index) => (responses[index]?.count ?? 0) > 0));
}

/** Returns undefined when there is more than fits. */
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
