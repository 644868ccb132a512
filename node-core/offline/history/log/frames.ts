import { fstatSync } from 'node:fs';
import { crc32cOfView } from '../../../formats/checksum/crc32c.js';
import { frameHeaderBytes, readFrameHeader } from '../../../formats/wal/record.js';
import { readBytes } from '../../open/database-file.js';
import { Fields } from './fields.js';

/** etcd refuses a request of more than 10 MB by default. The bound keeps a damaged length from taking the memory. */
const recordBytesMax = 128 << 20;

/** The fields of `walpb.Record`. */
const field = { type: 1, crc: 2, data: 3 } as const;

/** Reads the records of a file that may grow or vanish. Its members describe the last record that was read. */
export class Frames {
  /** The offset after the record. */
  end = 0;
  readonly #record = new Fields();
  readonly #open: () => number;
  readonly #room: Uint8Array;
  #window: Uint8Array = new Uint8Array(0);
  #view: DataView = new DataView(this.#window.buffer);
  #windowStart = 0;

  /** @param open returns the file's descriptor */
  constructor(open: () => number, windowBytes: number) {
    this.#open = open;
    this.#room = new Uint8Array(windowBytes);
  }

  get type(): number {
    return this.#record.get(field.type);
  }

  get crc(): number {
    return this.#record.get(field.crc);
  }

  /** Valid until the next record is read. */
  get data(): Uint8Array {
    return this.cut(this.#record);
  }

  /** Returns the field of bytes of a message in the record. */
  cut({ start, end }: Fields): Uint8Array {
    return this.#window.subarray(start, end);
  }

  /** Returns the first byte of that field, or 0 if it is empty. */
  peek({ start, end }: Fields): number {
    return start < end ? this.#view.getUint8(start) : 0;
  }

  /** Returns true if the record's checksum follows from its data, and from the checksum before it. */
  continues(crc: number): boolean {
    return crc32cOfView(this.#view, this.#record.start, this.#record.end, crc) === this.crc;
  }

  /** Reads the record's data as a message. See `Fields.read`. */
  readData(into: Fields, bytesField: number): boolean {
    return into.read(this.#window, this.#record.start, this.#record.end, bytesField);
  }

  /**
   * @returns false if no whole record is there
   * @throws ErrnoException
   */
  read(offset: number): boolean {
    if (!this.#load(offset, frameHeaderBytes)) {
      return false;
    }
    const header = readFrameHeader(this.#view, offset - this.#windowStart);
    if (typeof header === 'string' || header.recordBytes > recordBytesMax) {
      return false;
    }
    const recordBytes = header.recordBytes | 0;
    const frameBytes = frameHeaderBytes + recordBytes + header.paddingBytes;
    if (!this.#load(offset, frameBytes)) {
      return false;
    }
    this.end = offset + frameBytes;
    const start = offset - this.#windowStart + frameHeaderBytes;
    return this.#record.read(this.#window, start, start + recordBytes, field.data);
  }

  /**
   * Passes over records by their lengths, without reading them.
   * @returns the offset of the first record that begins `bytes` or more after `offset`, or the offset of the
   * first non-record
   */
  skip(offset: number, bytes: number): number {
    let at = offset;
    while (at < offset + bytes && this.#load(at, frameHeaderBytes)) {
      const header = readFrameHeader(this.#view, at - this.#windowStart);
      if (typeof header === 'string' || header.recordBytes > recordBytesMax) {
        break;
      }
      at += frameHeaderBytes + header.recordBytes + header.paddingBytes;
    }
    return at;
  }

  #load(offset: number, length: number): boolean {
    if (offset >= this.#windowStart && offset + length <= this.#windowStart + this.#window.length) {
      return true;
    }
    const descriptor = this.#open();
    if (length <= this.#room.length) {
      this.#window = readBytes(descriptor, offset, this.#room.length, this.#room);
    } else if (offset + length <= fstatSync(descriptor).size) {
      this.#window = readBytes(descriptor, offset, length, new Uint8Array(length));
    } else {
      return false;
    }
    this.#view = new DataView(this.#window.buffer, this.#window.byteOffset, this.#window.length);
    this.#windowStart = offset;
    return length <= this.#window.length;
  }
}
