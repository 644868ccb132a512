import { hasHash } from '../../../node-core/formats/checksum/snapshot-hash.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { renderForCaller } from '../../messages/caller.js';
import { withoutCluster } from '../../messages/typed-command.js';

export interface Packer {
  readonly name: string;
  /** The first bytes of its files. */
  readonly beginning: readonly number[];
  /** The command that unpacks a file and keeps it. Missing if hosts usually have no such command. */
  readonly unpack?: string;
  /**
   * Tells whether these are the last bytes of a complete file. Undefined if they do not show it.
   * @param databaseBytes the size of the database in it, if that is known
   */
  hasEnd?(end: Buffer, databaseBytes?: number): boolean | undefined;
}

/** A hash, unused pages, or the other files of a tar archive may follow a database. */
const surplusBytesMax = 256 << 20;
/** bgzip writes many gzip members, and ends with an empty member. */
const bgzipEnd = Buffer.from('424302001b0003000000000000000000', 'hex');

/** gzip ends with the unpacked size, modulo 2^32. */
function hasGzipEnd(end: Buffer, databaseBytes?: number): boolean | undefined {
  if (databaseBytes === undefined) {
    return undefined;
  }
  const surplus = (end.readUInt32LE(end.length - 4) - databaseBytes) >>> 0;
  return (
    (surplus < surplusBytesMax && (surplus % 512 === 0 || hasHash(surplus))) ||
    end.subarray(-bgzipEnd.length).equals(bgzipEnd)
  );
}

/** The "end of central directory" record has 22 bytes. */
const hasZipEnd = (end: Buffer): boolean => end.subarray(0, -18).includes('PK\x05\x06');

/** Zeros may follow the footer. */
const hasXzEnd = (end: Buffer): boolean => /YZ\0*$/u.test(end.toString('latin1'));

/** bzip2 ends with a marker of 48 bits, a checksum of 32 bits, and up to 7 bits of padding. */
const hasBzip2End = (end: Buffer): boolean =>
  BigInt(`0x${end.subarray(-11).toString('hex')}`)
    .toString(2)
    .slice(0, -32)
    .includes((0x177245385090).toString(2));

const packers: readonly Packer[] = [
  { name: 'gzip', beginning: [0x1f, 0x8b], unpack: 'gunzip -k', hasEnd: hasGzipEnd },
  { name: 'zip', beginning: [0x50, 0x4b, 0x03, 0x04], unpack: 'unzip', hasEnd: hasZipEnd },
  { name: 'zstd', beginning: [0x28, 0xb5, 0x2f, 0xfd], unpack: 'unzstd' },
  { name: 'xz', beginning: [0xfd, 0x37, 0x7a, 0x58, 0x5a], unpack: 'unxz -k', hasEnd: hasXzEnd },
  { name: 'bzip2', beginning: [0x42, 0x5a, 0x68], unpack: 'bunzip2 -k', hasEnd: hasBzip2End },
  { name: 'zlib', beginning: [0x78, 0x9c] },
  // Go's LZW has no header. These are the codes of a database's first bytes, with and without a leading clear code.
  { name: 'LZW', beginning: [0x00, 0x01, 0x08, 0x1c, 0x28, 0x90, 0x00, 0xc1] },
  { name: 'LZW', beginning: [0x00, 0x04, 0x0e, 0x14, 0x48, 0x80, 0xe0, 0xc0] },
];

/** Number of first bytes that show whether a file is compressed. */
export const beginningBytes = 8;

/** The program that compressed bytes with this beginning. undefined for other bytes. */
export const findPacker = (beginning: Uint8Array): Packer | undefined =>
  packers.find((each) => each.beginning.every((byte, index) => beginning[index] === byte));

/**
 * Returns a sentence about a compressed file, with the command that unpacks it. undefined for other files.
 */
export function describeCompression(path: string, beginning: Uint8Array): string | undefined {
  const packer = findPacker(beginning);
  const command =
    packer?.unpack ?? renderForCaller(withoutCluster('snapshot', 'save', 'unpacked.db', '--file'));
  return (
    packer && `${path} is compressed with ${packer.name}: unpack it first with ${command} ${shellWord(path)}.`
  );
}
