/**
 * Decides whether a file or an object is a complete backup, for triage, the lists and `--keep`. It needs no private key,
 * and usually reads only both ends, so it does not notice changed bytes in between.
 */

import { findForeignFormat } from '../../../node-core/formats/bbolt/foreign-file.js';
import { hasMagic, readMeta } from '../../../node-core/formats/bbolt/format.js';
import type { ReadAt } from '../../../node-core/formats/bbolt/read-at.js';
import { hasHash, hashBytes } from '../../../node-core/formats/checksum/snapshot-hash.js';
import { hasMomentMark } from '../../../node-core/formats/schema/moment-mark.js';
import { formatCount } from '../../base/text/quantities.js';
import { findLabel, findStatedSize, hasAgeEnd, headerEndBytes, isAgeFile, measurePlaintext } from './age.js';
import { isPlainName, parseBackupName, suggestsBackup } from './backup-name.js';
import { findPacker, type Packer } from './compression.js';
import { chooseUnpacker, type Unpacker, unpackBeginning, unpackPart } from './unpacker.js';

export interface BackupSource extends ReadAt {
  /** Without its directory. */
  readonly name: string;
  /** A compressed file up to this size is unpacked if its end does not prove that it is complete. */
  readonly packedBytesMax: number;
}

/** The reason why a file does not count as a backup. */
export interface Flaw {
  /** A `doubtful` file may be intact. An `unrelated` file cannot be looked into, and is not named like a backup. */
  readonly kind: 'damaged' | 'doubtful' | 'unrelated';
  /** A clause. */
  readonly reason: string;
}

export type Judgement = { readonly flaw: Flaw | undefined; readonly isPastMoment?: boolean } & (
  | { readonly format: 'database' | 'encrypted' }
  /** `unpack` is the command that unpacks it. Undefined if etcdscope can. */
  | { readonly format: 'compressed'; readonly packer: string; readonly unpack: string | undefined }
  | { readonly format: 'foreign'; readonly formatName: string | undefined }
);

const pageBytes = 4096;
/** The last record of a zip archive may have a comment of 64 KiB. */
const endBytes = 66_000;
const unpackedBytesMax = 128 << 20;

const damaged = (reason: string): Flaw => ({ kind: 'damaged', reason });
const cutOff = damaged('it is cut off');

const noSnapshot = (size: number): Flaw =>
  damaged(
    size === 0 ? 'it is empty' : `it has ${formatCount(size, 'byte')}, and does not begin like a snapshot`,
  );

/**
 * @param isThorough true to unpack also the formats whose end shows nothing, such as zstd
 * @throws the errors of `source.read`
 */
export async function judgeBackup(source: BackupSource, isThorough: boolean): Promise<Judgement> {
  const { name, size } = source;
  const beginning = await source.read(0, pageBytes);
  const packer = findPacker(beginning);
  if (packer !== undefined) {
    return judgeCompressed(source, packer, isThorough);
  }
  if (isAgeFile(beginning)) {
    const isPastMoment = findLabel(beginning)?.isPastMoment === true;
    return { format: 'encrypted', flaw: await findEncryptedFlaw(source), isPastMoment };
  }
  if (hasMagic(beginning)) {
    const flaw = judgeSize(size) ?? (size < measurePages(beginning) ? cutOff : undefined);
    return { format: 'database', flaw, isPastMoment: hasMomentMark(beginning) };
  }
  return /\.db(?:\.age)?$/u.test(name) && findForeignFormat(beginning) === undefined
    ? { format: 'database', flaw: noSnapshot(size) }
    : judgeForeign(beginning, size);
}

/** Judges an object whose bytes are not read. */
export function judgeUnread(name: string, size: number): Flaw | undefined {
  if (size === 0) {
    return noSnapshot(size);
  }
  return isPlainName(name) ? judgeSize(size) : judgeName(name);
}

const judgeSize = (size: number): Flaw | undefined =>
  hasHash(size)
    ? undefined
    : {
        kind: 'doubtful',
        reason: `no snapshot has ${formatCount(size, 'byte')}: it is cut off, or a database without its checksum`,
      };

const judgeName = (name: string): Flaw | undefined =>
  suggestsBackup(name) ? undefined : { kind: 'unrelated', reason: 'it is not named like a backup' };

const judgeForeign = (content: Uint8Array, size: number): Judgement => ({
  format: 'foreign',
  formatName: findForeignFormat(content)?.name,
  flaw: noSnapshot(size),
});

