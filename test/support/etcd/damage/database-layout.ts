/** Finds the pages and records of a sound bbolt file. It shares no code with the readers that it helps to judge. */

export const pageBytes = 4096;

export interface StoredRecord {
  readonly bucket: string;
  readonly key: Buffer;
  /** Offsets of its value in the file. */
  readonly start: number;
  readonly end: number;
}

export interface DatabaseLayout {
  /** 0 or 1. */
  readonly newestMeta: number;
  /** The pages that the newest transaction uses, with overflow pages and without meta pages. */
  readonly pages: readonly number[];
  readonly records: readonly StoredRecord[];
  /** `consistent_index`. */
  readonly index: number;
}

/** @throws RangeError for most damaged files */
export function readDatabaseLayout(file: Buffer): DatabaseLayout {
  const number = (offset: number) => Number(file.readBigUInt64LE(offset));
  const newestMeta = number(pageBytes + 64) > number(64) ? 1 : 0;
  const pages: number[] = [];
  const records: StoredRecord[] = [];
  const visitPage = (id: number, bucket: string): void => {
    if (id < 2 || number(id * pageBytes) !== id || pages.includes(id)) {
      throw new RangeError(`page ${id} is damaged`);
    }
    const overflow = file.readUInt16LE(id * pageBytes + 12);
    pages.push(...Array.from({ length: overflow + 1 }, (_, more) => id + more));
    visitElements(id * pageBytes, bucket);
  };
  const visitElements = (page: number, bucket: string): void => {
    for (let index = 0; index < file.readUInt16LE(page + 10); index += 1) {
      const element = page + 16 + 16 * index;
      if (file.readUInt16LE(page + 8) === 1) {
        visitPage(number(element + 8), bucket);
        continue;
      }
      const keyStart = element + file.readUInt32LE(element + 4);
      const start = keyStart + file.readUInt32LE(element + 8);
      const key = file.subarray(keyStart, start);
      if (file.readUInt32LE(element) === 0) {
        records.push({ bucket, key, start, end: start + file.readUInt32LE(element + 12) });
      } else if (number(start) === 0) {
        visitElements(start + 16, key.toString());
      } else {
        visitPage(number(start), key.toString());
      }
    }
  };
  visitPage(number(newestMeta * pageBytes + 32), '');
  const counter = records.find(({ key }) => key.toString() === 'consistent_index');
  return { newestMeta, pages, records, index: counter ? Number(file.readBigUInt64BE(counter.start)) : 0 };
}
