/** Writes .tar.gz files. GNU tar and the tar of macOS have different flags to make root the owner, so neither is used. */

import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';

const blockBytes = 512;
/** The default level, 6, takes twice the CPU time to save a twentieth of the size. */
const level = 3;

/** Formats the POSIX ustar header of a regular file that belongs to root. `name` has at most 100 bytes. */
function formatHeader(name, mode, { size, mtimeMs }) {
  const header = Buffer.alloc(blockBytes);
  const writeOctal = (value, offset, digits) => header.write(value.toString(8).padStart(digits, '0'), offset);
  header.write(name, 0, 100);
  writeOctal(mode, 100, 7);
  writeOctal(0, 108, 7); // uid
  writeOctal(0, 116, 7); // gid
  writeOctal(size, 124, 11);
  writeOctal(Math.floor(mtimeMs / 1000), 136, 11);
  header.write('0', 156); // type
  header.write('ustar\u000000', 257);
  // The checksum counts its own field as spaces.
  header.fill(' ', 148, 156);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  writeOctal(checksum, 148, 7);
  return header;
}

async function* streamTar(entries) {
  for (const { name, file, mode } of entries) {
    const stats = statSync(file);
    yield formatHeader(name, mode, stats);
    yield* createReadStream(file, { highWaterMark: 1024 * 1024 });
    yield Buffer.alloc((blockBytes - (stats.size % blockBytes)) % blockBytes);
  }
  yield Buffer.alloc(2 * blockBytes);
}

/** Each entry has the `file` to read, and its `name` and `mode` in the archive. */
export function writeArchive(archive, entries) {
  return pipeline(streamTar(entries), createGzip({ level }), createWriteStream(archive));
}
