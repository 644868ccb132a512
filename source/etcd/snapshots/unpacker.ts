import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { Duplex, pipeline } from 'node:stream';
import zlib from 'node:zlib';
import { readFlags } from '../../../node-core/shared/bounded-read.js';
import { findPacker } from './compression.js';
import { decodeLzw } from './gardener/lzw.js';

export interface Unpacker {
  /** The offset of the compressed data in the file. */
  readonly start: number;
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
export async function findUnpacker(path: string): Promise<Unpacker | undefined> {
  const header = await readPadded(path, 0, zipHeaderBytes);
  switch (findPacker(header)?.name) {
    case 'gzip':
      return findGzipUnpacker(path);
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
      return findZipUnpacker(path, header);
    default:
      return undefined;
  }
}

/** Enough for gzip's header, its first tables and a tar header. */
const gzipBeginningBytes = 2048;

async function findGzipUnpacker(path: string): Promise<Unpacker> {
  const bytes = measureK0sSnapshot(
    gunzipPart(await readPart(path, 0, gzipBeginningBytes)) ?? Buffer.alloc(0),
  );
  return {
    start: 0,
    createStream: () =>
      bytes === undefined
        ? zlib.createGunzip(options)
        : Duplex.from((packed: AsyncIterable<Uint8Array>) => extractK0sSnapshot(packed, bytes, options)),
  };
}

/** k3s and RKE2 put the snapshot alone into a zip archive. So only the archive's first file is read. */
function findZipUnpacker(path: string, header: Buffer): Unpacker | undefined {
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
      const after = await readPadded(path, start + packedBytes, 8);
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

/** Returns the first piece of the unpacked file. Undefined if there is none. */
export async function unpackBeginning(path: string, unpacker: Unpacker): Promise<Uint8Array | undefined> {
  const unpacked = unpacker.createStream();
  // The loop gets the same errors, and ends the streams when it is left.
  pipeline(createReadStream(path, { start: unpacker.start }), unpacked, () => undefined);
  try {
    for await (const piece of unpacked) {
      return piece;
    }
  } catch {
    // Unpacking all of the file names the damage.
  }
  return undefined;
}

/** Unpacks the first bytes of a backup in gzip, which may grow a thousandfold. Undefined if they are damaged. */
export function gunzipBeginning(beginning: Uint8Array): Buffer | undefined {
  const content = gunzipPart(beginning);
  return content && measureK0sSnapshot(content) !== undefined ? content.subarray(tarHeaderBytes) : content;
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
