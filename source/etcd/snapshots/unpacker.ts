/** Finds the way to unpack a compressed backup. */

import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import zlib from 'node:zlib';
import { readFlags } from '../../../node-core/shared/bounded-read.js';
import { findPacker } from './compression.js';
import { decodeLzw } from './gardener/lzw.js';
import { extractK0sSnapshot, measureK0sSnapshot, tarHeaderBytes } from './k0s-archive.js';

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

/** Each piece waits for a thread, so small ones take longer. */
const options = { chunkSize: 256 << 10 };

/** The fixed part of the header of a file in a zip archive. */
const zipHeaderBytes = 30;
const deflateMethod = 8;
const zipFlag = { encrypted: 1, checksumFollows: 8 } as const;
/** It may stand before a checksum that follows the data. */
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

/** k3s and RKE2 put the snapshot alone into a zip archive. So only the first file of one is read. */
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
  pipeline(createReadStream(path, { start: unpacker.start }), unpacked).catch(() => undefined);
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
