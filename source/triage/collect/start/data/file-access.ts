import type { ReadAt } from '../../../../../node-core/formats/bbolt/read-at.js';
import { ExpectedError } from '../../../../../node-core/shared/expected-error.js';
import type { MemberFile } from '../../../../host/member-data/member-files.js';
import { observe } from '../../../../host/observe.js';
import { withFile } from '../../../../host/read-file.js';

export interface ReadOptions {
  /** False to read only as much as takes a fraction of a second. */
  readonly isThorough: boolean;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((text: string) => void) | undefined;
}

/** A database or WAL up to this size is read whole, even without `isThorough`. */
export const quickBytesMax = 4 << 20;

const responseTimeoutMs = 5_000;

/** @throws ExpectedError if the file system hangs, and the errors of `operation` */
export async function requireResponse<T>(path: string, operation: Promise<T>): Promise<T> {
  const gap = { probe: `reading ${path}`, hides: 'member' } as const;
  const settled = await observe(gap, Promise.allSettled([operation]), responseTimeoutMs);
  if (!settled.known) {
    throw new ExpectedError(`${path} does not respond: check the disk or server behind it`);
  }
  return operation;
}

/** Opens a file whose reads can be cancelled, and report the share of the file that was read. */
export function readMemberFile<T>(
  { path, actualPath }: MemberFile,
  { signal, onProgress }: ReadOptions,
  use: (source: ReadAt) => Promise<T>,
): Promise<T> {
  let readBytes = 0;
  let percent = 0;
  return new Promise((resolve, reject) => {
    const opened = Promise.withResolvers<void>();
    requireResponse(path, opened.promise).catch(reject);
    const reading = withFile(actualPath, async ({ size, read }) => {
      opened.resolve();
      const readPart = async (offset: number, length: number) => {
        signal?.throwIfAborted();
        const bytes = await requireResponse(path, read(offset, length));
        readBytes += bytes.length;
        const reached = Math.min(99, Math.floor((100 * readBytes) / size));
        if (size > quickBytesMax && reached > percent) {
          percent = reached;
          onProgress?.(`checking ${path}: ${percent} %`);
        }
        return bytes;
      };
      // Closing waits for a read that hangs, so the result does not wait for the closing.
      await use({ size, read: readPart }).then(resolve, reject);
    });
    reading.catch(opened.reject);
  });
}
