import {
  bucketElementFlag,
  encodeMetaPage,
  readMeta,
  readPageHeader,
} from '../../../../../node-core/formats/bbolt/format.js';
import { Page } from '../../../../../node-core/formats/bbolt/page.js';
import type { SeededRandom } from '../../../../support/seeded-random.js';

const flagsOffset = 8;
const branchFlag = 1;
const leafFlag = 2;
const elementBytes = 16;

/**
 * Moves the pages of a database to random places, as many changes and compactions do. The buckets must have pages of
 * their own.
 */
export function scatterPages(database: Buffer, random: SeededRandom): Buffer {
  const meta = readMeta(database);
  if (meta === undefined) {
    throw new Error('the database has no meta page');
  }
  const { pageBytes, highWater } = meta;
  const runs: { readonly id: number; readonly pages: number; readonly at: number }[] = [];
  for (let id = 2; id < highWater;) {
    const pages = readPageHeader(database.subarray(id * pageBytes)).overflow + 1;
    runs.push({ id, pages, at: random.below(2 ** 30) });
    id += pages;
  }
  const moved = new Map<number, number>();
  let next = 2;
  for (const { id, pages } of runs.toSorted((one, other) => one.at - other.at)) {
    moved.set(id, next);
    next += pages;
  }
  const newId = (id: number): number => moved.get(id) ?? 0;
  const scattered = Buffer.from(database);
  for (const { id, pages } of runs) {
    const target = scattered.subarray(newId(id) * pageBytes, (newId(id) + pages) * pageBytes);
    database.copy(target, 0, id * pageBytes, (id + pages) * pageBytes);
    target.writeBigUInt64LE(BigInt(newId(id)), 0);
    const flags = target.readUInt16LE(flagsOffset);
    if (flags === branchFlag || flags === leafFlag) {
      correctReferences(target, id, newId);
    }
  }
  for (const txid of [0n, 1n]) {
    const page = encodeMetaPage({ ...meta, txid, rootPage: newId(meta.rootPage), freelistPage: undefined });
    scattered.set(page, Number(txid) * pageBytes);
  }
  return scattered;
}

function correctReferences(bytes: Buffer, id: number, newId: (id: number) => number): void {
  const page = new Page(bytes, id);
  for (let index = 0; index < page.count; index += 1) {
    if (!page.isLeaf) {
      bytes.writeBigUInt64LE(BigInt(newId(page.child(index))), (index + 1) * elementBytes + 8);
    } else if (bytes.readUInt32LE((index + 1) * elementBytes) === bucketElementFlag) {
      const header = Buffer.from(page.value(index).buffer, page.value(index).byteOffset, 8);
      header.writeBigUInt64LE(BigInt(newId(Number(header.readBigUInt64LE()))));
    }
  }
}
