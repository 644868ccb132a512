import { lstat } from 'node:fs/promises';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { JsonBytes } from '../../base/text/json-bytes.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { isCompacted } from '../../etcd/client/read-failure.js';
import type { GuardedFile } from '../../etcd/files/guarded-file.js';
import { writeUserFile } from '../../etcd/files/user-file.js';
import { writeChunks } from '../../etcd/files/write-chunks.js';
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
  const counting = countSelected(ports.client, selection, ports.signal, request.revision);
  // The path is checked meanwhile, and its fault comes first.
  counting.catch(() => undefined);
  const result = await writeUserFile(path, overwrites ? 'replace' : 'new', async (file) => {
    // The guard has run before, so that --overwrite is never suggested for a file of a member.
    await requireFreeName(request);
    const { count, revision } = await counting;
    if (count === 0) {
      throw new ExpectedError(`${describeMissing(selection)}; no file was written`);
    }
    const keys = await writeKeys(ports, selection, { count, revision }, file);
    return { keys, revision, bytes: await file.size() };
  });
  const { keys, revision, bytes } = result;
  const limit =
    bytes > keyFileBytesMax
      ? `; import reads ${byteSize(keyFileBytesMax)} at most, so export smaller prefixes for it`
      : '';
  const message = `exported ${formatCount(keys, 'key')} of rev ${formatNumber(revision)} to ${safeText(path)}: ${byteSize(bytes)}${limit}`;
  return { ...result, message };
}

/** @returns the number of keys */
async function writeKeys(
  ports: KeysPorts,
  selection: KeySet,
  { count, revision }: { readonly count: number; readonly revision: number },
  file: GuardedFile,
): Promise<number> {
  let written = 0;
  const json = new JsonBytes();
  async function* formatFile(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(formatFileStart(revision));
    const start = { revision, withValues: true, isPast: true };
    for await (const page of scanSelectedPages(ports, selection, start)) {
      yield formatFileKeys(page, written === 0, json);
      written += page.length;
      ports.onProgress?.(`exported ${formatNumber(written)} of ${formatCount(count, 'key')}`);
    }
    yield Buffer.from(formatFileEnd(written));
  }
  try {
    await writeChunks(formatFile(), file);
    return written;
  } catch (error) {
    if (isCompacted(error)) {
      throw new ExpectedError(
        `rev ${formatNumber(revision)} was compacted meanwhile, so no file was written; try again, or export from a snapshot`,
      );
    }
    throw error;
  }
}

async function requireFreeName({ path, overwrites }: ExportRequest): Promise<void> {
  const existing = await lstat(path).catch(() => undefined);
  if (existing !== undefined && !(overwrites && existing.isFile())) {
    throw new ExpectedError(
      `${safeText(path)} exists already${existing.isFile() ? '; name a new file, or replace it with the flag --overwrite of export' : ', and is no regular file; name a new file'}`,
    );
  }
}
