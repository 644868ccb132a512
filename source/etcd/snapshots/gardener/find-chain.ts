import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { ArchiveError } from '../errors.js';
import type { Task } from '../restore-snapshot.js';
import type { Chain } from './chain.js';
import { mapAhead } from './map-ahead.js';
import { compareParts, isDeltaPath, splitPath } from './part-name.js';
import { type BackupPart, listParts, type PartStore } from './stores.js';

export interface FoundChain extends Chain<BackupPart> {
  /** The parts that were left out for their tag. */
  readonly excluded: readonly BackupPart[];
  /** True if more parts may have that tag. */
  readonly hasUnreadTags: boolean;
  /** The last part before the full snapshot. */
  readonly earlier: BackupPart | undefined;
  /** A part with a lower revision that was saved after the chain: the cluster was reset, or two share the prefix. */
  readonly rival: BackupPart | undefined;
}

const tagRequests = 16;
/** The clocks of the hosts that take turns at saving may differ by this much. */
const clockSkewMs = 60_000;

/**
 * Finds the chain that Gardener would restore from a directory, or the chain that ends with a given delta.
 * Only that chain's tags are read.
 * @returns undefined for a directory without Gardener's files
 * @throws ArchiveError, S3Error
 */
export async function findChain(
  store: PartStore,
  path: string,
  onProgress: Task['onProgress'],
): Promise<FoundChain | undefined> {
  const [directory, name] = isDeltaPath(path) ? splitPath(path) : [path];
  const search = (place: string) => findInDirectory(store, place || './', name, onProgress);
  const found = await search(directory);
  // After an update of Gardener, the first deltas in v2 continue a full snapshot in v1.
  const isInV2 = /(?:^|\/)v2\/?$/u.test(directory);
  const chain =
    found === 'no-full-snapshot' && isInV2 ? await search(directory.replace(/v2\/?$/u, '')) : found;
  if (chain === 'no-full-snapshot') {
    throw new ArchiveError(
      `${safeText(path)} cannot be read: Gardener's deltas need the full snapshot before them, and there is none, or it is excluded; put it next to them.`,
    );
  }
  if (chain === undefined && name !== undefined) {
    throw new ArchiveError(`${safeText(path)} cannot be read: there is no such file.`);
  }
  return chain;
}

async function findInDirectory(
  store: PartStore,
  directory: string,
  lastName: string | undefined,
  onProgress: Task['onProgress'],
): Promise<FoundChain | 'no-full-snapshot' | undefined> {
  const all = (await listParts(store, directory)).toSorted(compareParts).toReversed();
  const start = all.findIndex(({ name }) => name === (lastName ?? name));
  if (start === -1) {
    return undefined;
  }
  const deltas: BackupPart[] = [];
  const excluded: BackupPart[] = [];
  let hasUnreadTags = false;
  const check = async (part: BackupPart) => ({
    part,
    isExcluded: part.name !== lastName && (await part.isExcluded()),
  });
  for await (const { part, isExcluded } of mapAhead(all.slice(start), tagRequests, check)) {
    onProgress(`listing, ${formatCount(deltas.length, 'delta')} so far`);
    hasUnreadTags ||= isExcluded === undefined;
    if (isExcluded || !part.isFull) {
      (isExcluded ? excluded : deltas).push(part);
      continue;
    }
    const before = all.slice(all.indexOf(part) + 1);
    const rival = lastName === undefined ? await findRival(before, deltas[0] ?? part) : undefined;
    return { full: part, deltas: deltas.toReversed(), excluded, hasUnreadTags, earlier: before[0], rival };
  }
  return 'no-full-snapshot';
}

async function findRival(before: readonly BackupPart[], last: BackupPart): Promise<BackupPart | undefined> {
  const [newest] = before
    .filter((part) => part.lastRevision < last.lastRevision && part.savedAtMs > last.savedAtMs + clockSkewMs)
    .toSorted((a, b) => b.savedAtMs - a.savedAtMs);
  return newest === undefined || (await newest.isExcluded()) ? undefined : newest;
}
