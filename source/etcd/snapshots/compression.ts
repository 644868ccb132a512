import { shellWord } from '../../../node-core/shared/shell-word.js';

export interface Packer {
  readonly name: string;
  /** The first bytes of its files. */
  readonly beginning: readonly number[];
  /** The command that unpacks a file and keeps it. Missing if hosts usually have no such command. */
  readonly unpack?: string;
}

const packers: readonly Packer[] = [
  { name: 'gzip', beginning: [0x1f, 0x8b], unpack: 'gunzip -k' },
  { name: 'zip', beginning: [0x50, 0x4b, 0x03, 0x04], unpack: 'unzip' },
  { name: 'zstd', beginning: [0x28, 0xb5, 0x2f, 0xfd], unpack: 'unzstd' },
  { name: 'xz', beginning: [0xfd, 0x37, 0x7a, 0x58, 0x5a], unpack: 'unxz -k' },
  { name: 'bzip2', beginning: [0x42, 0x5a, 0x68], unpack: 'bunzip2 -k' },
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
  const command = packer?.unpack ?? 'etcdscope snapshot save unpacked.db --file';
  return (
    packer && `${path} is compressed with ${packer.name}: unpack it first with ${command} ${shellWord(path)}.`
  );
}
