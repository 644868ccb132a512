/** One file of the WAL, named `<seq>-<index>.wal`. Both numbers have 16 hexadecimal digits. */
export interface SegmentName {
  readonly file: string;
  /** 0 for the first segment of the WAL, then one more for each. */
  readonly seq: number;
  /** Index that the next entry had when the segment was begun; 0 for the first segment. */
  readonly index: number;
}

const pattern = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/;

/** Name of the file that reserves space for the next segment; etcd uses the same name. */
export const reservedFile = '0.tmp';

export function segmentName(seq: number, index: number): SegmentName {
  const digits = (value: number) => value.toString(16).padStart(16, '0');
  return { file: `${digits(seq)}-${digits(index)}.wal`, seq, index };
}

/** Finds the segments among the file names of a directory, oldest first. Other files are ignored. */
export function findSegments(names: readonly string[]): SegmentName[] {
  return names
    .flatMap((file) => {
      const [, seq, index] = pattern.exec(file) ?? [];
      return seq === undefined || index === undefined
        ? []
        : [{ file, seq: Number.parseInt(seq, 16), index: Number.parseInt(index, 16) }];
    })
    .sort((a, b) => a.seq - b.seq);
}

/** Returns the newest segments that follow each other without a gap. */
export function contiguousTail(segments: readonly SegmentName[]): readonly SegmentName[] {
  const gap = segments.findLastIndex((segment, i) => i > 0 && segments[i - 1]?.seq !== segment.seq - 1);
  return gap < 0 ? segments : segments.slice(gap);
}

/** Leaves out the segments that end before an entry. */
export function segmentsFrom(segments: readonly SegmentName[], index: number): readonly SegmentName[] {
  return segments.slice(
    Math.max(
      0,
      segments.findLastIndex((segment) => segment.index <= index),
    ),
  );
}
