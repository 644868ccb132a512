// The children of one directory, packed so that a directory of a million keys fits into memory.

import type { ByteString } from '../../base/bytes/byte-string.js';
import type { FoundKey } from '../../keyspace/tree/discovery.js';
import { type Chunk, ChunkList, type ItemKind } from './chunks.js';
import { PackedNames, toSpliced } from './packed-names.js';

/** A loaded key. */
export interface Leaf extends FoundKey {
  /** When the live feed reported its last change, in wall milliseconds; 0 if it reported none. */
  readonly changedMs: number;
}

/** A directory as its parent knows it. */
export interface DirectoryEntry {
  /** Ends with the separator. */
  readonly path: ByteString;
  /** Number of keys at any depth below it; undefined while it is not known. */
  readonly count: number | undefined;
  /**
   * Keys created minus keys deleted since the directory was found, for a count that arrives later. Undefined
   * when changes may be missing from it.
   */
  readonly drift: number | undefined;
  /** When the live feed reported the last change below it, in wall milliseconds; 0 if it reported none. */
  readonly changedMs: number;
  /** The revision of that change. */
  readonly changedAt: number;
}

/** One row of a directory: a key, a directory, or both under one name. */
export interface Child {
  /** The key, or the directory's path without its last separator. Siblings are in this order. */
  readonly name: ByteString;
  readonly leaf: Leaf | undefined;
  readonly directory: DirectoryEntry | undefined;
}

const doubles = (length: number) => new Float64Array(length);
const bigints = (length: number) => new BigInt64Array(length);

/** A chunk that has only keys. Each takes about 30 bytes plus its part of the name. */
class PackedLeaves implements Chunk<Child> {
  readonly #names: PackedNames;
  readonly #revisions: Float64Array;
  readonly #versions: Float64Array;
  /** Undefined if no key has a lease. */
  readonly #leases: BigInt64Array | undefined;
  /** Undefined if the live feed reported no change of any key. */
  readonly #changes: Float64Array | undefined;

  private constructor(
    names: PackedNames,
    revisions: Float64Array,
    versions: Float64Array,
    leases: BigInt64Array | undefined,
    changes: Float64Array | undefined,
  ) {
    this.#names = names;
    this.#revisions = revisions;
    this.#versions = versions;
    this.#leases = leases;
    this.#changes = changes;
  }

  static of(leaves: readonly Leaf[]): PackedLeaves {
    const hasLeases = leaves.some(({ lease }) => lease !== 0n);
    const hasChanges = leaves.some(({ changedMs }) => changedMs !== 0);
    return new PackedLeaves(
      PackedNames.of(leaves.map(({ key }) => key)),
      Float64Array.from(leaves, ({ modRevision }) => modRevision),
      Float64Array.from(leaves, ({ version }) => version),
      hasLeases ? BigInt64Array.from(leaves, ({ lease }) => lease) : undefined,
      hasChanges ? Float64Array.from(leaves, ({ changedMs }) => changedMs) : undefined,
    );
  }

  get length(): number {
    return this.#names.length;
  }

  get first(): ByteString {
    return this.#names.first;
  }

  nameAt(index: number): ByteString | undefined {
    return this.#names.nameAt(index);
  }

  at(index: number): Child | undefined {
    const name = this.nameAt(index);
    if (name === undefined) {
      return undefined;
    }
    const leaf: Leaf = {
      key: name,
      modRevision: this.#revisions[index] ?? 0,
      version: this.#versions[index] ?? 0,
      lease: this.#leases?.[index] ?? 0n,
      changedMs: this.#changes?.[index] ?? 0,
    };
    return { name, leaf, directory: undefined };
  }

  toSpliced(index: number, removed: number, child: Child | undefined): PackedLeaves | undefined {
    const leaf = child?.leaf;
    if (child !== undefined && (leaf === undefined || child.directory !== undefined)) {
      return undefined;
    }
    const isSame = removed === 1 && leaf !== undefined && leaf.key === this.nameAt(index);
    const names = isSame ? this.#names : this.#names.toSpliced(index, removed, leaf?.key);
    if (names === undefined) {
      return undefined;
    }
    const spliceNumbers = (of: Float64Array, number: number | undefined) =>
      toSpliced(of, index, removed, number === undefined ? [] : [number], doubles);
    const leases =
      this.#leases ?? (leaf !== undefined && leaf.lease !== 0n ? bigints(this.length) : undefined);
    const changes =
      this.#changes ?? (leaf !== undefined && leaf.changedMs !== 0 ? doubles(this.length) : undefined);
    return new PackedLeaves(
      names,
      spliceNumbers(this.#revisions, leaf?.modRevision),
      spliceNumbers(this.#versions, leaf?.version),
      leases && toSpliced(leases, index, removed, leaf === undefined ? [] : [leaf.lease], bigints),
      changes && spliceNumbers(changes, leaf?.changedMs),
    );
  }
}

const siblings: ItemKind<Child> = {
  nameOf: ({ name }) => name,
  /** Only chunks without directories are packed: directories have more fields, and there are few of them. */
  packItems(children) {
    const leaves: Leaf[] = [];
    for (const { leaf, directory } of children) {
      if (leaf === undefined || directory !== undefined) {
        return undefined;
      }
      leaves.push(leaf);
    }
    return PackedLeaves.of(leaves);
  },
};

/**
 * The children of a directory in order of their names. A change copies one chunk, and a key takes dozens of
 * bytes rather than hundreds.
 */
export type Children = ChunkList<Child>;

export const noChildren: Children = ChunkList.of(siblings, []);
