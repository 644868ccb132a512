import * as raftpb from '../../../proto/generated/raftpb.js';
import * as walpb from '../../../proto/generated/walpb.js';
import { MalformedMessageError } from '../../../proto/wire.js';
import { WalCorruptError, WalSnapshotMissingError } from './errors.js';
import { recordType } from './record.js';
import type { TornTail, WalContents } from './types.js';

/** Position of a record, for error messages. */
export interface RecordPosition {
  /** Path of the segment. */
  readonly path: string;
  readonly offset: number;
}

interface PlacedSnapshot {
  readonly snapshot: walpb.Snapshot;
  readonly place: RecordPosition;
}

/** Collects the content of the WAL from its records, in the order they were written. */
export class ContentsBuilder {
  #metadata: Uint8Array | undefined;
  #hardState = raftpb.HardState.create();
  readonly #snapshots: PlacedSnapshot[] = [];
  /** The latest run of entries with consecutive indices. */
  #run: raftpb.Entry[] = [];
  #runPlace: RecordPosition = { path: '', offset: 0 };
  #lastIndex = 0;
  /**
   * A snapshot from a leader that replaces this WAL, because the WAL holds another entry at its index. It
   * counts once a hard state says that its index was committed.
   */
  #replacement: walpb.Snapshot | undefined;
  readonly #firstPath: string;

  /** @param firstPath path of the oldest segment, for error messages */
  constructor(firstPath: string) {
    this.#firstPath = firstPath;
  }

  /** Index of the last entry or snapshot written. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** @throws WalCorruptError */
  add(record: walpb.Record, place: RecordPosition): void {
    try {
      this.#add(record, place);
    } catch (error) {
      throw error instanceof MalformedMessageError ? damageAt(place, error.message) : error;
    }
  }

  #add(record: walpb.Record, place: RecordPosition): void {
    switch (record.type) {
      case recordType.metadata:
        this.#setMetadata(record.data, place);
        return;
      case recordType.entry:
        this.#addEntry(decodeEntry(record.data), place);
        return;
      case recordType.hardState:
        this.#hardState = decodeHardState(record.data);
        this.#dropReplaced();
        return;
      case recordType.snapshot:
        this.#addSnapshot(walpb.Snapshot.decode(record.data), place);
        return;
      case recordType.crc:
        return;
      default:
        throw damageAt(place, `a record is of type ${record.type}, which no etcd writes`);
    }
  }

  #setMetadata(metadata: Uint8Array, place: RecordPosition): void {
    if (this.#metadata !== undefined && Buffer.compare(this.#metadata, metadata) !== 0) {
      throw damageAt(place, 'the metadata differs from that of the previous segment');
    }
    this.#metadata = metadata;
  }

  /** An entry whose index exists already replaces that entry and all after it (Raft paper, figure 7). */
  #addEntry(entry: raftpb.Entry, place: RecordPosition): void {
    const first = this.#run[0]?.index ?? entry.index;
    const position = entry.index - first;
    if (position <= 0 || position > this.#run.length) {
      this.#run = [entry];
      this.#runPlace = place;
    } else {
      this.#run.length = position;
      this.#run.push(entry);
    }
    this.#lastIndex = entry.index;
    if (entry.index <= (this.#replacement?.index ?? 0) + 1) {
      this.#replacement = undefined;
    }
  }

  #addSnapshot(snapshot: walpb.Snapshot, place: RecordPosition): void {
    this.#snapshots.push({ snapshot, place });
    this.#lastIndex = Math.max(this.#lastIndex, snapshot.index);
    const held = this.#run[snapshot.index - (this.#run[0]?.index ?? 0)];
    if (held !== undefined && held.term !== snapshot.term) {
      this.#replacement = snapshot;
    }
  }

  /** Drops the entries after a snapshot that belong to the log before it. They never follow its last entry. */
  #dropReplaced(): void {
    const { index } = this.#replacement ?? { index: Number.POSITIVE_INFINITY };
    if (this.#hardState.commit >= index) {
      this.#run.length = index + 1 - (this.#run[0]?.index ?? 0);
      this.#replacement = undefined;
    }
  }

  /**
   * Returns the WAL from the newest snapshot record at or before `after`, or from the oldest record without
   * `after`. As in etcd, a snapshot record counts only if its index was committed.
   * @throws WalSnapshotMissingError, WalCorruptError
   */
  finish(after: walpb.Snapshot | undefined, directory: string, torn: TornTail | undefined): WalContents {
    if (this.#metadata === undefined) {
      throw new WalCorruptError(
        this.#firstPath,
        0,
        'neither this segment nor a later one has a metadata record',
      );
    }
    const committed = this.#snapshots.filter(({ snapshot }) => snapshot.index <= this.#hardState.commit);
    const start =
      after === undefined
        ? committed[0]
        : committed.findLast(({ snapshot }) => snapshot.index <= after.index);
    if (start === undefined) {
      throw new WalSnapshotMissingError(directory, after?.index ?? 0, committed[0]?.snapshot.index);
    }
    requireSameTerm(start, after);
    return {
      metadata: this.#metadata,
      hardState: this.#hardState,
      start: start.snapshot,
      entries: this.#entriesAfter(start.snapshot.index),
      snapshots: committed.map(({ snapshot }) => snapshot),
      torn,
    };
  }

  #entriesAfter(index: number): readonly raftpb.Entry[] {
    const first = this.#run[0]?.index ?? index + 1;
    if (first > index + 1) {
      throw damageAt(this.#runPlace, `entries ${index + 1} to ${first - 1} are missing before it`);
    }
    return this.#run.slice(index + 1 - first);
  }
}

/**
 * Checks the fields, because the checksum does not cover a record's type. A flipped bit there turns a hard
 * state into an entry: its term becomes the entry's type, and its vote, a 64-bit member id, becomes the
 * entry's term.
 */
export function decodeEntry(data: Uint8Array): raftpb.Entry {
  const entry = raftpb.Entry.decode(data);
  const possible =
    entry.type === raftpb.EntryType.EntryNormal ||
    entry.type === raftpb.EntryType.EntryConfChangeV2 ||
    (entry.type === raftpb.EntryType.EntryConfChange && entry.data.length > 0);
  if (!possible || !Number.isSafeInteger(entry.term)) {
    throw new MalformedMessageError(`the record of entry ${entry.index} does not hold an entry`);
  }
  return entry;
}

/**
 * Checks that nothing but a hard state was decoded: a flipped bit in the type can turn an entry into a hard
 * state, and an entry's payload is no field of a hard state.
 */
export function decodeHardState(data: Uint8Array): raftpb.HardState {
  const hardState = raftpb.HardState.decode(data);
  if (raftpb.HardState.encode(hardState).length !== data.length) {
    throw new MalformedMessageError('the record of a hard state does not hold one');
  }
  return hardState;
}

/** etcd up to 3.4 does not store the term in its database: then it is 0 in `after`. */
function requireSameTerm({ snapshot, place }: PlacedSnapshot, after: walpb.Snapshot | undefined): void {
  if (snapshot.index === after?.index && after.term > 0 && snapshot.term !== after.term) {
    const terms = `term ${snapshot.term}, but term ${after.term} in the database`;
    throw damageAt(place, `the snapshot record at index ${snapshot.index} has ${terms}`);
  }
}

function damageAt(place: RecordPosition, damage: string): WalCorruptError {
  return new WalCorruptError(place.path, place.offset, damage);
}
