import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Entry } from '../../../../proto/generated/raftpb.js';
import { findSegments, type SegmentName } from '../../../formats/wal/segment-name.js';
import type { MemberIdentity } from '../../../server/member.js';
import { findFirst } from '../../../shared/binary-search.js';
import { OfflineError } from '../../open/errors.js';
import type { CommittedLog, EntryId } from '../committed-log.js';
import { Descriptors } from './descriptors.js';
import { type Layout, layOut } from './layout.js';
import { Segment, unlessLost } from './segment.js';

/** The term of the entries that add the first members. A snapshot of that term comes from a restore. */
const foundingTerm = 1;

/**
 * Opens the WAL in a directory, and scans it back to the newest file with a committed entry.
 * @param clusterId skips the files of other clusters
 * @param tailBytes begins with about this many bytes at the end of the newest file. Damage before that part
 * then shortens the WAL's beginning, not its end, which suits only the WAL of a running member.
 * @throws OfflineError if there is no WAL, ErrnoException
 */
export function openCommittedLog(directory: string, clusterId?: bigint, tailBytes?: number): CommittedLog {
  return new LogFiles(directory, clusterId, tailBytes);
}

class LogFiles implements CommittedLog {
  readonly identity: MemberIdentity;
  readonly #directory: string;
  readonly #descriptors = new Descriptors();
  /** The scanned files, oldest first. */
  readonly #segments: Segment[];
  #newest: Segment;
  /** The unscanned piece of the oldest of these files. */
  #head: Segment | undefined;
  /** The files before them, oldest first. */
  #older: (SegmentName & { readonly sizeBytes: number })[];
  #layout: Layout;
  #hasEnded = false;

  constructor(directory: string, clusterId: bigint | undefined, tailBytes: number | undefined) {
    this.#directory = directory;
    const names = findSegments(readdirSync(directory));
    const file = this.#findNewest(names, clusterId);
    const tail = tailBytes === undefined ? undefined : file.cutTail(tailBytes);
    const newest = tail ?? file;
    this.#head = tail && file;
    this.identity = newest.identity;
    this.#newest = newest;
    this.#segments = [newest];
    this.#older = names
      .filter(({ seq }) => seq < newest.seq)
      .map((name) => ({
        ...name,
        sizeBytes: unlessLost(() => statSync(join(directory, name.file)).size) ?? 0,
      }));
    newest.scan();
    this.#layout = layOut(this.#segments, []);
    while (this.firstIndex > this.lastIndex && this.extendBack()) {}
  }

  get firstIndex(): number {
    return this.#layout.firstIndex;
  }

  get lastIndex(): number {
    return this.#layout.lastIndex;
  }

  get hasBeginning(): boolean {
    return this.#layout.parts[0]?.first === 1 && !this.beginsWithRestore;
  }

  get beginsWithRestore(): boolean {
    const isRestored = this.snapshots.some(({ index, term }) => index > 0 && term <= foundingTerm);
    return this.#layout.parts[0]?.first === 1 && isRestored;
  }

  get scannedBytes(): number {
    return this.#segments.reduce((sum, { scannedBytes }) => sum + scannedBytes, 0);
  }

