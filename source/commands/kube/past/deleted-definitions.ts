/** Finds CustomResourceDefinitions that were deleted, for a kind that the cluster does not have now. */

import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, toBytes } from '../../../base/bytes/byte-string.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import { readNewestRevision } from '../../../keyspace/history/find-moment.js';
import { NoLogError } from '../../../keyspace/history/log/past.js';
import { decodeObject } from '../../../keyspace/history/object-changes.js';
import { planReplay } from '../../../keyspace/history/replay/plan-replay.js';
import { readLoggedPages } from '../../../keyspace/history/replay-keys.js';
import {
  type KeyRanges,
  replayRevisions,
  toPrefixRanges,
} from '../../../keyspace/history/replay-revisions.js';
import { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { EtcdObjects } from '../../../kubernetes/objects/etcd-objects.js';
import { readCatalog } from '../../../kubernetes/objects/read-catalog.js';
import type { CommandPast } from '../../shared/past.js';

interface KindSearch {
  readonly type: string;
  readonly root: ByteString;
  /** Replays all of etcd's history, whatever that costs. */
  readonly isExhaustive: boolean;
}

type DeletedKind =
  | { readonly kind: 'found'; readonly catalog: KindCatalog }
  | { readonly kind: 'absent' }
  /** Only the changes after the revision `after` were replayed. */
  | { readonly kind: 'stopped'; readonly after: number };

/** The last revision at which each definition is known to have existed. */
class LastSeen extends Map<ByteString, number> {
  add({ key, modRevision, version }: KeyValue): void {
    const isDeletion = version === 0;
    this.set(fromBytes(key), isDeletion ? modRevision - 1 : modRevision);
  }
}

/** Tries etcd's newest changes, then the definitions at its last compaction, and then the WAL. @throws EtcdError */
export async function findDeletedKind(
  { type, root, isExhaustive }: KindSearch,
  past: CommandPast,
  signal: AbortSignal,
): Promise<DeletedKind> {
  const ranges = toPrefixRanges(`${root}apiextensions.k8s.io/customresourcedefinitions/`);
  const client = past.probes.past.storedClient;
  const ports = { client, signal };
  const newest = await readNewestRevision(ports);
  const oldest = await findOldestReadableRevision(client, newest, signal);
  const purpose = isExhaustive || client.isPrivate === true ? 'requested' : 'deleted-kind';
  // The size of the current values is not known, so the whole database counts as history.
  const known = { liveBytes: 0, ownKeys: ranges.prefixes };
  const plan = await planReplay(purpose, { after: oldest, newest }, ports, known);
  const { collector, after } = await replayRevisions(plan, { ranges }, ports, () => ({
    seen: new LastSeen(),
    addHole: () => undefined,
    addEvents(events) {
      for (const kv of events.flatMap((event) => event.kv ?? [])) {
        this.seen.add(kv);
      }
    },
  }));
  const sources = [
    () => readDefinitions(collector.seen, past, signal),
    () => readCatalog(new EtcdObjects(past.decrypt(past.probes), root, oldest), signal),
    async () => readDefinitions(await searchLog(ranges, after, past, signal), past, signal),
  ];
  for (const read of sources) {
    const catalog = await read().catch(ignoreCompacted);
    if (catalog?.find(type) !== undefined) {
      return { kind: 'found', catalog };
    }
  }
  return after > oldest ? { kind: 'stopped', after } : { kind: 'absent' };
}

const ignoreCompacted = (error: unknown) => (isCompacted(error) ? undefined : Promise.reject(error));

/** Finds nothing if this host has no WAL that it can read. */
async function searchLog(
  ranges: KeyRanges,
  last: number,
  { probes: { past } }: CommandPast,
  signal: AbortSignal,
): Promise<LastSeen> {
  const seen = new LastSeen();
  if (last <= 1) {
    return seen;
  }
  try {
    const { oldestRevision, newestRevision } = await past.readReach(1, signal);
    const span = { after: oldestRevision, newest: Math.min(last, newestRevision) };
    for await (const { revisions } of readLoggedPages(past, ranges, span, signal)) {
      for (const { kv } of revisions.flatMap(({ changes }) => changes)) {
        seen.add(kv);
      }
    }
  } catch (error) {
    if (signal.aborted || !(error instanceof NoLogError || error instanceof EtcdError)) {
      throw error;
    }
  }
  return seen;
}

async function readDefinitions(seen: LastSeen, past: CommandPast, signal: AbortSignal): Promise<KindCatalog> {
  const { kv } = past.decrypt(past.probes);
  const trees = [];
  for (const [key, revision] of seen) {
    const request = { key: toBytes(key), revision, serializable: true };
    const response = await kv.range(request, { signal }).catch(ignoreCompacted);
    const value = response?.kvs[0]?.value;
    const definition = value && decodeObject(value);
    if (definition !== undefined) {
      trees.push(definition.tree);
    }
  }
  return new KindCatalog(trees);
}
