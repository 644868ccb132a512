/** Damages the files of a stopped member, as power cuts and failing disks do. */

import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { pageBytes, readDatabaseLayout } from './damage/database-layout.js';
import { listSegments, readLogRecords } from './damage/log-layout.js';

export interface DamageTarget {
  readonly dataDirectory: string;
  /** `--wal-dir`. */
  readonly walDirectory?: string;
  /** Earlier copies of `member/snap/db`, oldest first. Without one, the old content of a page is zeros. */
  readonly earlierDatabases?: readonly string[];
}

interface Random {
  below(limit: number): number;
}

/** Damages sound files. @returns what it did */
type Damage = (target: DamageTarget, random: Random) => string;

export const sectorBytes = 512;

const snapOf = ({ dataDirectory }: DamageTarget) => join(dataDirectory, 'member', 'snap');
const databaseOf = (target: DamageTarget) => join(snapOf(target), 'db');
const segmentsOf = ({ dataDirectory, walDirectory }: DamageTarget) =>
  listSegments(walDirectory ?? join(dataDirectory, 'member', 'wal'));

function pick<T>(items: readonly T[], random: Random): T {
  const item = items[random.below(items.length)];
  if (item === undefined) {
    throw new RangeError('the files have nothing that this damage needs');
  }
  return item;
}

const pickFew = <T>(items: readonly T[], random: Random): readonly T[] => [
  ...new Set(Array.from({ length: 1 + random.below(3) }, () => pick(items, random))),
];

const noise = (length: number, random: Random) =>
  Buffer.from(Array.from({ length }, () => random.below(256)));

function overwrite(path: string, offset: number, bytes: Buffer): void {
  const file = openSync(path, 'r+');
  writeSync(file, bytes, 0, bytes.length, offset);
  closeSync(file);
}

function openDatabase(target: DamageTarget, random: Random) {
  const path = databaseOf(target);
  const bytes = readFileSync(path);
  const { earlierDatabases = [] } = target;
  const earlier = Buffer.alloc(bytes.length);
  if (earlierDatabases.length > 0) {
    readFileSync(pick(earlierDatabases, random)).copy(earlier);
  }
  const layout = readDatabaseLayout(bytes);
  const cutPage = (file: Buffer, id: number) => file.subarray(id * pageBytes, (id + 1) * pageBytes);
  return {
    ...layout,
    path,
    bytes,
    /** The pages in use that were written after the earlier copy. */
    written: layout.pages.filter((id) => !cutPage(bytes, id).equals(cutPage(earlier, id))),
    oldPage: (id: number) => cutPage(earlier, id),
    replace(ids: readonly number[], content: (id: number) => Buffer): string {
      for (const id of ids) {
        overwrite(path, id * pageBytes, content(id));
      }
      return `pages ${ids.join(', ')}`;
    },
  };
}

