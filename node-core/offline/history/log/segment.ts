import { fstatSync } from 'node:fs';
import { Metadata } from '../../../../proto/generated/etcdserverpb.js';
import { type Entry, EntryType } from '../../../../proto/generated/raftpb.js';
import * as walpb from '../../../../proto/generated/walpb.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import { recordType } from '../../../formats/wal/record.js';
import type { MemberIdentity } from '../../../server/member.js';
import { errorCode } from '../../../shared/disk-error.js';
import type { Descriptors } from './descriptors.js';
import { EntryRun } from './entry-run.js';
import { LogChangedError } from './errors.js';
import { Fields } from './fields.js';
import { Frames } from './frames.js';

const windowBytes = 256 << 10;
/** Single entries are mostly read in ascending order, for their values. */
const singleWindowBytes = 16 << 10;
const headBytes = 512;
const cutsPerTail = 16;
/** Offsets are kept in 32 bits. etcd ends a file after 64 MB and one batch of entries. */
const offsetMax = 2 ** 31;

const entryField = { type: 1, term: 2, index: 3, data: 4 } as const;
const hardStateField = { term: 1, commit: 3, none: 4 } as const;
/** The first bytes of requests about keys and leases: the tags of fields 4 to 9 and 11 of `InternalRaftRequest`. */
const usualTags: ReadonlySet<number> = new Set([0x22, 0x2a, 0x32, 0x3a, 0x42, 0x4a, 0x5a]);

interface Head {
  readonly identity: MemberIdentity;
  /** The checksum at the end of the file before. */
  readonly startCrc: number;
  readonly last: RecordPlace;
}

interface RecordPlace {
  offset: number;
  end: number;
  crc: number;
}

/** Returns undefined if the file is gone, is no regular file, or cannot be read or decoded there. */
export function unlessLost<T>(read: () => T): T | undefined {
  try {
    return unlessMalformed(read);
  } catch (error) {
    if (['ENOENT', 'ESTALE', 'EIO', 'EISDIR', 'ESPIPE', 'ENXIO', 'ELOOP'].includes(errorCode(error) ?? '')) {
      return undefined;
    }
    throw error;
  }
}

function readHead(frames: Frames): Head | undefined {
  if (!frames.read(0) || frames.type !== recordType.crc) {
    return undefined;
  }
  return readMetadata(frames, frames.end, frames.crc);
}

function readMetadata(frames: Frames, offset: number, startCrc: number): Head | undefined {
  if (!frames.read(offset) || frames.type !== recordType.metadata || !frames.continues(startCrc)) {
    return undefined;
  }
  const { nodeID, clusterID } = Metadata.decode(frames.data);
  const last = { offset, end: frames.end, crc: frames.crc };
  return { identity: { memberId: nodeID, clusterId: clusterID }, startCrc, last };
}

/** One file of the WAL or a piece of it, up to its first record that is missing, half written or damaged. */
export class Segment {
  readonly path: string;
  readonly seq: number;
  readonly identity: MemberIdentity;
  readonly entries = new EntryRun();
  readonly snapshots: walpb.Snapshot[] = [];
  commit = 0;
  modifiedMs = 0;
  readonly #open: () => number;
  /** The offsets between which the piece lies. */
  readonly #start: number;
  #end = offsetMax;
  readonly #startCrc: number;
  readonly #last: RecordPlace;
  readonly #fields = new Fields();
  /** Reads single entries. Its window may end in records that were not written yet, so a scan drops it. */
  #singles: Frames | undefined;

  private constructor(path: string, seq: number, open: () => number, head: Head, start = 0) {
    this.path = path;
    this.seq = seq;
    this.identity = head.identity;
    this.#open = open;
    this.#start = start;
    this.#startCrc = head.startCrc;
    this.#last = head.last;
  }

  /** Reads only the head. Returns undefined if that is not the head of a WAL segment. @throws ErrnoException */
  static open(path: string, seq: number, descriptors: Descriptors): Segment | undefined {
    const open = () => descriptors.get(path);
    const head = unlessLost(() => readHead(new Frames(open, headBytes)));
    return head && new Segment(path, seq, open, head);
  }

  get scannedBytes(): number {
    return this.#last.end - this.#start;
  }

  get endsFile(): boolean {
    return this.#end === offsetMax;
  }

  /** The bytes of a piece that was cut off, before its scan. */
  get pieceBytes(): number {
    return this.#end - this.#start;
  }

