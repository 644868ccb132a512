/** Finds the transactions of a database that can still be read. */

import { createHash } from 'node:crypto';
import { readMetas } from '../../../formats/bbolt/tolerant-tree.js';
import type { SourceFile } from '../files.js';
import type { PageCensus } from './page-census.js';
import { readIndexAt } from './stored-state.js';

export interface Transaction {
  readonly rootPage: number;
  /** The last entry of the log that it has. */
  readonly index: number;
}

export interface Transactions {
  /** The newest first. bbolt reuses the pages of all but the last two. */
  readonly readable: readonly Transaction[];
  /** False if the last transaction that was committed may be another one than the first of `readable`. */
  readonly hasNewest: boolean;
  /** Phrases, as in `StoredState`. */
  readonly damage: readonly string[];
}

/** A file in use has a few pages that were the root once. */
const rootsMax = 1_000;

export function findTransactions(census: PageCensus): Transactions {
  const metas = readMetas(census.read, census.pageBytes);
  const damage = metas.flatMap((meta, page) => (meta === undefined ? `meta page ${page} is damaged` : []));
  const read = (rootPage: number): Transaction[] => {
    const index = readIndexAt(census, rootPage);
    return index === undefined ? [] : [{ rootPage, index }];
  };
  const [newest, previous] = metas
    .flatMap((meta) => meta ?? [])
    .sort((one, other) => Number(other.txid - one.txid));
  const named = [...new Set([newest, previous].flatMap((meta) => meta?.rootPage ?? []))].flatMap(read);
  const isRootSound =
    named[0]?.rootPage === newest?.rootPage && named.every(({ index }) => index <= (named[0]?.index ?? 0));
  if (newest !== undefined && !isRootSound) {
    damage.push(`page ${newest.rootPage}, the root of all buckets, is damaged`);
  }
  const others =
    damage.length === 0 ? [] : census.roots.filter((id) => !named.some(({ rootPage }) => rootPage === id));
  const readable = [...named, ...others.slice(0, rootsMax).flatMap(read)].sort(
    (one, other) => other.index - one.index,
  );
  return { readable: readable.slice(0, 2), hasNewest: damage.length === 0, damage };
}

const hashBytes = 32;
const chunkBytes = 1 << 20;

/** Checks the SHA-256 at the end of a snapshot. A copied database has none. */
export function checkHash({ read, sizeBytes }: SourceFile): 'none' | 'right' | 'wrong' {
  if (sizeBytes % 512 !== hashBytes) {
    return 'none';
  }
  const end = sizeBytes - hashBytes;
  const hash = createHash('sha256');
  const room = new Uint8Array(chunkBytes);
  for (let offset = 0; offset < end; offset += chunkBytes) {
    hash.update(read(offset, Math.min(chunkBytes, end - offset), room));
  }
  return hash.digest().equals(read(end, hashBytes)) ? 'right' : 'wrong';
}
