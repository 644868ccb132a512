/** Finds the records of a write-ahead log. It shares no code with the readers that it helps to judge. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';

export interface LogRecord {
  /** Offsets of its frame in the segment, without the padding. */
  readonly start: number;
  readonly end: number;
  /** Undefined for a record that is no entry. */
  readonly index: number | undefined;
}

/** Returns the paths, oldest first. */
export const listSegments = (directory: string): readonly string[] =>
  readdirSync(directory)
    .filter((name) => name.endsWith('.wal'))
    .sort()
    .map((name) => join(directory, name));

/** Lists the records of a sound segment. */
export function readLogRecords(segment: Buffer): readonly LogRecord[] {
  const records: LogRecord[] = [];
  for (let start = 0; start + 8 <= segment.length && segment.readUInt32LE(start) > 0;) {
    const end = start + 8 + segment.readUInt32LE(start);
    records.push({ start, end, index: readEntryIndex(segment.subarray(start + 8, end)) });
    start = Math.ceil(end / 8) * 8;
  }
  return records;
}

/** A record has the fields 1 type, 2 checksum and 3 data. An entry has the type 2, and its index in field 3. */
function readEntryIndex(record: Buffer): number | undefined {
  let at = 0;
  const readVarint = (): number => {
    let value = 0;
    for (let scale = 1, byte = 0x80; byte >= 0x80; scale *= 0x80) {
      byte = record.readUInt8(at++);
      value += (byte & 0x7f) * scale;
    }
    return value;
  };
  const readUpTo = (tag: number): number => {
    while (readVarint() !== tag) {
      readVarint();
    }
    return readVarint();
  };
  if (readUpTo(0x08) !== 2) {
    return undefined;
  }
  readUpTo(0x1a);
  return readUpTo(0x18);
}
