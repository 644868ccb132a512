import { WalCorruptError } from '../../../../../node-core/formats/wal/errors.js';
import { type Tear, WalOutline } from '../../../../../node-core/formats/wal/outline.js';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { MalformedMessageError } from '../../../../../proto/wire.js';
import type { MemberFile } from '../../../../host/member-data/member-files.js';
import { quickBytesMax, type ReadOptions, readMemberFile } from './file-access.js';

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
