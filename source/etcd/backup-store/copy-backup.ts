import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { boundTransferHeap } from '../../base/heap-bounds.js';
import { byteSize, formatProgress } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { GuardedFile } from '../files/guarded-file.js';
import { fillPrivateFile, type PrivateFile } from '../files/private-file.js';
import { writeChunks } from '../files/write-chunks.js';
import { guardTemporary } from '../files/write-guard.js';
import { isS3Url } from '../s3/location.js';
import { ageBeginningBytes, decryptChunks, isAgeFile } from '../snapshots/age.js';
import { beginningBytes, findPacker } from '../snapshots/compression.js';
import { ArchiveError, EncryptedError } from '../snapshots/errors.js';
import { unpackPrivately } from '../snapshots/unpack.js';
import { readPadded } from '../snapshots/unpacker.js';
import { downloadObject } from './download.js';
import { findStoredBackup } from './list-backups.js';
import { type CopyPorts, describeWait, type LocalBackup, type OnFetchProgress } from './local-backup.js';

interface Source {
  readonly bytes: number;
  readonly savedAtMs: number;
  readonly isEncrypted: boolean;
  read(): AsyncIterable<Uint8Array>;
  /** A faster way than `read`. `onBytes` gets the number of bytes so far. */
  copyTo?(target: GuardedFile, onBytes: (bytes: number) => void): Promise<void>;
}

/**
 * The copy has the time of the backup.
 * @param name the URL of an object, or the path of an encrypted file
 * @param merge is tried for a URL that names no object
 * @throws S3Error, ArchiveError, and the reason of the signal
 */
export async function copyBackup(
  name: string,
  ports: CopyPorts,
  merge?: () => Promise<LocalBackup | undefined>,
): Promise<LocalBackup> {
  const source = await (isS3Url(name)
    ? ports.withProgress(({ onProgress }) => {
        onProgress(describeWait(name));
        return openObject(name, ports);
      })
    : openEncryptedFile(name, ports.signal));
  if ('explain' in source) {
    return (await merge?.()) ?? Promise.reject(await source.explain());
  }
  if (source.isEncrypted && ports.identities === undefined) {
    throw new EncryptedError(safeText(name), ports.identityAdvice);
  }
  boundTransferHeap();
  (await guardTemporary(`a copy of ${name}`)).requireRoom(source.bytes);
  if (isS3Url(name)) {
    ports.announce(safeText(`downloading ${name}, ${byteSize(source.bytes)}, to a temporary file`));
  }
  try {
    const { path, close, handle } = await ports.withProgress(({ onProgress }) =>
      writeCopy(name, source, ports, (step, share) => {
        onProgress(`${step} ${byteSize(source.bytes)}: ${formatProgress(share)}`);
        ports.onProgress?.(step, share);
      }),
    );
    await handle.utimes(source.savedAtMs / 1000, source.savedAtMs / 1000);
    return { name, path, close, wasEncrypted: source.isEncrypted };
  } catch (error) {
    ports.signal.throwIfAborted();
    throw error;
  }
}

async function openObject(
  url: string,
  { environment, signal }: CopyPorts,
): Promise<Source | { explain(): Promise<ArchiveError> }> {
  const { openStore } = await import('./open-store.js');
  const { bucket, key } = await openStore(url, { environment, signal });
  const stored = await findStoredBackup(bucket, key);
  if (stored === undefined) {
    return { explain: async () => (await import('./inspect-stored.js')).explainMissing(bucket, key) };
  }
  const { object, savedAtMs } = stored;
  if (object.bytes === 0) {
    throw new ArchiveError(`${safeText(url)} is empty: use another backup.`);
  }
  return {
    bytes: object.bytes,
    savedAtMs,
    isEncrypted: isAgeFile(await buffer(bucket.read(object, 0, Math.min(ageBeginningBytes, object.bytes)))),
    read: () => bucket.read(object),
    copyTo: (target, onBytes) => downloadObject(bucket, object, target, onBytes),
  };
}

async function openEncryptedFile(path: string, signal: AbortSignal): Promise<Source> {
  const { size, mtimeMs } = await stat(path);
  const read = () => createReadStream(path, { signal, highWaterMark: 1 << 20 });
  return { bytes: size, savedAtMs: mtimeMs, isEncrypted: true, read };
}

async function writeCopy(
  name: string,
  source: Source,
  { identities = [], signal }: CopyPorts,
  onProgress: OnFetchProgress,
): Promise<PrivateFile> {
  const onBytes = (bytes: number) =>
    onProgress(isS3Url(name) ? 'downloading' : 'decrypting', bytes / source.bytes);
  const copy = await fillPrivateFile(`a copy of ${name}`, (target) =>
    source.isEncrypted || source.copyTo === undefined
      ? writeChunks(decryptChunks(countBytes(source.read(), onBytes), identities, name), target)
      : source.copyTo(target, onBytes),
  );
  const packer = findPacker(await readPadded(copy.path, 0, beginningBytes));
  if (packer === undefined) {
    return copy;
  }
  const showShare = (share: number) => onProgress('unpacking', share);
  const unpacked = await unpackPrivately({ path: copy.path, name }, signal, showShare).finally(copy.close);
  if (unpacked === undefined) {
    throw new ArchiveError(
      `${safeText(name)} is compressed with ${packer.name}: copy it to this host, and unpack it with ${packer.unpack}.`,
    );
  }
  return unpacked;
}

async function* countBytes(
  chunks: AsyncIterable<Uint8Array>,
  onBytes: (bytes: number) => void,
): AsyncGenerator<Uint8Array, void> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    onBytes(bytes);
    yield chunk;
  }
}
