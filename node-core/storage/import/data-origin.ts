import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { DatabaseEntry } from '../../formats/bbolt/entry.js';
import type { Disk } from '../../ports/disk.js';
import { writeFile } from '../../ports/write-file.js';
import { readBoundedFileSync, smallFileBytesMax } from '../../shared/bounded-read.js';
import { errorCode } from '../../shared/disk-error.js';

/**
 * The data with which a cluster began: a hash of the restored snapshot, or `founded` for a cluster that began
 * without keys. Members of one cluster have the same origin. Ids do not show a difference, because etcd
 * computes them from URLs and a token only, and neither does the log, which begins with the same entries.
 * Undefined if a real etcd was asked, which does not know it.
 */
export type DataOrigin = string | undefined;

export const foundedOrigin = 'founded';

const fileName = 'origin';
const unknownText = 'unknown';

/** @param member the directory `member` in the data directory. It is created if it is missing. */
export async function saveOrigin(disk: Disk, member: string, origin: DataOrigin): Promise<void> {
  const isStored = (await disk.list(member)).includes(fileName);
  // A cluster that was not restored from a snapshot has no such file, as in releases before the file existed.
  if (origin !== foundedOrigin) {
    await disk.makeDirectory(member);
    await writeFile(disk, join(member, fileName), Buffer.from(`${origin ?? unknownText}\n`));
    await disk.syncDirectory(member);
  } else if (isStored) {
    await disk.remove(join(member, fileName));
  }
}

export function readOrigin(member: string): DataOrigin {
  try {
    const text = readBoundedFileSync(join(member, fileName), smallFileBytesMax).toString().trim();
    return text === unknownText ? undefined : text;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return foundedOrigin;
    }
    throw error;
  }
}

const hashedAtOnceBytes = 1 << 18;

/** Computes the origin of restored data from the entries that are the same for all members, in their order. */
export class OriginHash {
  readonly #hash = createHash('sha256');
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;

  add({ key, value }: DatabaseEntry): void {
    this.#waiting.push(key, value);
    this.#waitingBytes += key.length + value.length;
    if (this.#waitingBytes >= hashedAtOnceBytes) {
      this.#flush();
    }
  }

  finish(): string {
    this.#flush();
    return this.#hash.digest('hex');
  }

  #flush(): void {
    this.#hash.update(Buffer.concat(this.#waiting));
    this.#waiting = [];
    this.#waitingBytes = 0;
  }
}
