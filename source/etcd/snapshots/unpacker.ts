import { open } from 'node:fs/promises';
import { Duplex, pipeline } from 'node:stream';
import zlib from 'node:zlib';
import { formatBytes } from '../../../node-core/formats/bbolt/foreign-file.js';
import type { ReadAt } from '../../../node-core/formats/bbolt/read-at.js';
import { readFlags } from '../../../node-core/shared/bounded-read.js';
import { findPacker } from './compression.js';
import { decodeLzw } from './gardener/lzw.js';

export interface Unpacker {
  /** The offset of the compressed data in the file. */
  readonly start: number;
  /** The first unpacked bytes, if they were needed to choose the unpacker. */
  readonly beginning?: Uint8Array;
  createStream(): Duplex & { readonly bytesWritten?: number };
  /**
   * Reads the CRC-32 of the unpacked data. Missing if the stream checks the data itself.
   * @param packedBytes the length of the compressed data
   */
  readChecksum?(packedBytes: number): Promise<number>;
}

/** zlib hands each chunk to a thread, so small chunks are slower. */
const options = { chunkSize: 256 << 10 };

/** The fixed part of the header of a file in a zip archive. */
const zipHeaderBytes = 30;
const deflateMethod = 8;
const zipFlag = { encrypted: 1, checksumFollows: 8 } as const;
/** This signature may precede a checksum that follows the data. */
const optionalSignature = 0x08074b50;

/** Returns undefined if the file is not compressed, if another program has to unpack it, or if it cannot be read. */
export const findUnpacker = (path: string): Promise<Unpacker | undefined> =>
  chooseUnpacker({ read: (offset, length) => readPart(path, offset, length) });

type Source = Pick<ReadAt, 'read'>;

/** Like `findUnpacker`, for any bytes. @throws the errors of `source` */
export async function chooseUnpacker(source: Source): Promise<Unpacker | undefined> {
  const header = Buffer.concat([await source.read(0, zipHeaderBytes)], zipHeaderBytes);
  switch (findPacker(header)?.name) {
    case 'gzip':
      return findGzipUnpacker(source);
    case 'zlib':
      return { start: 0, createStream: () => zlib.createInflate(options) };
    case 'LZW':
      return { start: 0, createStream: () => Duplex.from(decodeLzw) };
    case 'zstd':
      // Older versions of Node have no zstd.
      return (
        zlib.createZstdDecompress && { start: 0, createStream: () => zlib.createZstdDecompress(options) }
      );
    case 'zip':
      return findZipUnpacker(source, header);
    default:
      return undefined;
  }
}

/** Enough for gzip's header, its first tables and a tar header. */
const gzipBeginningBytes = 2048;

async function findGzipUnpacker(source: Source): Promise<Unpacker> {
  const content = gunzipPart(await source.read(0, gzipBeginningBytes)) ?? Buffer.alloc(0);
  const bytes = measureK0sSnapshot(content);
  return {
    start: 0,
    beginning: content.subarray(bytes === undefined ? 0 : tarHeaderBytes),
    createStream: () =>
      bytes === undefined
        ? zlib.createGunzip(options)
        : Duplex.from((packed: AsyncIterable<Uint8Array>) => extractK0sSnapshot(packed, bytes, options)),
  };
}

/** k3s and RKE2 put the snapshot alone into a zip archive. So only the archive's first file is read. */
function findZipUnpacker(source: Source, header: Buffer): Unpacker | undefined {
  const flags = header.readUInt16LE(6);
  if (header.readUInt16LE(8) !== deflateMethod || (flags & zipFlag.encrypted) !== 0) {
    return undefined;
  }
  const start = zipHeaderBytes + header.readUInt16LE(26) + header.readUInt16LE(28);
  return {
    start,
    createStream: () => zlib.createInflateRaw(options),
    async readChecksum(packedBytes) {
      if ((flags & zipFlag.checksumFollows) === 0) {
        return header.readUInt32LE(14);
      }
      const after = Buffer.concat([await source.read(start + packedBytes, 8)], 8);
      return after.readUInt32LE(after.readUInt32LE(0) === optionalSignature ? 4 : 0);
    },
  };
}