  get totalBytes(): number {
    const known = this.scannedBytes + (this.#head?.pieceBytes ?? 0);
    return this.#older.reduce((sum, { sizeBytes }) => sum + sizeBytes, known);
  }

  get fileEnds(): CommittedLog['fileEnds'] {
    return this.#layout.parts
      .filter(({ segment }, at, parts) => segment.seq !== parts[at + 1]?.segment.seq)
      .map(({ last, segment }) => ({ index: last, modifiedMs: segment.modifiedMs }));
  }

  get oldestFileEndMs(): number | undefined {
    const [older] = this.#older;
    return older === undefined
      ? this.#segments.slice(0, -1).find(({ endsFile }) => endsFile)?.modifiedMs
      : unlessLost(() => statSync(join(this.#directory, older.file)).mtimeMs);
  }

  get snapshots(): CommittedLog['snapshots'] {
    return this.#segments.flatMap(({ snapshots }) => snapshots);
  }

  listRareEntries(): number[] {
    return this.#layout.parts.flatMap(({ segment, first, last }) =>
      segment.entries.rare.filter((index) => first <= index && index <= last),
    );
  }

  countNewest(bytes: number): number {
    let [count, leftBytes] = [0, bytes];
    for (const { segment, first, last } of this.#layout.parts.toReversed()) {
      count += findFirst(last + 1 - first, (older) => segment.measure(last - older, last) <= leftBytes);
      leftBytes -= first <= last ? segment.measure(first, last) : 0;
    }
    return count;
  }

  extendBack(): boolean {
    const older = this.#layout.isAfterGap || this.#hasEnded ? undefined : this.#scanOlder();
    this.#head = undefined;
    if (older === undefined) {
      this.#older = [];
      return false;
    }
    const { firstIndex, lastIndex } = this;
    this.#segments.unshift(older);
    this.#layout = layOut(this.#segments, this.#listLast());
    const isExtended = !this.#layout.isAfterGap || this.firstIndex < firstIndex;
    if (this.#layout.isAfterGap) {
      this.#older = [];
    }
    return isExtended || this.lastIndex > lastIndex;
  }

  follow(applied?: EntryId): boolean {
    this.#hasEnded ||= !this.#scanNewer();
    if (this.#hasEnded) {
      return false;
    }
    const layout = layOut(this.#segments, [...this.#listLast(), ...(applied === undefined ? [] : [applied])]);
    this.#hasEnded = layout.firstIndex > this.firstIndex || layout.lastIndex < this.lastIndex;
    this.#layout = this.#hasEnded ? this.#layout : layout;
    return !this.#hasEnded;
  }

  *read(from: number, to: number): Generator<Entry, void> {
    if (from <= to && (from < this.firstIndex || to > this.lastIndex)) {
      throw new RangeError(`entries ${from} to ${to} are not in the WAL`);
    }
    for (const { segment, first, last } of this.#layout.parts) {
      if (Math.max(from, first) <= Math.min(to, last)) {
        yield* segment.read(Math.max(from, first), Math.min(to, last));
      }
    }
  }

  close(): void {
    this.#descriptors.closeAll();
  }

  /** The files may not show yet that the last entry is committed. */
  #listLast(): EntryId[] {
    const { lastIndex: index, lastTerm: term } = this.#layout;
    return term === undefined ? [] : [{ index, term }];
  }

  #open({ file, seq }: SegmentName): Segment | undefined {
    return Segment.open(join(this.#directory, file), seq, this.#descriptors);
  }

  /** Also returns undefined if the file belongs to another member. */
  #openOwn(name: SegmentName): Segment | undefined {
    const segment = this.#open(name);
    const { memberId, clusterId } = this.identity;
    const isOwn = segment?.identity.memberId === memberId && segment.identity.clusterId === clusterId;
    return isOwn ? segment : undefined;
  }

  #findNewest(names: readonly SegmentName[], clusterId: bigint | undefined): Segment {
    let foreign: Segment | undefined;
    for (const name of names.toReversed()) {
      const segment = this.#open(name);
      if (segment !== undefined && segment.identity.clusterId === (clusterId ?? segment.identity.clusterId)) {
        return segment;
      }
      foreign ??= segment;
    }
    if (foreign !== undefined) {
      const id = foreign.identity.clusterId.toString(16);
      throw new OfflineError(`the WAL in ${this.#directory} belongs to another cluster, ${id}`);
    }
    throw new OfflineError(`${this.#directory} has no readable file of a write-ahead log`);
  }

  #scanOlder(): Segment | undefined {
    const [oldest = this.#newest] = this.#segments;
    if (this.#head !== undefined) {
      this.#head.scan();
      return oldest.continues(this.#head) ? this.#head : undefined;
    }
    const candidates = this.#older.filter(({ seq }) => seq === oldest.seq - 1);
    this.#older = this.#older.filter(({ seq }) => seq < oldest.seq - 1);
    for (const name of candidates) {
      const segment = this.#openOwn(name);
      segment?.scan();
      if (segment !== undefined && oldest.continues(segment)) {
        return segment;
      }
    }
    return undefined;
  }

  /** @returns false if scanned files are gone, or the newer files do not continue them */
  #scanNewer(): boolean {
    // A name may refer to a different file by now.
    this.#descriptors.closeAll();
    // etcd completes a file before it names the next, so the list comes before the scan.
    const names = findSegments(unlessLost(() => readdirSync(this.#directory)) ?? []);
    // etcd purges the oldest file first.
    if (this.#segments[0]?.isUnchanged() !== true || !this.#newest.isUnchanged()) {
      return false;
    }
    this.#newest.scan();
    for (const name of names) {
      const next = name.seq > this.#newest.seq ? this.#openOwn(name) : undefined;
      if (next?.continues(this.#newest) === false) {
        return false;
      }
      if (next !== undefined) {
        next.scan();
        this.#segments.push(next);
        this.#newest = next;
      }
    }
    return true;
  }
}