/** Returns the least size of the database with this first page. */
function measurePages(beginning: Uint8Array): number {
  const meta = readMeta(beginning);
  return meta === undefined ? pageBytes : meta.highWater * meta.pageBytes;
}

async function readEnd(source: ReadAt, length: number): Promise<Buffer> {
  return Buffer.from(await source.read(Math.max(0, source.size - length), length));
}

async function findEncryptedFlaw(source: BackupSource): Promise<Flaw | undefined> {
  const header = await source.read(0, headerEndBytes);
  const hasLabel = findLabel(header) !== undefined;
  const byName = hasLabel ? undefined : judgeName(source.name);
  if (byName !== undefined) {
    return byName;
  }
  const bytes = measurePlaintext(header, source.size);
  if (bytes === 0 || !hasAgeEnd(header, await readEnd(source, pageBytes))) {
    return cutOff;
  }
  const stated = findStatedSize(header);
  if (bytes === undefined || (stated === undefined ? isSnapshotSize(bytes) : bytes === stated)) {
    return undefined;
  }
  if (hasLabel) {
    return cutOff;
  }
  // Another program may have compressed the snapshot to any size. A full disk or a killed writer cuts at a block or a chunk.
  const endsAtBoundary = source.size % pageBytes === 0 || bytes % pageBytes === 0;
  // A file with the name of our own backups can push out another backup, so it gets no benefit of the doubt.
  const isSuspect = endsAtBoundary || parseBackupName(source.name) !== undefined;
  return isSuspect && /\.(?:db|snap|snapshot)\.age$/u.test(source.name)
    ? { kind: 'doubtful', reason: 'it is cut off, or is compressed without a name such as .gz.age' }
    : undefined;
}

/** etcd's pages have 4 KiB or a multiple of it, and a database has at least four pages. */
const isSnapshotSize = (bytes: number): boolean => bytes > 4 * pageBytes && bytes % pageBytes === hashBytes;

async function judgeCompressed(
  source: BackupSource,
  packer: Packer,
  isThorough: boolean,
): Promise<Judgement> {
  const unpacker = await chooseUnpacker(source);
  const content = unpacker && (await unpackBeginning(source, unpacker));
  const compressed = { format: 'compressed', packer: packer.name, unpack: undefined } as const;
  if (content?.length === 0) {
    return { ...compressed, flaw: noSnapshot(source.size) };
  }
  if (unpacker !== undefined && content !== undefined && hasMagic(content)) {
    const bytes = measurePages(content);
    const hasEnd = packer.hasEnd?.(await readEnd(source, endBytes), bytes);
    const isSuspect = hasEnd === undefined ? isThorough : !hasEnd;
    const isComplete = (isSuspect ? await checkByUnpacking(source, unpacker, bytes) : undefined) ?? hasEnd;
    return {
      ...compressed,
      flaw: isComplete === false ? cutOff : undefined,
      isPastMoment: hasMomentMark(content),
    };
  }
  const byName = judgeName(source.name);
  if (content !== undefined && (byName !== undefined || !(await mayWrapSnapshot(source, packer, content)))) {
    return judgeForeign(content, source.size);
  }
  const flaw = byName ?? (packer.hasEnd?.(await readEnd(source, endBytes)) === false ? cutOff : undefined);
  const isPastMoment = content !== undefined && findLabel(content)?.isPastMoment === true;
  return { ...compressed, unpack: packer.unpack, flaw, isPastMoment };
}

/** True for a second layer of encoding, and for a zip archive whose index names a database. */
const mayWrapSnapshot = async (source: ReadAt, packer: Packer, content: Uint8Array): Promise<boolean> =>
  isAgeFile(content) ||
  findPacker(content) !== undefined ||
  (packer.name === 'zip' && (await readEnd(source, pageBytes)).includes('.db'));

/** Returns whether the file has all pages of its database. Undefined if it is too large to find out. */
async function checkByUnpacking(
  source: BackupSource,
  unpacker: Unpacker,
  databaseBytes: number,
): Promise<boolean | undefined> {
  if (source.size > source.packedBytesMax) {
    return undefined;
  }
  const { bytes, hasFailed } = await unpackPart(
    await source.read(0, source.size),
    unpacker,
    unpackedBytesMax,
  );
  return bytes >= unpackedBytesMax ? undefined : !hasFailed && bytes >= databaseBytes;
}