/** Bytes that cannot be read are zero. */
export const readPadded = async (path: string, offset: number, length: number): Promise<Buffer> =>
  Buffer.concat([await readPart(path, offset, length)], length);

async function readPart(path: string, offset: number, length: number): Promise<Buffer> {
  const bytes = Buffer.alloc(length);
  const file = await open(path, readFlags).catch(() => undefined);
  const read = await file?.read(bytes, 0, length, offset).catch(() => undefined);
  await file?.close();
  return bytes.subarray(0, read?.bytesRead ?? 0);
}

export const canUnpack = async (path: string): Promise<boolean> => (await findUnpacker(path)) !== undefined;

/** zstd yields nothing before the end of its first block, which has up to 128 KiB. */
const packedBeginningBytes = 160 << 10;

/** Returns enough unpacked bytes to recognize their format, or as many as can be unpacked. */
export async function unpackBeginning(source: Source, unpacker: Unpacker): Promise<Uint8Array> {
  return unpacker.beginning !== undefined && unpacker.beginning.length >= formatBytes
    ? unpacker.beginning
    : (await unpackPart(await source.read(0, packedBeginningBytes), unpacker, formatBytes)).beginning;
}

/** Unpacks until it has `bytesMax`, and keeps only the beginning. @param packed a file, or its first bytes */
export function unpackPart(
  packed: Uint8Array,
  unpacker: Unpacker,
  bytesMax: number,
): Promise<{ readonly beginning: Uint8Array; readonly bytes: number; readonly hasFailed: boolean }> {
  return new Promise((resolve) => {
    const stream = unpacker.createStream();
    let [beginning, bytes] = [Buffer.alloc(0), 0];
    const finish = (hasFailed: boolean): void => {
      resolve({ beginning, bytes, hasFailed });
      stream.destroy();
    };
    // An iterator would drop the pieces that precede an error.
    stream.on('data', (piece: Uint8Array) => {
      beginning = bytes < formatBytes ? Buffer.concat([beginning, piece]) : beginning;
      bytes += piece.length;
      if (bytes >= bytesMax) {
        finish(false);
      }
    });
    stream.on('end', () => finish(false)).on('error', () => finish(true));
    stream.write(packed.subarray(unpacker.start));
    stream.end();
  });
}

function gunzipPart(beginning: Uint8Array): Buffer | undefined {
  try {
    return zlib.gunzipSync(beginning, { finishFlush: zlib.constants.Z_SYNC_FLUSH });
  } catch {
    return undefined;
  }
}

const tarHeaderBytes = 512;
/** A backup of k0s is a tar archive in gzip that begins with this file. */
const entryName = 'etcd-snapshot.db\0';

/** Returns the size of the snapshot after this tar header. Undefined for the beginning of any other data. */
function measureK0sSnapshot(beginning: Uint8Array): number | undefined {
  const header = Buffer.from(beginning.subarray(0, tarHeaderBytes)).toString('latin1');
  const size = /^[0-7]+/u.exec(header.slice(124, 136))?.[0];
  return header.startsWith(entryName) && header.startsWith('ustar', 257) && size !== undefined
    ? Number.parseInt(size, 8)
    : undefined;
}

/** Unpacks the rest of the archive too, so that gzip compares its checksum. */
async function* extractK0sSnapshot(
  packed: AsyncIterable<Uint8Array>,
  bytes: number,
  options: zlib.ZlibOptions,
): AsyncGenerator<Uint8Array, void> {
  let offset = -tarHeaderBytes;
  // The loop gets the errors of the pipeline.
  for await (const piece of pipeline(packed, zlib.createGunzip(options), () => undefined)) {
    const part = piece.subarray(Math.max(0, -offset), Math.max(0, bytes - offset));
    offset += piece.length;
    if (part.length > 0) {
      yield part;
    }
  }
}
