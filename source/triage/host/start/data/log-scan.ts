import { viewOf } from '../../../../../node-core/formats/bbolt/format.js';
import type { ReadAt } from '../../../../../node-core/formats/bbolt/read-at.js';
import { WalCorruptError } from '../../../../../node-core/formats/wal/errors.js';
import {
  frameHeaderBytes,
  readFrameHeader,
  recordType,
  sectorBytes,
} from '../../../../../node-core/formats/wal/record.js';
import { readSegment } from '../../../../../node-core/formats/wal/segment-reader.js';
import { findRecords } from '../../../../../node-core/formats/wal/tolerant/records.js';
import { Metadata } from '../../../../../proto/generated/etcdserverpb.js';
import { Entry, HardState } from '../../../../../proto/generated/raftpb.js';
import * as walpb from '../../../../../proto/generated/walpb.js';
import { MalformedMessageError } from '../../../../../proto/wire.js';
import { errorCode } from '../../../../base/files/error-code.js';
import { quickBytesMax, type ReadOptions, readMemberFile } from './file-access.js';
import type { MemberFile } from './member-files.js';

export interface LogPlace {
  readonly path: string;
  readonly offset: number;
}

/** The outline of a write-ahead log whose records are sound. */
export interface LogOutline {
  readonly kind: 'sound';
  /** The entries from `firstIndex` to `lastIndex` follow each other without a gap. Both are 0 without entries. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** The records of Raft snapshots that were committed, oldest first. A log begins with one at index 0. */
  readonly snapshots: readonly { readonly index: number; readonly term: number }[];
  /** The end of the last whole record. */
  readonly end: LogPlace;
  /** The record after it has a sector of zeros, or the file ends within it. */
  readonly tear: 'zeros' | 'end-of-file' | undefined;
}

export type LogScan =
  | LogOutline
  | { readonly kind: 'damaged'; readonly place: LogPlace; readonly damage: string }
  /** The log is too long to be read without `isThorough`. */
  | { readonly kind: 'unread' };

/**
 * Reads all segments, as etcd does at its start, and keeps no entry.
 * @throws the errors of the file system that say nothing about the data
 */
export async function scanLog(segments: readonly MemberFile[], options: ReadOptions): Promise<LogScan> {
  const outline = new OutlineBuilder();
  let crc: number | undefined;
  let end = { path: '', offset: 0 };
  let tear: LogOutline['tear'];
  let budgetBytes = options.isThorough ? Number.POSITIVE_INFINITY : quickBytesMax;
  // Only the newest segment has unused space.
  if (segments.slice(0, -1).reduce((sum, { size }) => sum + size, 0) > budgetBytes) {
    return { kind: 'unread' };
  }
  const read = async (source: ReadAt, path: string, newest: boolean) => {
    const file = { size: async () => source.size, read: source.read };
    const last = await readSegment({ file, path, newest }, crc, (record, offset) => {
      end = { path, offset };
      budgetBytes -= record.data.length + frameHeaderBytes;
      if (budgetBytes < 0) {
        throw new BudgetSpent();
      }
      outline.add(record, end);
    });
    // etcd does not compare checksums after a segment without records.
    crc = last.crc === 0 ? undefined : last.crc;
    end = { path, offset: last.offset };
    if (newest && hasSyncedRecords(await source.read(last.offset, holeBytesMax))) {
      throw new WalCorruptError(path, last.offset, 'records are missing here, and later ones follow');
    }
    tear = last.torn ? await findTear(source, last.offset) : undefined;
  };
  try {
    for (const segment of segments) {
      end = { path: segment.path, offset: 0 };
      await readMemberFile(segment, options, (source) =>
        read(source, segment.path, segment === segments.at(-1)),
      );
    }
    return { kind: 'sound', ...outline.finish(), end, tear };
  } catch (error) {
    return explainStop(error, end);
  }
}

class BudgetSpent extends Error {}

function explainStop(error: unknown, place: LogPlace): LogScan {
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

const holeBytesMax = 1 << 20;

/**
 * etcd takes any hole for the torn end of its last write, and drops all that follows. A write has entries, then a hard
 * state, and is synced before the next. So an entry after these shows that acknowledged writes would be dropped.
 */
function hasSyncedRecords(afterEnd: Uint8Array): boolean {
  const expected: number[] = [recordType.entry, recordType.hardState, recordType.entry];
  findRecords(afterEnd, {
    record: ({ type }) => type === expected[0] && expected.shift(),
    damage: () => undefined,
  });
  return expected.length === 0;
}

async function findTear(source: ReadAt, offset: number): Promise<LogOutline['tear']> {
  const bytes = await source.read(offset, frameHeaderBytes);
  const header = bytes.length < frameHeaderBytes ? 'none' : readFrameHeader(viewOf(bytes), 0);
  return typeof header === 'object' && offset + header.recordBytes + header.paddingBytes > source.size
    ? 'end-of-file'
    : 'zeros';
}

class OutlineBuilder {
  #firstIndex = 0;
  #lastIndex = 0;
  #commitIndex = 0;
  readonly #snapshots: LogOutline['snapshots'][number][] = [];

  add({ type, data }: walpb.Record, { path, offset }: LogPlace): void {
    if (type === recordType.entry) {
      this.#addEntry(Entry.decode(data).index);
    } else if (type === recordType.hardState) {
      this.#commitIndex = HardState.decode(data).commit;
    } else if (type === recordType.snapshot) {
      const { index, term } = walpb.Snapshot.decode(data);
      this.#snapshots.push({ index, term });
    } else if (type !== recordType.metadata && type !== recordType.crc) {
      throw new WalCorruptError(path, offset, `a record is of type ${type}, which no etcd writes`);
    }
  }

  /** An entry whose index exists already replaces that entry and all after it. */
  #addEntry(index: number): void {
    if (this.#firstIndex === 0 || index < this.#firstIndex || index > this.#lastIndex + 1) {
      this.#firstIndex = index;
    }
    this.#lastIndex = index;
  }

  finish(): Pick<LogOutline, 'firstIndex' | 'lastIndex' | 'commitIndex' | 'snapshots'> {
    return {
      firstIndex: this.#firstIndex,
      lastIndex: this.#lastIndex,
      commitIndex: this.#commitIndex,
      snapshots: this.#snapshots.filter(({ index }) => index <= this.#commitIndex),
    };
  }
}

/** Reads the ids of the member and its cluster, from the second record. @returns undefined if that is damaged */
export function readSegmentOwner(segment: MemberFile, options: ReadOptions): Promise<Metadata | undefined> {
  return readMemberFile(segment, options, async (source) => {
    const head = await source.read(0, sectorBytes);
    const file = { size: async () => head.length, read: async (offset: number) => head.subarray(offset) };
    let owner: Metadata | undefined;
    await readSegment({ file, path: segment.path, newest: true }, undefined, ({ type, data }) => {
      owner ??= type === recordType.metadata ? Metadata.decode(data) : undefined;
    }).catch(() => undefined);
    return owner;
  });
}
