import { createHash } from 'node:crypto';
import { hasMomentMark, momentMarkEnd } from '../../../node-core/formats/schema/moment-mark.js';
import { sweepBuffers } from '../../base/heap-bounds.js';
import { byteSize } from '../../base/text/quantities.js';
import type { GuardedFile } from '../files/guarded-file.js';
import { encryptChunks, findFingerprint, findLabel } from '../snapshots/age.js';
import type { KeyCount } from '../snapshots/retention.js';
import type { SnapshotFile } from '../snapshots/snapshot-file.js';
import { createSnapshotFile } from '../snapshots/snapshot-file.js';
import { countSnapshot } from '../snapshots/survey-snapshot.js';
import type { DestinationOptions, Draft, OpenSnapshot, StoredIdentity } from './destination.js';
import { type Fingerprint, formatFingerprint, parseFingerprint, putsMax } from './fingerprint.js';

const chunkBytes = 1 << 20;

export async function* readChunks(
  file: Pick<GuardedFile, 'handle'>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  for (let offset = 0; ;) {
    signal.throwIfAborted();
    const { buffer, bytesRead } = await file.handle.read(
      Buffer.allocUnsafeSlow(chunkBytes),
      0,
      chunkBytes,
      offset,
    );
    if (bytesRead === 0) {
      return;
    }
    offset += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Returns the draft's bytes, encrypted if there are recipients. */
export async function* encodeDraft(file: GuardedFile, draft: Draft, options: DestinationOptions): Chunks {
  const chunks = readChunks(file, options.signal);
  const { buffer } = await file.handle.read(Buffer.alloc(momentMarkEnd), 0, momentMarkEnd, 0);
  const [recipient] = options.recipients;
  if (recipient === undefined) {
    return yield* chunks;
  }
  const fingerprint = draft.identity && formatFingerprint(draft.identity, recipient, putsMax.ageHeader);
  const label = { ...draft, fingerprint, ...(hasMomentMark(buffer) && { isPastMoment: true as const }) };
  yield* encryptChunks(chunks, options.recipients, label);
}

export interface Digest {
  readonly bytes: number;
  readonly sha256: string;
}

type Chunks = AsyncIterable<Uint8Array>;

/** Hashes the chunks while `consume` takes them. @param onProgress gets the number of bytes so far */
export async function digestChunks(
  chunks: Chunks,
  onProgress: (bytes: number) => void,
  consume: (chunks: Chunks) => Promise<void> = discardChunks,
): Promise<Digest> {
  const hash = createHash('sha256');
  let bytes = 0;
  const pass = async function* (): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of chunks) {
      hash.update(chunk);
      sweepBuffers(chunk.length);
      bytes += chunk.length;
      onProgress(bytes);
      yield chunk;
    }
  };
  await consume(pass());
  return { bytes, sha256: hash.digest('hex') };
}

async function discardChunks(chunks: Chunks): Promise<void> {
  for await (const _chunk of chunks) {
    // Only the hash is needed.
  }
}

export const reportBytes =
  ({ onProgress }: DestinationOptions, step: string, allBytes: number) =>
  (bytes: number): void =>
    onProgress(`${step} ${byteSize(Math.min(bytes, allBytes))} of ${byteSize(allBytes)}`);

/** Returns the number of keys that the header of an encrypted backup names. */
export const parseEncryptedCount = (beginning: Uint8Array): KeyCount =>
  findLabel(beginning)?.keys ?? 'unlabelled';

/** Returns what the header of an encrypted backup shows of its cluster. */
export const parseEncryptedIdentity = (beginning: Uint8Array, { recipients }: DestinationOptions) =>
  toStoredIdentity(parseFingerprint(findFingerprint(beginning), recipients));

export const toStoredIdentity = (fingerprint: Fingerprint | undefined): StoredIdentity =>
  fingerprint === undefined ? { kind: 'name-only' } : { kind: 'fingerprint', ...fingerprint };

export const openDraft = (file: GuardedFile, { bytes }: Draft): OpenSnapshot =>
  createSnapshotFile('the new snapshot', file.handle, bytes);

export async function surveyKeys(file: SnapshotFile, signal: AbortSignal): Promise<KeyCount> {
  try {
    return (await countSnapshot(file, signal)).totalKey;
  } catch {
    signal.throwIfAborted();
    return 'unreadable';
  }
}
