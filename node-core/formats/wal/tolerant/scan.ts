/** Reads what is left of a damaged WAL. It keeps the places of the entries, not their data. */

import * as walpb from '../../../../proto/generated/walpb.js';
import { MalformedMessageError } from '../../../../proto/wire.js';
import type { ReadNow } from '../../bbolt/file-order.js';
import { decodeEntry, decodeHardState } from '../contents.js';
import { frameHeaderBytes, recordType } from '../record.js';
import { EntryPlaces } from './entry-places.js';
import { findRecords, type RecordsEnd } from './records.js';

export interface SegmentFile {
  readonly path: string;
  readonly sizeBytes: number;
  readonly read: ReadNow;
}

export interface ScannedLog {
  readonly entries: EntryPlaces;
  readonly snapshots: readonly walpb.Snapshot[];
  /** The highest committed index of any hard state. */
  readonly commit: number;
  /** Sentences. */
  readonly damage: readonly string[];
  /**
   * - `clean`: reserved zeros follow the last record.
   * - `torn`: a part of a record follows it, as after any power cut.
   * - `unreserved`: the file ends with a record. etcd leaves that only after a repair, or when it begins the next file.
   * - `lost`: entries may have followed.
   */
  readonly end: 'clean' | 'torn' | 'unreserved' | 'lost';
  /** True if the WAL has the first entries of a cluster that began without keys, and not from a snapshot. */
  readonly hasBeginning: boolean;
}

/** etcd ends a segment after 64 MB and one batch of entries. */
const segmentBytesMax = 256 << 20;
const headBytes = 4096;
const sentencesMax = 20;
/** The term of the entries that add the first members. No leader has it. */
const foundingTerm = 1;

/** Returns the encoded `etcdserverpb.Metadata` at the start of a segment, unless it is damaged. */
export function readSegmentMetadata({ read }: SegmentFile): Uint8Array | undefined {
  let metadata: Uint8Array | undefined;
  findRecords(read(0, headBytes), {
    record: ({ type, data }) => {
      metadata ??= type === recordType.metadata ? data : undefined;
    },
    damage: () => undefined,
  });
  return metadata;
}

/**
 * @param segments of one member, oldest first
 * @param onProgress gets the share that was read, from 0 to 1
 * @param firstIndex leaves out the entries before it
 */
export function scanLog(
  segments: readonly SegmentFile[],
  onProgress: (share: number) => void,
  firstIndex = 0,
): ScannedLog {
  const scan = new LogScan(firstIndex);
  const largest = segments.reduce((most, { sizeBytes }) => Math.max(most, sizeBytes), 0);
  const room = Buffer.allocUnsafeSlow(Math.min(largest, segmentBytesMax));
  let end: ScannedLog['end'] = 'lost';
  for (const [position, { path, sizeBytes, read }] of segments.entries()) {
    onProgress(position / segments.length);
    const bytes = read(0, Math.min(sizeBytes, room.length), room);
    const last = scan.readSegment(path, position, bytes);
    if (position === segments.length - 1) {
      end = scan.judgeEnd(path, last, bytes.length);
    } else if (last.hasRemains) {
      scan.noteDamage(`${path} is damaged from byte ${last.offset} to its end.`);
    }
  }
  const { entries, snapshots, commit, damage } = scan;
  return { entries, snapshots, commit, damage, end, hasBeginning: scan.hasBeginning };
}

class LogScan {
  readonly entries = new EntryPlaces();
  readonly snapshots: walpb.Snapshot[] = [];
  readonly damage: string[] = [];
  commit = 0;
  #crc: number | undefined;
  /** True if the damage may hide the snapshot record with which a restored cluster begins. */
  #isFoundingDamaged = false;
  readonly #firstIndex: number;

  constructor(firstIndex: number) {
    this.#firstIndex = firstIndex;
  }

  get hasBeginning(): boolean {
    const isRestored = this.snapshots.some(({ index, term }) => index > 0 && term <= foundingTerm);
    return this.entries.indexAt(0) === 1 && !isRestored && !this.#isFoundingDamaged;
  }

  readSegment(path: string, segment: number, bytes: Uint8Array): RecordsEnd {
    const damage = (offset: number) => this.noteDamage(`${path} has a damaged record at byte ${offset}.`);
    const record = (found: walpb.Record, offset: number) => {
      if (offset === 0 && found.crc !== (this.#crc ?? found.crc)) {
        this.noteDamage(`${path} does not continue the file before it: records are missing between them.`);
      }
      try {
        this.#add(found, segment, found.data.byteOffset - bytes.byteOffset, offset === 0);
      } catch (error) {
        if (!(error instanceof MalformedMessageError)) {
          throw error;
        }
        damage(offset);
      }
      this.#crc = found.crc;
    };
    return findRecords(bytes, { record, damage });
  }

  judgeEnd(path: string, { offset, hasRemains }: RecordsEnd, sizeBytes: number): ScannedLog['end'] {
    if (offset === 0) {
      this.noteDamage(`${path} has no readable record.`);
    }
    if (this.entries.endsInDamage) {
      return 'lost';
    }
    if (hasRemains) {
      return 'torn';
    }
    return offset + frameHeaderBytes > sizeBytes ? 'unreserved' : 'clean';
  }

  noteDamage(sentence: string): void {
    const { entries } = this;
    this.#isFoundingDamaged ||= entries.length > 0 && entries.at(entries.length - 1).term <= foundingTerm;
    this.#crc = undefined;
    entries.noteDamage();
    if (this.damage.length < sentencesMax) {
      this.damage.push(sentence);
    }
  }

  /** The checksum does not cover the type, so the data must fit it. @throws MalformedMessageError */
  #add({ type, data }: walpb.Record, segment: number, offset: number, isFirst: boolean): void {
    if (type === recordType.entry) {
      const { index, term } = decodeEntry(data);
      requireRecord(index > 0 && Number.isSafeInteger(index));
      if (index >= this.#firstIndex) {
        this.entries.add({ index, term, segment, offset, length: data.length });
      }
    } else if (type === recordType.hardState) {
      const { commit } = decodeHardState(data);
      this.commit = Math.max(this.commit, commit);
      this.entries.commit(commit);
    } else if (type === recordType.snapshot) {
      const snapshot = walpb.Snapshot.decode(data);
      requireRecord(Number.isSafeInteger(snapshot.index) && Number.isSafeInteger(snapshot.term));
      this.snapshots.push(snapshot);
      this.entries.noteSnapshot(snapshot.index, snapshot.term);
    } else {
      requireRecord(type === recordType.metadata ? offset < metadataEndMax : isFirst);
    }
  }
}

/** The metadata follows the checksum record at the start of a segment. */
const metadataEndMax = 48;

function requireRecord(isPossible: boolean): void {
  if (!isPossible) {
    throw new MalformedMessageError('no etcd writes such a record');
  }
}
