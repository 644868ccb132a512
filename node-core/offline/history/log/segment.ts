import { fstatSync } from 'node:fs';
import { Metadata } from '../../../../proto/generated/etcdserverpb.js';
import { Entry } from '../../../../proto/generated/raftpb.js';
import * as walpb from '../../../../proto/generated/walpb.js';
import { crc32c } from '../../../formats/checksum/crc32c.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import { decodeEntry, decodeHardState } from '../../../formats/wal/contents.js';
import { recordType } from '../../../formats/wal/record.js';
import { errorCode } from '../../../ports/disk-error.js';
import type { MemberIdentity } from '../../../server/member.js';
import type { Descriptors } from './descriptors.js';
import { EntryRun } from './entry-run.js';
import { LogChangedError } from './errors.js';
import { Frames } from './frames.js';

const windowBytes = 256 << 10;
const headBytes = 512;
/** Offsets are kept in 32 bits. etcd ends a file after 64 MB and one batch of entries. */
const offsetMax = 2 ** 31;

interface Head {
  readonly identity: MemberIdentity;
  /** The checksum at the end of the file before. */
  readonly startCrc: number;
  readonly last: RecordPlace;
}

interface RecordPlace {
  readonly offset: number;
  readonly end: number;
  readonly crc: number;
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
  const start = frames.read(0);
  if (start?.type !== recordType.crc) {
    return undefined;
  }
  const offset = frames.end;
  const record = frames.read(offset);
  if (record?.type !== recordType.metadata || crc32c(record.data, start.crc) !== record.crc) {
    return undefined;
  }
  const { nodeID, clusterID } = Metadata.decode(record.data);
  const last = { offset, end: frames.end, crc: record.crc };
  return { identity: { memberId: nodeID, clusterId: clusterID }, startCrc: start.crc, last };
}

/** One file of the log, up to its first record that is missing, half written or damaged. */
export class Segment {
  readonly path: string;
  readonly seq: number;
  readonly identity: MemberIdentity;
  readonly entries = new EntryRun();
  readonly snapshots: walpb.Snapshot[] = [];
  commit = 0;
  modifiedMs = 0;
  readonly #open: () => number;
  readonly #startCrc: number;
  #last: RecordPlace;

  private constructor(path: string, seq: number, open: () => number, head: Head) {
    this.path = path;
    this.seq = seq;
    this.identity = head.identity;
    this.#open = open;
    this.#startCrc = head.startCrc;
    this.#last = head.last;
  }

  /** Reads only the head. Returns undefined if that is not one of a log. @throws ErrnoException */
  static open(path: string, seq: number, descriptors: Descriptors): Segment | undefined {
    const open = () => descriptors.get(path);
    const head = unlessLost(() => readHead(new Frames(open, headBytes)));
    return head && new Segment(path, seq, open, head);
  }

  get scannedBytes(): number {
    return this.#last.end;
  }

  /** The checksums run through all files, so this proves that `older` was scanned to its end, and is of this log. */
  continues(older: Segment): boolean {
    return this.seq === older.seq + 1 && this.#startCrc === older.#last.crc;
  }

  /** False once the file was removed, or its last scanned record replaced. */
  isUnchanged(): boolean {
    const { offset, crc } = this.#last;
    return unlessLost(() => new Frames(this.#open, headBytes).read(offset)?.crc) === crc;
  }

  /** Scans the records after those of the last call. */
  scan(): void {
    const frames = new Frames(this.#open, windowBytes);
    unlessLost(() => {
      while (this.#last.end < offsetMax && this.#scanRecord(frames)) {}
    });
    this.modifiedMs = unlessLost(() => fstatSync(this.#open()).mtimeMs) ?? this.modifiedMs;
  }

  /** @throws LogChangedError */
  *read(from: number, to: number): Generator<Entry, void> {
    const { entries } = this;
    const end = to < entries.last ? entries.offsetOf(to + 1) : this.#last.end;
    const frames = new Frames(this.#open, Math.min(windowBytes, end - entries.offsetOf(from)));
    for (let index = from; index <= to; index += 1) {
      const record = unlessLost(() => frames.read(entries.offsetOf(index)));
      // The scan has verified the data. A file that took this one's name has other checksums.
      if (index < entries.first || record?.crc !== entries.crcOf(index)) {
        throw new LogChangedError(this.path);
      }
      yield Entry.decode(record.data);
    }
  }

  #scanRecord(frames: Frames): boolean {
    const offset = this.#last.end;
    const record = frames.read(offset);
    if (record === undefined || crc32c(record.data, this.#last.crc) !== record.crc) {
      return false;
    }
    const isKnown = this.#add(record, offset);
    if (isKnown) {
      this.#last = { offset, end: frames.end, crc: record.crc };
    }
    return isKnown;
  }

  /** The checksum does not cover the type, so the data must fit it. @throws MalformedMessageError */
  #add({ type, data, crc }: walpb.Record, offset: number): boolean {
    if (type === recordType.entry) {
      const entry = decodeEntry(data);
      const isPossible = entry.index > this.commit && Number.isSafeInteger(entry.index);
      if (isPossible) {
        this.entries.add(entry, offset, crc);
      }
      return isPossible;
    }
    if (type === recordType.hardState) {
      this.commit = Math.max(this.commit, decodeHardState(data).commit);
    } else if (type === recordType.snapshot) {
      this.snapshots.push(walpb.Snapshot.decode(data));
    }
    return type === recordType.hardState || type === recordType.snapshot;
  }
}