export const databaseDamages = {
  'zeroed pages': (target, random) => {
    const { pages, replace } = openDatabase(target, random);
    return `${replace(pickFew(pages, random), () => Buffer.alloc(pageBytes))} are zeros`;
  },
  'foreign pages': (target, random) => {
    const { pages, replace } = openDatabase(target, random);
    return `${replace(pickFew(pages, random), () => noise(pageBytes, random))} are noise`;
  },
  'stale pages': (target, random) => {
    const { written, replace, oldPage } = openDatabase(target, random);
    return `${replace(pickFew(written, random), oldPage)} have their earlier content`;
  },
  'lost writes': (target, random) => {
    const { written, replace, oldPage } = openDatabase(target, random);
    const lost = new Set([pick(written, random), ...written.filter(() => random.below(2) === 0)]);
    return `${replace([...lost], oldPage)} have their earlier content`;
  },
  'torn page': (target, random) => {
    const { written, path, oldPage } = openDatabase(target, random);
    const id = pick(written, random);
    const tear = sectorBytes * (1 + random.below(pageBytes / sectorBytes - 1));
    const [start, end] = random.below(2) === 0 ? [0, tear] : [tear, pageBytes];
    overwrite(path, id * pageBytes + start, oldPage(id).subarray(start, end));
    return `bytes ${start} to ${end} of page ${id} have their earlier content`;
  },
  'flipped bit': (target, random) => {
    const { records, path, bytes } = openDatabase(target, random);
    const { key, start, end } = pick(records, random);
    // Half of them hit the few bytes that etcd decodes, and not the long value.
    const length = key.length + (random.below(2) === 0 ? end - start : Math.min(end - start, 64));
    const offset = start - key.length + random.below(length);
    overwrite(path, offset, Buffer.of(bytes.readUInt8(offset) ^ (1 << random.below(8))));
    return `a bit at offset ${offset} is flipped`;
  },
  'newest meta page': (target, random) => {
    const { newestMeta, replace } = openDatabase(target, random);
    return `${replace([newestMeta], () => Buffer.alloc(pageBytes))} is zeros`;
  },
  'both meta pages': (target, random) =>
    `${openDatabase(target, random).replace([0, 1], () => Buffer.alloc(pageBytes))} are zeros`,
  'cut database': (target, random) => {
    const { pages, path } = openDatabase(target, random);
    const size = pick(pages, random) * pageBytes + random.below(2) * random.below(pageBytes);
    truncateSync(path, size);
    return `the database ends at byte ${size}`;
  },
  'stale database': (target, random) => {
    const earlier = pick(target.earlierDatabases ?? [], random);
    writeFileSync(databaseOf(target), readFileSync(earlier));
    return `the database is its earlier copy ${basename(earlier)}`;
  },
  'lost database': (target, random) => {
    const isMissing = random.below(2) === 0;
    (isMissing ? rmSync : truncateSync)(databaseOf(target));
    return `the database is ${isMissing ? 'missing' : 'empty'}`;
  },
} satisfies Record<string, Damage>;

/** Picks a place in a record. Half of the places are in the last records, which a power cut hits. */
function pickLogPlace(path: string, random: Random) {
  const bytes = readFileSync(path);
  const records = readLogRecords(bytes);
  const { start, end } = pick(random.below(2) === 0 ? records : records.slice(-12), random);
  return { bytes, start, offset: start + random.below(end - start) };
}

export const logDamages = {
  'cut log': (target, random) => {
    const path = pick(segmentsOf(target).slice(-1), random);
    const { bytes, start, offset } = pickLogPlace(path, random);
    const [size, keepsSize] = pick(
      [
        [offset, false],
        [offset - (offset % sectorBytes), true],
        [start, true],
      ] as const,
      random,
    );
    truncateSync(path, size);
    truncateSync(path, keepsSize ? bytes.length : size);
    return `${basename(path)} ${keepsSize ? 'has zeros from' : 'ends at'} byte ${size}`;
  },
  'changed log': (target, random) => {
    const path = pick(segmentsOf(target), random);
    const { bytes, offset } = pickLogPlace(path, random);
    overwrite(path, offset, Buffer.of(bytes.readUInt8(offset) ^ (1 << random.below(8))));
    return `a bit at offset ${offset} of ${basename(path)} is flipped`;
  },
  'zeroed log page': (target, random) => {
    const path = pick(segmentsOf(target), random);
    const { bytes, offset } = pickLogPlace(path, random);
    const start = offset - (offset % pageBytes);
    overwrite(path, start, Buffer.alloc(Math.min(pageBytes, bytes.length - start)));
    return `the page at offset ${start} of ${basename(path)} is zeros`;
  },
  'lost log': (target, random) => {
    const segments = segmentsOf(target);
    const lost = random.below(2) === 0 ? segments : segments.slice(-1);
    for (const path of lost) {
      rmSync(path);
    }
    return `${lost.map((path) => basename(path)).join(' and ')} missing`;
  },
} satisfies Record<string, Damage>;

export const damages = {
  ...databaseDamages,
  ...logDamages,
  'lost Raft snapshots': (target, random) => {
    const names = readdirSync(snapOf(target)).filter((name) => name.endsWith('.snap'));
    const lost = names.sort().slice(random.below(3) === 0 ? -1 : 0);
    const isMissing = random.below(2) === 0;
    for (const name of lost) {
      (isMissing ? rmSync : truncateSync)(join(snapOf(target), name));
    }
    return `${lost.length} of ${names.length} .snap files are ${isMissing ? 'missing' : 'empty'}`;
  },
} satisfies Record<string, Damage>;

export type DamageKind = keyof typeof damages;