  /**
   * Cuts off the last records before the first scan, so that they can be scanned without the others. It follows only
   * the lengths of records, which takes a fifth of the time of a scan.
   * @returns a piece of a little more than `bytes`; undefined if the file is shorter
   */
  cutTail(bytes: number): Segment | undefined {
    const frames = new Frames(this.#open, windowBytes);
    const cuts: RecordPlace[] = [];
    const step = bytes / cutsPerTail;
    unlessLost(() => {
      for (let offset = frames.skip(this.#last.end, step); offset < offsetMax && frames.read(offset);) {
        cuts.push({ offset, end: frames.end, crc: frames.crc });
        offset = frames.skip(frames.end, step);
      }
    });
    const end = cuts.at(-1)?.end ?? 0;
    const last = cuts.findLast((cut) => cut.end + bytes <= end);
    if (last === undefined) {
      return undefined;
    }
    this.#end = last.end;
    const head = { identity: this.identity, startCrc: last.crc, last };
    return new Segment(this.path, this.seq, this.#open, head, last.end);
  }

  /** The checksums run through all files, so this proves that `older` was scanned to its end, and is of this log. */
  continues(older: Segment): boolean {
    return this.seq === older.seq + (older.endsFile ? 1 : 0) && this.#startCrc === older.#last.crc;
  }

  /** False once the file was removed, or its last scanned record replaced. */
  isUnchanged(): boolean {
    const { offset, crc } = this.#last;
    const frames = new Frames(this.#open, headBytes);
    return unlessLost(() => frames.read(offset)) === true && frames.crc === crc;
  }

  /** Scans the records that were appended since the last call. */
  scan(): void {
    this.#singles = undefined;
    const frames = new Frames(this.#open, windowBytes);
    unlessLost(() => {
      while (this.#last.end < this.#end && this.#scanRecord(frames)) {}
    });
    this.modifiedMs = unlessLost(() => fstatSync(this.#open()).mtimeMs) ?? this.modifiedMs;
  }

  /** Returns the bytes of the records from one scanned entry to another, both included. */
  measure(from: number, to: number): number {
    const { entries } = this;
    return (to < entries.last ? entries.offsetOf(to + 1) : this.#last.end) - entries.offsetOf(from);
  }

  /** @throws LogChangedError */
  *read(from: number, to: number): Generator<Entry, void> {
    const { entries } = this;
    this.#singles ??= new Frames(this.#open, singleWindowBytes);
    const frames =
      from === to ? this.#singles : new Frames(this.#open, Math.min(windowBytes, this.measure(from, to)));
    const fields = this.#fields;
    for (let index = from; index <= to; index += 1) {
      const isRead =
        index >= entries.first && unlessLost(() => frames.read(entries.offsetOf(index))) === true;
      // The scan has verified the data. A file that took this file's name has other checksums.
      if (!isRead || frames.crc !== entries.crcOf(index) || !frames.readData(fields, entryField.data)) {
        throw new LogChangedError(this.path);
      }
      const type = fields.get(entryField.type) as EntryType;
      yield { type, term: fields.get(entryField.term), index, data: frames.cut(fields) };
    }
  }

  #scanRecord(frames: Frames): boolean {
    const last = this.#last;
    if (!frames.read(last.end) || !frames.continues(last.crc) || !this.#add(frames, last.end)) {
      return false;
    }
    last.offset = last.end;
    last.end = frames.end;
    last.crc = frames.crc;
    return true;
  }

  /** The checksum does not cover the type, so the data must fit it. @throws MalformedMessageError */
  #add(frames: Frames, offset: number): boolean {
    switch (frames.type) {
      case recordType.entry:
        return this.#addEntry(frames, offset);
      case recordType.hardState:
        return this.#addHardState(frames);
      case recordType.snapshot:
        this.snapshots.push(walpb.Snapshot.decode(frames.data));
        return true;
      default:
        return false;
    }
  }

  /** A hard state would have its term as the type, and its vote as the term. */
  #addEntry(frames: Frames, offset: number): boolean {
    const fields = this.#fields;
    if (!frames.readData(fields, entryField.data)) {
      return false;
    }
    const type = fields.get(entryField.type);
    const term = fields.get(entryField.term);
    const index = fields.get(entryField.index);
    const isPossibleType = type === EntryType.EntryNormal || fields.start < fields.end;
    if (!isPossibleType || !Number.isSafeInteger(index) || index <= this.commit) {
      return false;
    }
    const isRare = type !== EntryType.EntryNormal || !usualTags.has(frames.peek(fields));
    this.entries.add(index, term, offset, frames.crc, isRare);
    return true;
  }

  /** An entry would have data, or its type 0 as the term. */
  #addHardState(frames: Frames): boolean {
    const fields = this.#fields;
    const isHardState =
      frames.readData(fields, hardStateField.none) && fields.end === 0 && fields.get(hardStateField.term) > 0;
    if (isHardState) {
      this.commit = Math.max(this.commit, fields.get(hardStateField.commit));
    }
    return isHardState;
  }
}
