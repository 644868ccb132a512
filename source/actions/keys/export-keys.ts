import { lstat } from 'node:fs/promises';
import { awaitAll } from '../../../node-core/shared/await-all.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { isCompacted } from '../../etcd/client/read-failure.js';
import { writeUserFile } from '../../etcd/files/user-file.js';
import { writeChunks } from '../../etcd/files/write-chunks.js';
import { guardPath } from '../../etcd/files/write-guard.js';
import { describeMissing, type KeySet } from '../edit/selection.js';
import { formatFileEnd, formatFileKeys, formatFileStart, keyFileBytesMax } from './key-file.js';
import { countSelected, type KeysPorts, scanSelectedPages } from './read-keys.js';

export interface ExportRequest {
  readonly selection: KeySet;
  readonly path: string;
  /** 0 for the newest. */
  readonly revision: number;
  readonly overwrites: boolean;
}

export interface ExportResult {
  readonly keys: number;
  readonly revision: number;
  /** The size of the file. */
  readonly bytes: number;
  readonly message: string;
}

/**
 * Writes the stored values of one revision to a file that only its owner can read. A failure leaves no file.
 * @throws ExpectedError
 */
export async function exportKeys(ports: KeysPorts, request: ExportRequest): Promise<ExportResult> {
  const { selection, path, overwrites } = request;
  const name = safeText(path);
  const [, { count, revision }] = await awaitAll(
    requireFreePath(request),
    countSelected(ports.client, selection, ports.signal, request.revision),
  );
  if (count === 0) {
    throw new ExpectedError(`${describeMissing(selection)}; no file was written`);
  }
  try {
    let written = 0;
    async function* formatFile(): AsyncGenerator<Uint8Array> {
      yield Buffer.from(formatFileStart(revision));
      const start = { revision, withValues: true, isPast: true };
      for await (const page of scanSelectedPages(ports, selection, start)) {
        yield formatFileKeys(page, written === 0);
        written += page.length;
        ports.onProgress?.(`exported ${formatNumber(written)} of ${formatCount(count, 'key')}`);
      }
      yield Buffer.from(formatFileEnd(written));
    }
    const bytes = await writeUserFile(path, overwrites ? 'replace' : 'new', async (file) => {
      await writeChunks(formatFile(), file);
      return file.size();
    });
    const limit =
      bytes > keyFileBytesMax
        ? `; import reads ${byteSize(keyFileBytesMax)} at most, so export smaller prefixes for it`
        : '';
    const message = `exported ${formatCount(written, 'key')} of rev ${formatNumber(revision)} to ${name}: ${byteSize(bytes)}${limit}`;
    return { keys: written, revision, bytes, message };
  } catch (error) {
    if (isCompacted(error)) {
      throw new ExpectedError(
        `rev ${formatNumber(revision)} was compacted meanwhile, so no file was written; try again, or export from a snapshot`,
      );
    }
    throw error;
  }
}

async function requireFreePath({ path, overwrites }: ExportRequest): Promise<void> {
  // This comes first, so that --overwrite is never suggested for a file of a member.
  await guardPath(path);
  const existing = await lstat(path).catch(() => undefined);
  if (existing !== undefined && !(overwrites && existing.isFile())) {
    throw new ExpectedError(
      `${safeText(path)} exists already${existing.isFile() ? '; name a new file, or replace it with the flag --overwrite of export' : ', and is no regular file; name a new file'}`,
    );
  }
}
