/** Distinguishes a file of another format from a damaged database. */

import { shellWord } from '../../shared/shell-word.js';
import { hasMagic, pageHeaderBytes, pageSizes } from './format.js';

/** The number of first bytes that `findForeignFormat` needs. */
export const formatBytes = 512;

/** The number of first bytes that `describeNoDatabase` needs. */
export const metaPagesBytes = Math.max(...pageSizes) + 2 * pageHeaderBytes;

interface ForeignFormat {
  readonly offset: number;
  readonly magic: string;
  /** With its article. */
  readonly name: string;
  advise(path: string): string;
}

const formats: readonly ForeignFormat[] = [
  {
    offset: 0,
    magic: 'SQLite format 3\0',
    name: 'a SQLite database, as kine keeps for k3s and k0s',
    advise: () => 'to see its data, run etcdscope without a file on that host while k3s or k0s runs',
  },
  {
    offset: 257,
    magic: 'ustar',
    name: 'a tar archive',
    advise: (path) =>
      `extract it into an empty directory with tar -xf ${shellWord(path)} -C DIRECTORY, and name the snapshot or the data directory in it`,
  },
];

export function findForeignFormat(beginning: Uint8Array): ForeignFormat | undefined {
  return hasMagic(beginning)
    ? undefined
    : formats.find(({ offset, magic }) =>
        Buffer.from(magic).equals(beginning.subarray(offset, offset + magic.length)),
      );
}

/** Returns a sentence about a file of another known format. Undefined for any other file. */
export function describeForeignFormat(path: string, beginning: Uint8Array): string | undefined {
  const format = findForeignFormat(beginning);
  return format && `${path} is ${format.name}, and not a database of etcd: ${format.advise(path)}.`;
}

/** Returns a sentence about a file without any sign of a meta page. A salvage may still find other pages in it. */
export function describeNoDatabase(path: string, beginning: Uint8Array): string | undefined {
  return [0, ...pageSizes].some((offset) => hasMagic(beginning.subarray(offset)))
    ? undefined
    : `${path}: neither of the first two pages is a valid meta page, so this is not an etcd database, or it has lost its beginning; name a snapshot of etcd.`;
}
