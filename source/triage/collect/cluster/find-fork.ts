/**
 * Finds the revision at which two clusters forked, and the keys that each has changed since. After a compaction, the
 * revision that is found can be earlier than the fork, so some older writes then count as new. A key that was created
 * and deleted after the fork is not counted.
 */

import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { isRevisionGone } from '../../../etcd/client/read-failure.js';
import { KeyScan } from '../../../etcd/ranges/key-scan.js';
import type { FoundKey } from '../../../keyspace/tree/discovery.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import type { Fork, KeySummary, SideWrites } from '../../evidence/split-brain/evidence.js';

/** The listing of one side ends at `keysMax` keys, or after `listingMaxMs` once it has `keysMin` keys. */
const keysMin = 1_000;
const keysMax = 50_000;
const listingMaxMs = 3_000;
const examplesMax = 3;
const exampleBytesMax = 100;

type Keys = ReadonlyMap<ByteString, FoundKey>;

/**
 * Lists the keys of both sides, and reads a few dozen values to compare them.
 * @param rescuedRevision the revision at which a rescue separated the sides, if one did
 * @throws EtcdError
 */
export async function findFork(
  sides: readonly [own: ListingPorts, rival: ListingPorts],
  rescuedRevision: number | undefined,
  signal: AbortSignal,
): Promise<Fork> {
  const listings = await Promise.all(sides.map((side) => listKeys(side, signal)));
  const [end] = listings.flatMap((each) => each.end ?? []).sort();
  const [own = new Map(), rival = new Map()] = listings.map(
    ({ keys }): Keys =>
      new Map(keys.filter(({ key }) => end === undefined || key < end).map((each) => [each.key, each])),
  );
  const { common, differing } = await boundFork(own, rival, (key, revision) =>
    compareKey(sides, key, revision, signal),
  );
  const isAtRescue =
    rescuedRevision !== undefined && common <= rescuedRevision && rescuedRevision < differing;
  const revision = isAtRescue ? rescuedRevision : common;
  return {
    revision: revision === 0 ? undefined : revision,
    own: findWrites(own, rival, revision),
    rival: findWrites(rival, own, revision),
    isComplete: end === undefined,
  };
}

/** `end` is the first key that was not listed, if a limit was reached. */
async function listKeys(ports: ListingPorts, signal: AbortSignal) {
  const scan = new KeyScan({ prefix: '', withValues: false }, ports);
  const untilMs = ports.nowMs() + listingMaxMs;
  const pages: (readonly FoundKey[])[] = [];
  while (!scan.done && scan.scanned < keysMax && (scan.scanned < keysMin || ports.nowMs() < untilMs)) {
    pages.push(await scan.next(signal));
  }
  return { keys: pages.flat(), end: scan.done ? undefined : scan.position };
}

type Outcome = 'equal' | 'different' | 'compacted';

/** @param revision 0 for the present */
async function compareKey(
  sides: readonly ListingPorts[],
  key: ByteString,
  revision: number,
  signal: AbortSignal,
): Promise<Outcome> {
  const request = { key: toBytes(key), revision, serializable: true };
  try {
    const [one, other] = await Promise.all(
      sides.map(async ({ range }) => (await range(request, { signal })).kvs[0]),
    );
    const isEqual =
      one !== undefined &&
      one.modRevision === other?.modRevision &&
      Buffer.compare(one.value, other.value) === 0;
    return isEqual ? 'equal' : 'different';
  } catch (error) {
    if (!isRevisionGone(error)) {
      throw error;
    }
    return error instanceof EtcdError && error.kind === 'compacted' ? 'compacted' : 'different';
  }
}

/**
 * Finds the fork by binary search. `common` is the revision of the newest write that both sides have, or 0. `differing`
 * is the revision of the oldest write that one side is known to lack, or Infinity.
 */
async function boundFork(
  own: Keys,
  rival: Keys,
  compare: (key: ByteString, revision: number) => Promise<Outcome>,
): Promise<{ readonly common: number; readonly differing: number }> {
  const isOnBoth = ({ key }: FoundKey): boolean => own.get(key)?.modRevision === rival.get(key)?.modRevision;
  const writes = [...own.values(), ...rival.values()].sort((a, b) => a.modRevision - b.modRevision);
  let [common, differing] = [0, Infinity];
  const bisect = async (candidates: readonly FoundKey[], isPast: boolean): Promise<void> => {
    let rest = candidates.filter(({ modRevision }) => common < modRevision && modRevision < differing);
    for (let middle = rest[rest.length >> 1]; middle !== undefined; middle = rest[rest.length >> 1]) {
      const { key, modRevision } = middle;
      const outcome = await compare(key, isPast ? modRevision : 0);
      common = outcome === 'equal' ? modRevision : common;
      differing = outcome === 'different' ? modRevision : differing;
      rest = outcome === 'different' ? rest.slice(0, rest.length >> 1) : rest.slice((rest.length >> 1) + 1);
    }
  };
  // A version that one side lacks may be older than the fork, if that side has replaced it since.
  await bisect(
    writes.filter((each) => !isOnBoth(each)),
    true,
  );
  // Both sides may have written a key at the same revision, so only the values decide.
  await bisect(writes.filter(isOnBoth), false);
  return { common: Math.min(common, differing - 1), differing };
}

const findWrites = (side: Keys, other: Keys, fork: number): SideWrites => ({
  written: summarize([...side.values()].filter(({ modRevision }) => modRevision > fork)),
  deleted: summarize(
    [...other.values()].filter(
      ({ key, createRevision = Infinity }) => createRevision <= fork && !side.has(key),
    ),
  ),
});

/** New keys come first, because heartbeats such as Kubernetes' Leases are always among the newest updates. */
function summarize(keys: readonly FoundKey[]): KeySummary {
  const sorted = keys.toSorted((a, b) => (b.createRevision ?? 0) - (a.createRevision ?? 0));
  const directories = Map.groupBy(sorted, ({ key }) => key.split('/').slice(0, -1).slice(0, 3).join('/'));
  const examples = new Set([...[...directories.values()].flatMap(([first]) => first ?? []), ...sorted]);
  return {
    count: keys.length,
    examples: [...examples]
      .slice(0, examplesMax)
      .map(
        ({ key }) =>
          keyText(toBytes(key.slice(0, exampleBytesMax))) + (key.length > exampleBytesMax ? '…' : ''),
      ),
  };
}
