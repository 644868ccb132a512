import { join } from 'node:path';
import { Metadata } from '../../../../proto/generated/etcdserverpb.js';
import { Entry } from '../../../../proto/generated/raftpb.js';
import type { ClusterMember } from '../../../formats/membership/member-json.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import { findSegments, segmentsFrom } from '../../../formats/wal/segment-name.js';
import { walSegmentBytes } from '../../../formats/wal/segment-size.js';
import type { EntryPlaces } from '../../../formats/wal/tolerant/entry-places.js';
import { readSegmentMetadata, type ScannedLog, scanLog } from '../../../formats/wal/tolerant/scan.js';
import type { MemberIdentity } from '../../../server/member.js';
import { OfflineError } from '../../open/errors.js';
import type { Extent, SourceFile, SourceFiles } from '../files.js';
import type { RaftSnapshot } from './raft-snapshots.js';

export interface LogSources {
  readonly files: SourceFiles;
  readonly directory: string;
  readonly names: readonly string[];
  readonly snapshots: readonly RaftSnapshot[];
  /** The last entry that the member's database has, and its members. */
  readonly stored: { readonly index: number; readonly members: readonly ClusterMember[] };
  /** The entries before it are left out. */
  readonly firstIndex: number;
  readonly onProgress: (share: number) => void;
}

export interface LoggedEntry {
  readonly position: number;
  readonly entry: Entry;
  /** Finds a part of the entry's data in the files. */
  locate(part: Uint8Array): Extent;
}

const windowBytes = 256 << 10;

export class MemberLog {
  readonly directory: string;
  /**
   * All entries count, as in a rescue: the leader may have acknowledged an entry whose commit this member has
   * not stored.
   */
  readonly entries: EntryPlaces;
  readonly identity: MemberIdentity | undefined;
  readonly damage: string[] = [];
  /** The last entry that any file of the member shows to have existed. */
  readonly knownIndex: number;
  /** True if there is evidence that the member received more than the WAL has. */
  readonly isEndLost: boolean;
  /** True if a part of a record follows the last complete record. That alone is no damage. */
  readonly isTorn: boolean;
  readonly hasBeginning: boolean;
  /** The newest snapshot from which etcd would start. */
  readonly snapshotIndex: number;
  readonly #segments: readonly SourceFile[];

  constructor(sources: LogSources) {
    const { directory, snapshots, stored } = sources;
    this.directory = directory;
    const { segments, identity } = this.#openSegments(sources);
    this.#segments = segments;
    this.identity = identity;
    const scanned = scanLog(segments, sources.onProgress, sources.firstIndex);
    this.entries = scanned.entries;
    this.damage.push(...scanned.damage);
    const committed = scanned.snapshots.filter(({ index }) => index <= scanned.commit);
    this.snapshotIndex = committed.reduce((most, { index }) => Math.max(most, index), 0);
    const lastIndex = Math.max(this.entries.lastIndex, this.snapshotIndex);
    // etcd saves the file of a snapshot from its leader before the WAL mentions it.
    const accepted = Math.max(scanned.commit, stored.index, snapshots[0]?.index ?? 0);
    this.isTorn = scanned.end === 'torn';
    this.isEndLost = this.#judgeEnd(sources, scanned, lastIndex, accepted);
    this.hasBeginning = scanned.hasBeginning && !snapshots.some(({ term }) => term <= 1);
    this.knownIndex = Math.max(this.entries.lastIndex, accepted);
    this.#checkSnapshot(snapshots);
  }

  /** Reads the entries at the positions `[from, to)`. The data of each is valid until the next is read. */
  *read(from: number, to = this.entries.length): Generator<LoggedEntry, void> {
    let window: Uint8Array = new Uint8Array(0);
    const room = Buffer.allocUnsafeSlow(windowBytes);
    let windowStart = 0;
    let windowFile: SourceFile | undefined;
    for (let position = from; position < to; position += 1) {
      const { segment, offset, length } = this.entries.at(position);
      const file = this.#segments[segment];
      if (file === undefined) {
        throw new OfflineError(`the WAL in ${this.directory} has no entry at position ${position}`);
      }
      if (file !== windowFile || offset < windowStart || offset + length > windowStart + window.length) {
        window = length > windowBytes ? file.read(offset, length) : file.read(offset, windowBytes, room);
        windowStart = offset;
        windowFile = file;
      }
      const bytes = window.subarray(offset - windowStart, offset - windowStart + length);
      const locate = (part: Uint8Array) => ({
        file,
        offset: part.length === 0 ? 0 : offset + part.byteOffset - bytes.byteOffset,
        length: part.length,
      });
      yield { position, entry: Entry.decode(bytes), locate };
    }
  }

  /**
   * If the segments come from several members, uses a member that the database knows, or else the member of
   * the newest segment.
   */
  #openSegments({ files, directory, names, stored, firstIndex }: LogSources) {
    const all = segmentsFrom(findSegments(names), firstIndex).map(({ file: name, seq }) => {
      const file = files.open(join(directory, name));
      const bytes = readSegmentMetadata(file);
      return { file, seq, metadata: bytes && unlessMalformed(() => Metadata.decode(bytes)) };
    });
    const owners = all.flatMap(({ metadata }) => metadata ?? []);
    const owner =
      owners.findLast(({ nodeID }) => stored.members.some(({ id }) => id === nodeID)) ?? owners.at(-1);
    const segments: SourceFile[] = [];
    let lastSeq: number | undefined;
    for (const { file, seq, metadata = owner } of all) {
      if (metadata?.nodeID !== owner?.nodeID || metadata?.clusterID !== owner?.clusterID) {
        this.damage.push(`${file.path} is from another member.`);
        continue;
      }
      if (seq > (lastSeq ?? seq) + 1) {
        this.damage.push(`The WAL lacks a file before ${file.path}.`);
      }
      lastSeq = seq;
      segments.push(file);
    }
    return { segments, identity: owner && { memberId: owner.nodeID, clusterId: owner.clusterID } };
  }

  #judgeEnd(
    { names, directory }: LogSources,
    { end }: ScannedLog,
    lastIndex: number,
    accepted: number,
  ): boolean {
    const newest = this.#segments.at(-1);
    if (newest === undefined) {
      this.damage.push(`The write-ahead log in ${directory} is missing.`);
      return true;
    }
    // A repair shortens the file, and leaves a copy of the torn file.
    const isRepaired = names.some((name) => join(directory, name) === `${newest.path}.broken`);
    const isShort = newest.sizeBytes < walSegmentBytes;
    if (lastIndex < accepted) {
      this.damage.push(
        `The WAL in ${directory} ends at entry ${lastIndex}, but entry ${accepted} was committed.`,
      );
    } else if (isShort && !isRepaired && (end === 'torn' || end === 'unreserved')) {
      this.damage.push(`${newest.path} is cut off at byte ${newest.sizeBytes}.`);
    } else if (!isShort && end === 'unreserved') {
      this.damage.push(`The WAL lacks a file after ${newest.path}, which is full.`);
    } else {
      return end === 'lost';
    }
    return true;
  }

  #checkSnapshot(snapshots: readonly RaftSnapshot[]): void {
    const needed = snapshots.find(({ index }) => index === this.snapshotIndex);
    if (needed !== undefined && needed.contents === undefined) {
      this.damage.push(`${needed.path} does not match its checksum.`);
    }
  }
}
