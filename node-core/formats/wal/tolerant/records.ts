/** Finds the records of a segment that match their checksums, also after damage. */

import * as walpb from '../../../../proto/generated/walpb.js';
import { MalformedMessageError } from '../../../../proto/wire.js';
import { crc32c } from '../../checksum/crc32c.js';
import { frameHeaderBytes, readFrameHeader, recordType } from '../record.js';

export interface RecordVisitor {
  /** @param record its data is a view of the segment's bytes */
  record(record: walpb.Record, offset: number): void;
  /** Called before the first good record after damage, with the offset of the damage. */
  damage(offset: number): void;
}

export interface RecordsEnd {
  /** Offset after the last good record. */
  readonly offset: number;
  /** True if anything but zeros follows it. */
  readonly hasRemains: boolean;
}

interface Frame {
  readonly record: walpb.Record;
  readonly end: number;
}

/** Bytes to try in vain for each byte of a segment. Crafted frames would make the search quadratic. */
const effortPerByte = 8;
const typeTag = 0x08;

/**
 * Each checksum continues the previous checksum. So after damage, a record counts once it continues the
 * checksum that is stored in the frame before it, whose own data may be damaged.
 */
export function findRecords(bytes: Uint8Array, visitor: RecordVisitor): RecordsEnd {
  const frames = new Frames(bytes);
  const used = findUsedBytes(bytes);
  let crc: number | undefined;
  let goodEnd = 0;
  let offset = 0;
  while (offset < used && frames.spentBytes < effortPerByte * bytes.length) {
    const frame = frames.read(offset);
    if (frame !== undefined && (offset === 0 ? isChecksum(frame) : continues(frame, crc))) {
      if (offset > goodEnd) {
        visitor.damage(goodEnd);
      }
      visitor.record(frame.record, offset);
      goodEnd = frame.end;
    } else if (frame === undefined || !continues(frames.read(frame.end), frame.record.crc)) {
      crc = undefined;
      offset += frameHeaderBytes;
      continue;
    }
    crc = frame.record.crc;
    offset = frame.end;
  }
  return { offset: goodEnd, hasRemains: goodEnd < used };
}

const isChecksum = ({ record }: Frame): boolean => record.type === recordType.crc;

const continues = (frame: Frame | undefined, crc: number | undefined): boolean =>
  frame !== undefined && crc !== undefined && crc32c(frame.record.data, crc) === frame.record.crc;

class Frames {
  spentBytes = 0;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  read(offset: number): Frame | undefined {
    const start = offset + frameHeaderBytes;
    const header = this.#bytes[start] === typeTag ? readFrameHeader(this.#view, offset) : 'none';
    if (typeof header === 'string' || start + header.recordBytes > this.#bytes.length) {
      return undefined;
    }
    this.spentBytes += header.recordBytes;
    try {
      const record = walpb.Record.decode(this.#bytes.subarray(start, start + header.recordBytes));
      return { record, end: start + header.recordBytes + header.paddingBytes };
    } catch (error) {
      if (error instanceof MalformedMessageError) {
        return undefined;
      }
      throw error;
    }
  }
}

const zeros = Buffer.alloc(1 << 14);

/** Returns the length without the zeros at the end. */
function findUsedBytes(bytes: Uint8Array): number {
  let end = bytes.length;
  while (end >= zeros.length && zeros.equals(bytes.subarray(end - zeros.length, end))) {
    end -= zeros.length;
  }
  while (end > 0 && bytes[end - 1] === 0) {
    end -= 1;
  }
  return end;
}
