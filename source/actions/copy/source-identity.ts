/** Distinguishes the source of a copy from its twins, which have the same cluster id. */

import type { RangeRequest } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { compareWrite } from '../../etcd/client/continuity/check.js';
import { readLiveIdentities, readLiveIdentity } from '../../etcd/client/live-identity.js';
import { type ClusterIdentity, compareClusters } from '../../etcd/identity/compare-clusters.js';
import { type SampledPut, samplePut } from '../../etcd/identity/history-sample.js';
import type { CopyMark } from './copy-mark.js';
import { type CopySide, rangeOf, readRevision } from './copy-side.js';
import { canFollow, readPosition } from './source-position.js';

/** True if two connections that report one cluster id lead to one cluster. */
export async function isOneCluster(
  source: CopySide,
  target: CopySide,
  signal: AbortSignal,
): Promise<boolean> {
  // Linearizable reads of one cluster never go back.
  const before = await readRevision(source);
  const between = await readRevision(target);
  return (
    before <= between &&
    between <= (await readRevision(source)) &&
    !haveConflict(...(await readLiveIdentities(source.client, target.client, { signal })))
  );
}

function haveConflict(one: ClusterIdentity, other: ClusterIdentity): boolean {
  const { relation, conflictRevision } = compareClusters(one, other, []);
  return relation === 'unrelated' || conflictRevision !== undefined;
}

/** Each transaction of the copy writes the sample, so it must stay small. */
const sampleMax = { keys: 3, keyBytes: 256 };

/** Samples the first keys below the prefix for the mark. The target gets these keys anyway. */
export async function sampleSource(source: CopySide, signal: AbortSignal): Promise<readonly SampledPut[]> {
  const { header, kvs } = await source.client.kv.range(
    { ...rangeOf(source), limit: sampleMax.keys },
    { signal },
  );
  const tooLong = kvs.findIndex(({ key }) => key.length > sampleMax.keyBytes);
  return kvs
    .slice(0, tooLong < 0 ? undefined : tooLong)
    .map((kv) => samplePut(kv, header?.revision ?? kv.modRevision));
}

/** Returns the newer of two puts, unless its key is too long for the mark. */
export function keepNewest(known: SampledPut | undefined, kv: KeyValue | undefined): SampledPut | undefined {
  const isNewer = kv !== undefined && kv.modRevision > (known?.modRevision ?? 0);
  return isNewer && kv.key.length <= sampleMax.keyBytes ? samplePut(kv, kv.modRevision) : known;
}

/** True if the source is proven not to continue the history of the mark, however high its revision is now. */
export async function hasLeftMark({ position, newest }: CopyMark, source: CopySide): Promise<boolean> {
  const earlier = position && { ...position, index: { before: position.index, after: position.index } };
  const now = await readPosition(source);
  if (earlier !== undefined && !canFollow(earlier, now)) {
    return true;
  }
  if (newest === undefined) {
    return false;
  }
  const range = (request: Partial<RangeRequest>) =>
    source.client.kv.range({ ...request, serializable: false });
  return (
    now.revision < newest.modRevision || (await compareWrite(range, newest, now.revision)) === 'different'
  );
}

/** True if the source's history contradicts the sample in the mark. */
export async function isMarkOfTwin(
  { prefix, sample: puts = [] }: CopyMark,
  source: CopySide,
  signal: AbortSignal,
): Promise<boolean> {
  const last = puts.at(-1);
  if (last === undefined) {
    return false;
  }
  const listings = [{ revision: last.validUntil, first: prefix, last: last.key }];
  const against = { history: { puts, listings, spans: [] } };
  return haveConflict(against, await readLiveIdentity(source.client, { against, signal }));
}
