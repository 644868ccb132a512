// Orders for the children of a directory other than by name, kept up to date while keys change.

import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Child, Children } from './children.js';
import { ChunkList, type ItemKind } from './chunks.js';
import { PackedNames } from './packed-names.js';

/** The orders that the user can choose for the keys of a directory. */
export const sortOrders = ['name', 'revision', 'version', 'lease'] as const;

export type SortOrder = (typeof sortOrders)[number];

/** The sizes of the values below a directory, as they were read once. */
export interface KeySizes {
  readonly prefix: ByteString;
  readonly revision: number;
  /** By the name of a child, at any depth. A directory has the sum of its values. */
  readonly bytes: ReadonlyMap<ByteString, number>;
}

/** A listing has no sizes, so the order by size brings its own data. */
export type TreeOrder = SortOrder | KeySizes;

export const isBySize = (order: TreeOrder): order is KeySizes => typeof order === 'object';

type RankedOrder = Exclude<TreeOrder, 'name'>;

/** The children of a directory in the chosen order. */
export interface OrderedChildren {
  at(position: number): Child | undefined;
  /** Position of the child with this name; undefined if there is none. */
  positionOf(name: ByteString): number | undefined;
}

class ByName implements OrderedChildren {
  readonly #children: Children;

  constructor(children: Children) {
    this.#children = children;
  }

  at(position: number): Child | undefined {
    return this.#children.at(position);
  }

  positionOf(name: ByteString): number | undefined {
    const index = this.#children.indexOf(name);
    return this.#children.at(index)?.name === name ? index : undefined;
  }
}

/**
 * Order by another field than the name. It keeps a sorted list of ranks, each followed by its child's name,
 * which takes about 20 bytes a child.
 */
class ByRank implements OrderedChildren {
  readonly children: Children;
  readonly by: RankedOrder;
  readonly ranked: ChunkList<ByteString>;

  constructor(children: Children, by: RankedOrder, ranked: ChunkList<ByteString>) {
    this.children = children;
    this.by = by;
    this.ranked = ranked;
  }

  at(position: number): Child | undefined {
    const ranked = this.ranked.at(position);
    return ranked === undefined ? undefined : this.children.find(ranked.slice(rankLength));
  }

  positionOf(name: ByteString): number | undefined {
    const child = this.children.find(name);
    return child === undefined ? undefined : this.ranked.indexOf(rankedName(child, this.by));
  }
}

/** Bytes of a rank, before the name. */
const rankLength = 9;

/** Sorts a child: by `high`, then by `low` (32 bits), then by name. Smaller comes first. */
interface Rank {
  readonly high: number;
  readonly low: number;
}

const lowBits = 2 ** 32;
/** Directories come first, by name, because the keys in them have many revisions. */
const directoryRank: Rank = { high: 0, low: 0 };
/**
 * Added to `high` of every key, so that keys come after directories. The upper bits of a number or a lease
 * are below it, so `noLeaseRank` comes last.
 */
const aboveDirectories = lowBits;
const noLeaseRank: Rank = { high: 2 * aboveDirectories, low: 0 };

function descendingRank(number: number): Rank {
  const rest = Number.MAX_SAFE_INTEGER - number;
  return { high: aboveDirectories + Math.floor(rest / lowBits), low: rest % lowBits };
}

function leaseRank(lease: bigint): Rank {
  if (lease === 0n) {
    return noLeaseRank;
  }
  const bits = BigInt.asUintN(64, lease);
  return { high: aboveDirectories + Number(bits >> 32n), low: Number(bits & 0xffff_ffffn) };
}

/**
 * The latest revision comes first, or the most changes. Keys of one lease are together; keys without a lease
 * come last.
 */
function rankOf({ name, leaf, directory }: Child, by: RankedOrder): Rank {
  if (isBySize(by)) {
    return descendingRank(by.bytes.get(name) ?? 0);
  }
  if (leaf === undefined || directory !== undefined) {
    return directoryRank;
  }
  switch (by) {
    case 'revision':
      return descendingRank(leaf.modRevision);
    case 'version':
      return descendingRank(leaf.version);
    case 'lease':
      return leaseRank(leaf.lease);
  }
}

function fourBytes(number: number): ByteString {
  return String.fromCharCode(number >>> 24, (number >>> 16) & 0xff, (number >>> 8) & 0xff, number & 0xff);
}

/** Encodes rank and name so that byte order is the order on the screen. */
function rankedName(child: Child, by: RankedOrder): ByteString {
  const { high, low } = rankOf(child, by);
  const first = String.fromCharCode(Math.floor(high / lowBits));
  return first + fourBytes(high % lowBits) + fourBytes(low) + child.name;
}

const rankedNames: ItemKind<ByteString> = {
  nameOf: (name) => name,
  packItems: (names) => PackedNames.of(names),
};

/** Sorts all children by numbers alone: a quarter of a million names would take tens of megabytes. */
function sortChildren(children: Children, by: RankedOrder): ByRank {
  const highs = new Float64Array(children.length);
  const lows = new Uint32Array(children.length);
  const order = new Uint32Array(children.length);
  let index = 0;
  for (const child of children) {
    const { high, low } = rankOf(child, by);
    highs[index] = high;
    lows[index] = low;
    order[index] = index;
    index += 1;
  }
  order.sort(
    (one, other) =>
      (highs[one] ?? 0) - (highs[other] ?? 0) || (lows[one] ?? 0) - (lows[other] ?? 0) || one - other,
  );
  return new ByRank(children, by, ChunkList.of(rankedNames, listRankedNames(children, by, order)));
}

function* listRankedNames(children: Children, by: RankedOrder, order: Uint32Array): Generator<ByteString> {
  for (const index of order) {
    const child = children.at(index);
    if (child !== undefined) {
      yield rankedName(child, by);
    }
  }
}

/** Orders of the children that are or were on the screen. */
const known = new WeakMap<Children, ByRank>();

export function orderedChildren(children: Children, by: TreeOrder): OrderedChildren {
  if (by === 'name') {
    known.delete(children);
    return new ByName(children);
  }
  const before = known.get(children);
  const ordered = before?.by === by ? before : sortChildren(children, by);
  known.set(children, ordered);
  return ordered;
}

/** A child before and after a change; undefined where it does not exist. */
export interface ChildChange {
  readonly before: Child | undefined;
  readonly after: Child | undefined;
}

/** If more than one in this many children changed, sorting all of them again is as fast. */
const fewOf = 16;

/** Carries an order over to the changed children, by moving only the children that changed. */
export function keepOrder(before: Children, after: Children, changes: readonly ChildChange[]): void {
  const ordered = known.get(before);
  if (ordered === undefined || changes.length * fewOf > after.length) {
    return;
  }
  const { by, ranked } = ordered;
  const draft = ranked.draft();
  for (const change of changes) {
    const [from, to] = [change.before, change.after].map((child) => child && rankedName(child, by));
    if (from === to) {
      continue;
    }
    if (from !== undefined) {
      draft.remove(from);
    }
    if (to !== undefined) {
      draft.set(to);
    }
  }
  known.set(after, new ByRank(after, by, draft.finish()));
}
