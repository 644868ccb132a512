import { checkFreelist, checkPages } from '../../../../../node-core/formats/bbolt/check.js';
import { CorruptDatabaseError } from '../../../../../node-core/formats/bbolt/errors.js';
import type { ReadAt } from '../../../../../node-core/formats/bbolt/read-at.js';
import { type Database, openDatabase } from '../../../../../node-core/formats/bbolt/reader.js';
import { decodeCounter, metaKeys } from '../../../../../node-core/formats/schema/meta.js';
import { WalCorruptError } from '../../../../../node-core/formats/wal/errors.js';
import { type Tear, WalOutline } from '../../../../../node-core/formats/wal/outline.js';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { parseVersion } from '../../../../../node-core/shared/etcd-version.js';
import { ExpectedError } from '../../../../../node-core/shared/expected-error.js';
import { MalformedMessageError } from '../../../../../proto/wire.js';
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
const quickBytesMax = 4 << 20;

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

interface DatabaseState {
  /** The index of the last WAL entry that it has: `consistent_index`. */
  readonly index: number;
  /** The cluster's version, such as 6 for 3.6. Undefined before the first election. */
  readonly minorVersion: number | undefined;
  /** The ids of removed members, in hexadecimal. */
  readonly removedIds: readonly string[];
}

export interface DatabaseScan {
  /** Undefined if damage hides it. */
  readonly state: DatabaseState | undefined;
  /** The first damage, such as "page 7: it is used twice". */
  readonly damage: string | undefined;
  /** False if pages were left out to save time. */
  readonly isComplete: boolean;
}

/** @throws the errors of the file system that say nothing about the data */
export async function scanDatabase(file: MemberFile, options: ReadOptions): Promise<DatabaseScan> {
  let isComplete = true;
  let state: DatabaseState | undefined;
  try {
    await readMemberFile(file, options, async (source) => {
      const database = await openDatabase(source);
      state = await readState(database);
      await checkFreelist(source, database);
      isComplete = options.isThorough || database.sizeBytes <= quickBytesMax;
      if (isComplete) {
        await checkPages(source, database);
      }
    });
    return { state, damage: undefined, isComplete };
  } catch (error) {
    if (error instanceof CorruptDatabaseError) {
      return { state, damage: `page ${error.page}: ${error.damage}`, isComplete: true };
    }
    if (errorCode(error) === 'EIO') {
      return { state, damage: 'the disk reports an I/O error', isComplete: true };
    }
    throw error;
  }
}

async function readState(database: Database): Promise<DatabaseState> {
  const read = async (bucket: string, key: Uint8Array) => (await database.findBucket(bucket))?.get(key);
  const version = Buffer.from((await read('cluster', Buffer.from('clusterVersion'))) ?? []).toString();
  const removedIds: string[] = [];
  for await (const batch of (await database.findBucket('members_removed'))?.entries() ?? []) {
    for (const { key } of batch) {
      // A restore by etcd 3.4 keeps this bucket, and can give a member the id that it had before its removal.
      if ((await read('members', key)) === undefined) {
        removedIds.push(Buffer.from(key).toString());
      }
    }
  }
  return {
    index: decodeCounter(await read('meta', metaKeys.consistentIndex)),
    minorVersion: parseVersion(version)?.minor,
    removedIds,
  };
}

type WalPosition = WalOutline['end'];

/** A WAL whose records are sound. */
export interface SoundWal
  extends Pick<WalOutline, 'firstIndex' | 'lastIndex' | 'commitIndex' | 'snapshots' | 'end'> {
  readonly kind: 'sound';
  readonly tear: Tear | undefined;
}

export type WalScan =
  | SoundWal
  | { readonly kind: 'damaged'; readonly place: WalPosition; readonly damage: string }
  /** The WAL is too long to be read without `isThorough`. */
  | { readonly kind: 'unread' };

/**
 * Reads all segments, as etcd does at its start, and keeps no entry.
 * @throws the errors of the file system that say nothing about the data
 */
export async function scanWal(segments: readonly MemberFile[], options: ReadOptions): Promise<WalScan> {
  let budgetBytes = options.isThorough ? Number.POSITIVE_INFINITY : quickBytesMax;
  // Only the newest segment has unused space.
  if (segments.slice(0, -1).reduce((sum, { size }) => sum + size, 0) > budgetBytes) {
    return { kind: 'unread' };
  }
  const outline = new WalOutline({
    onRecord: (sizeBytes) => {
      budgetBytes -= sizeBytes;
      if (budgetBytes < 0) {
        throw new BudgetSpent();
      }
    },
  });
  let tear: Tear | undefined;
  try {
    for (const segment of segments) {
      const isNewest = segment === segments.at(-1);
      outline.end = { path: segment.path, offset: 0 };
      await readMemberFile(segment, options, async (source) => {
        await outline.read(source, segment.path, isNewest);
        tear = isNewest ? await outline.findTear(source) : undefined;
      });
    }
  } catch (error) {
    return explainStop(error, outline.end);
  }
  const { firstIndex, lastIndex, commitIndex, snapshots, end } = outline;
  return { kind: 'sound', firstIndex, lastIndex, commitIndex, snapshots, end, tear };
}

class BudgetSpent extends Error {}

function explainStop(error: unknown, place: WalPosition): WalScan {
  if (error instanceof BudgetSpent) {
    return { kind: 'unread' };
  }
  if (error instanceof WalCorruptError) {
    return { kind: 'damaged', place: { path: error.file, offset: error.offset }, damage: error.damage };
  }
  if (error instanceof MalformedMessageError) {
    return { kind: 'damaged', place, damage: 'a record does not hold what its type says' };
  }
  if (errorCode(error) === 'EIO') {
    return { kind: 'damaged', place, damage: 'the disk reports an I/O error' };
  }
  throw error;
}
