/** Reads the identity of a running cluster for `compareClusters`. All reads are serializable, so none needs a quorum. */

import { WatchCreateRequest_FilterType } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import type { ClusterIdentity } from '../identity/compare-clusters.js';
import {
  bootstrap,
  type HistorySample,
  type KeyListing,
  type SampledPut,
  samplePut,
} from '../identity/history-sample.js';
import type { CallOptions, EtcdClient } from './api.js';
import { EtcdError } from './errors.js';
import { isDenied, isRevisionGone, isTooLarge } from './read-failure.js';
import { startAt } from './watch-start.js';

/** It must deliver values as they are stored, so it must not decrypt them. */
type Client = Pick<EtcdClient, 'kv' | 'cluster' | 'watch'>;

export interface IdentityOptions extends Pick<CallOptions, 'signal' | 'endpoint' | 'anyCluster'> {
  /** The identity that this one will be compared with. Its keys are looked up, so that the samples overlap. */
  readonly against?: ClusterIdentity | undefined;
}

const pageKeys = 32;
/** For each of: the other side's oldest puts, its newest puts, and its listings. */
const lookupsMax = 12;
const replay = { revisions: 8, timeoutMs: 2_000 };
const allKeys = { first: '', last: undefined };

/**
 * Takes at most about 80 small requests. Parts that this user may not read are left out.
 * @throws EtcdError if the cluster does not respond
 */
export async function readLiveIdentity(
  client: Client,
  { against, ...options }: IdentityOptions,
): Promise<ClusterIdentity> {
  const call = { ...options, unexplained: true };
  const present = await readPage(client, { ...allKeys, revision: 0 }, call);
  // A learner lists no members.
  const list = await client.cluster
    .memberList({}, call)
    .catch((error: unknown) => (error instanceof EtcdError ? undefined : Promise.reject(error)));
  const pages = present === undefined ? [] : [present];
  // Two installations of one application can agree in their first write, and differ only in keys that sort late.
  const beginnings = [2, bootstrap.revisionsMax].map((revision) => ({ ...allKeys, revision }));
  for (const wanted of [...beginnings, ...chooseLookups(against?.history)]) {
    const page =
      (await readPage(client, wanted, call)) ??
      (wanted.first === '' ? undefined : await readPage(client, { ...wanted, revision: 0 }, call));
    pages.push(...(page === undefined ? [] : [page]));
  }
  // A watch cannot be sent to one endpoint.
  const needsNewest = present !== undefined && against === undefined && options.endpoint === undefined;
  const newest = needsNewest ? await readNewestPuts(client, present.listing.revision, call) : [];
  const header = pages.at(-1)?.header;
  return {
    clusterId: (header ?? list?.header)?.clusterId,
    members: list?.members.map(({ id, name, peerURLs }) => ({ id, name, peerUrls: peerURLs })),
    revision: header?.revision,
    history: header && {
      puts: [...pages.flatMap(({ puts }) => puts), ...newest],
      listings: pages.map(({ listing }) => listing),
      spans: [],
    },
  };
}

/** Reads two identities whose samples overlap. Only the side with the higher revision can look up the other's present. */
export async function readLiveIdentities(
  one: Client,
  other: Client,
  options: Pick<CallOptions, 'signal'>,
): Promise<readonly [ClusterIdentity, ClusterIdentity]> {
  const first = await readLiveIdentity(one, options);
  const second = await readLiveIdentity(other, { ...options, against: first });
  if ((first.revision ?? 0) <= (second.revision ?? Infinity)) {
    return [first, second];
  }
  const lower = await readLiveIdentity(other, options);
  return [await readLiveIdentity(one, { ...options, against: lower }), lower];
}

function chooseLookups(history: HistorySample | undefined): readonly KeyListing[] {
  const puts = history?.puts.toSorted((one, other) => one.modRevision - other.modRevision) ?? [];
  // The keys that stayed unchanged for the longest time are the most likely to be unchanged still.
  const age = ({ validUntil, modRevision }: SampledPut): number => validUntil - modRevision;
  const stable = puts.toSorted((one, other) => age(other) - age(one)).slice(0, lookupsMax);
  return [
    ...[...new Set([...stable, ...puts.slice(-lookupsMax)])].map(({ key, modRevision }) => ({
      first: key,
      last: key,
      revision: modRevision,
    })),
    ...(history?.listings.toSorted((one, other) => one.revision - other.revision).slice(-lookupsMax) ?? []),
  ];
}

const toRange = (first: ByteString, last: ByteString | undefined) =>
  first === last
    ? { key: toBytes(first) }
    : { key: toBytes(first || '\0'), rangeEnd: toBytes(`${last ?? ''}\0`) };

/** Reads the first keys of a listing; revision 0 is the present. Returns undefined if etcd refuses just this request. */
async function readPage({ kv }: Client, { first, last, revision }: KeyListing, call: CallOptions) {
  try {
    const request = { ...toRange(first, last), revision, limit: pageKeys, serializable: true };
    const { header, kvs, more } = await kv.range(request, call);
    const readAt = revision || (header?.revision ?? 0);
    const puts = kvs.map((each) => samplePut(each, readAt));
    return { header, puts, listing: { revision: readAt, first, last: more ? puts.at(-1)?.key : last } };
  } catch (error) {
    if (isRevisionGone(error) || isDenied(error) || isTooLarge(error)) {
      return undefined;
    }
    throw error;
  }
}

/** Replays the last revisions, because a range that is sorted by revision makes etcd load every value. */
async function readNewestPuts(
  client: Client,
  revision: number,
  { signal }: CallOptions,
): Promise<readonly SampledPut[]> {
  if (revision <= 2) {
    return [];
  }
  const puts: SampledPut[] = [];
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, replay.timeoutMs);
  const watch = client.watch(
    {
      ...toRange('', undefined),
      startRevision: startAt(Math.max(2, revision - replay.revisions)),
      filters: [WatchCreateRequest_FilterType.NODELETE],
      isReplay: true,
      signal,
    },
    (message) => {
      for (const { kv } of message.kind === 'events' ? message.events : []) {
        puts.push(
          ...(kv === undefined || kv.version === 0 || kv.modRevision > revision
            ? []
            : [samplePut(kv, kv.modRevision)]),
        );
      }
      const isAtEnd =
        (message.kind === 'events' || message.kind === 'progress') && message.revision >= revision;
      if (isAtEnd || message.kind === 'refused' || message.kind === 'interrupted') {
        resolve();
      }
    },
  );
  await promise;
  clearTimeout(timer);
  watch.cancel();
  return puts.slice(-pageKeys);
}
