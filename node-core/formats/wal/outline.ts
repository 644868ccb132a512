import { Metadata } from '../../../proto/generated/etcdserverpb.js';
import { ConfChange, Entry, EntryType, HardState } from '../../../proto/generated/raftpb.js';
import * as walpb from '../../../proto/generated/walpb.js';
import { viewOf } from '../bbolt/format.js';
import { type ReadAt, readFromMemory } from '../bbolt/read-at.js';
import type { SnapshotPosition } from '../raft-snapshot.js';
import { WalCorruptError } from './errors.js';
import { frameHeaderBytes, readFrameHeader, recordType, sectorBytes } from './record.js';
import { readSegment } from './segment-reader.js';
import { findRecords } from './tolerant/records.js';

export interface OutlineListener {
  /** Gets the size of each record before the record counts. It may throw to stop the reading. */
  readonly onRecord?: (sizeBytes: number) => void;
  /** Gets every entry, including entries that are replaced later. The entry's data is valid only during the call. */
  readonly onEntry?: ((entry: Entry) => void) | undefined;
}

/** How the record after the last whole record is incomplete: it has a sector of zeros, or the file ends within it. */
export type Tear = 'zeros' | 'end-of-file';

/** Reads a WAL as etcd does at its start, but keeps no entries. After an error it describes the part before the damage. */
export class WalOutline {
  owner: Metadata | undefined;
  /** The entries from `firstIndex` to `lastIndex` follow each other without a gap. Both are 0 without entries. */
  firstIndex = 0;
  lastIndex = 0;
  /** A lower bound: etcd does not sync the WAL for a new commit index alone. */
  commitIndex = 0;
  /** The end of the last whole record. After an error, the record that was read last. */
  end = { path: '', offset: 0 };
  /** The requested changes of members, including the changes that etcd refused or has not committed. */
  readonly changes: (ConfChange & { readonly index: number })[] = [];
  readonly #snapshots: SnapshotPosition[] = [];
  readonly #listener: OutlineListener;
  #crc: number | undefined;
  #isTorn = false;

  constructor(listener: OutlineListener) {
    this.#listener = listener;
  }

  /** The records of committed Raft snapshots, oldest first. A WAL begins with a record at index 0. */
  get snapshots(): readonly SnapshotPosition[] {
    return this.#snapshots.filter(({ index }) => index <= this.commitIndex);
  }

  /** Adds the next segment. @throws WalCorruptError, MalformedMessageError */
  async read({ size, read }: ReadAt, path: string, newest: boolean): Promise<void> {
    const file = { size: async () => size, read };
    const { offset, crc, torn } = await readSegment({ file, path, newest }, this.#crc, (record, at) => {
      this.end = { path, offset: at };
      this.#listener.onRecord?.(record.data.length + frameHeaderBytes);
      this.#add(record);
    });
    // etcd does not compare checksums after a segment without records.
    this.#crc = crc === 0 ? undefined : crc;
    this.#isTorn = torn;
    this.end = { path, offset };
  }

  /**
   * Examines what follows the last record of the newest segment. No etcd may write to it meanwhile.
   * @throws WalCorruptError
   */
  async findTear(newest: ReadAt): Promise<Tear | undefined> {
    const { path, offset } = this.end;
    const rest = await newest.read(offset, holeBytesMax);
    if (hasSyncedRecords(rest)) {
      throw new WalCorruptError(path, offset, 'records are missing here, and later ones follow');
    }
    if (!this.#isTorn) {
      return undefined;
    }
    const header = rest.length < frameHeaderBytes ? 'none' : readFrameHeader(viewOf(rest), 0);
    const isCut =
      typeof header === 'object' && offset + header.recordBytes + header.paddingBytes > newest.size;
    return isCut ? 'end-of-file' : 'zeros';
  }

  #add({ type, data }: walpb.Record): void {
    if (type === recordType.entry) {
      this.#addEntry(Entry.decode(data));
    } else if (type === recordType.hardState) {
      this.commitIndex = HardState.decode(data).commit;
    } else if (type === recordType.snapshot) {
      this.#snapshots.push(walpb.Snapshot.decode(data));
    } else if (type === recordType.metadata) {
      this.owner = Metadata.decode(data);
    } else if (type !== recordType.crc) {
      const { path, offset } = this.end;
      throw new WalCorruptError(path, offset, `a record is of type ${type}, which no etcd writes`);
    }
  }

  /** An entry whose index exists already replaces that entry and all after it. */
  #addEntry(entry: Entry): void {
    const { type, index, data } = entry;
    if (this.firstIndex === 0 || index < this.firstIndex || index > this.lastIndex + 1) {
      this.firstIndex = index;
    }
    this.lastIndex = index;
    while ((this.changes.at(-1)?.index ?? -1) >= index) {
      this.changes.pop();
    }
    if (type === EntryType.EntryConfChange) {
      // A view of the data would keep the reader's whole buffer in memory.
      this.changes.push({ ...ConfChange.decode(Uint8Array.from(data)), index });
    }
    this.#listener.onEntry?.(entry);
  }
}

/** Reads the ids of the member and its cluster from the second record of a segment. Undefined if that is damaged. */
export async function readSegmentOwner(segment: ReadAt): Promise<Metadata | undefined> {
  const outline = new WalOutline({});
  // The first sector usually ends in the middle of a record.
  await outline.read(readFromMemory(await segment.read(0, sectorBytes)), '', true).catch(() => undefined);
  return outline.owner;
}

const holeBytesMax = 1 << 20;

/**
 * etcd treats any hole as the torn end of its last write, and drops everything after it. A write consists of
 * entries and then a hard state, and is synced before the next write. So entries, a hard state and another
 * entry after the hole show that acknowledged writes would be dropped.
 */
function hasSyncedRecords(afterEnd: Uint8Array): boolean {
  const expected: number[] = [recordType.entry, recordType.hardState, recordType.entry];
  findRecords(afterEnd, {
    record: ({ type }) => type === expected[0] && expected.shift(),
    damage: () => undefined,
  });
  return expected.length === 0;
}
