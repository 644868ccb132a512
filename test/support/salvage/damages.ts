/** The damage that a power cut or a bad disk does to the files of a member. */

import type { SeededRandom } from '../seeded-random.js';
import { databasePath, type Files, type History, listSegments } from './member-files.js';

export type Damage = (files: Files, random: SeededRandom, history: History) => void;

const pageBytes = 4096;
const sectorBytes = 512;

function edit(files: Files, name: string | undefined, change: (bytes: Buffer) => Buffer | number): void {
  const bytes = Buffer.from(files.get(name ?? '') ?? []);
  if (name !== undefined && bytes.length >= sectorBytes) {
    const result = change(bytes);
    files.set(name, typeof result === 'number' ? bytes : result);
  }
}

const pickBlock = (random: SeededRandom, { length }: Buffer, size: number) =>
  random.below(Math.floor(length / size)) * size;
const zero = (bytes: Buffer, at: number, length: number) =>
  bytes.fill(0, at, Math.min(bytes.length, at + length));
const flip = (bytes: Buffer, at: number, random: SeededRandom) =>
  bytes.writeUInt8((bytes[at] ?? 0) ^ (1 << random.below(8)), at);
const pickSegment = (files: Files, random: SeededRandom) => random.pick([...listSegments(files), '']);
const usedPart = (bytes: Buffer) => bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1);

/** Puts back what a page had earlier, from a sector on. */
const revertFrom =
  (pickSector: (random: SeededRandom) => number): Damage =>
  (files, random, { earlier }) =>
    edit(files, databasePath, (bytes) => {
      const page = pickBlock(random, bytes, pageBytes);
      const start = page + pickSector(random) * sectorBytes;
      const old = random.pick(earlier).subarray(start, page + pageBytes);
      return old.copy(zero(bytes, start, page + pageBytes - start), start);
    });

export const stalePage = revertFrom(() => 0);

/** Damage that the database itself shows. */
export const visibleDamages: Readonly<Record<string, Damage>> = {
  zeroedPage: (files, random) =>
    edit(files, databasePath, (bytes) => zero(bytes, pickBlock(random, bytes, pageBytes), pageBytes)),
  zeroedPages: (files, random) =>
    edit(files, databasePath, (bytes) => zero(bytes, pickBlock(random, bytes, pageBytes), 4 * pageBytes)),
  zeroedSector: (files, random) =>
    edit(files, databasePath, (bytes) => zero(bytes, pickBlock(random, bytes, sectorBytes), sectorBytes)),
  lostMetas: (files) => edit(files, databasePath, (bytes) => zero(bytes, 0, 2 * pageBytes)),
  cutDatabase: (files, random) =>
    edit(files, databasePath, (bytes) => bytes.subarray(0, random.below(bytes.length))),
  lostDatabase: (files) => files.delete(databasePath),
  oldDatabase: (files, random, { earlier }) => files.set(databasePath, random.pick(earlier)),
};

/** Damage that may leave a valid database, so that only a log which has those writes shows it. */
export const silentDamages: Readonly<Record<string, Damage>> = {
  stalePage,
  tornPage: revertFrom((random) => 1 + random.below(7)),
  flippedBit: (files, random) =>
    edit(files, databasePath, (bytes) => flip(bytes, random.below(bytes.length), random)),
};

export const logDamages: Readonly<Record<string, Damage>> = {
  flippedLogBit: (files, random) =>
    edit(files, pickSegment(files, random), (bytes) =>
      flip(bytes, random.below(usedPart(bytes).length), random),
    ),
  // Zeros at the very end look like a write that was never confirmed.
  zeroedLogSector: (files, random) =>
    edit(files, pickSegment(files, random), (bytes) =>
      zero(bytes, pickBlock(random, usedPart(bytes).subarray(0, -2 * sectorBytes), sectorBytes), sectorBytes),
    ),
  cutSegment: (files, random) =>
    edit(files, pickSegment(files, random), (bytes) =>
      bytes.subarray(0, random.below(usedPart(bytes).length)),
    ),
  lostSegment: (files, random) => files.delete(pickSegment(files, random)),
  purgedSegments: (files, random) => {
    for (const name of listSegments(files).slice(0, 1 + random.below(4))) {
      files.delete(name);
    }
  },
};

/** Changes bytes, mostly in headers, where small numbers make cycles and large ones huge pages. */
export function addNoise(original: Buffer, random: SeededRandom): Buffer {
  const bytes = Buffer.from(original);
  for (let count = random.below(original.length / 2_000); count > 0; count -= 1) {
    const at = pickBlock(random, bytes, pageBytes) + random.below(random.pick([32, 128, pageBytes]));
    bytes[at] = random.pick([0, 1, 2, 0x7f, 0xff, random.below(32), random.below(256)]);
  }
  return bytes;
}
