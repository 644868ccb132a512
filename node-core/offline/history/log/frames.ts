import { fstatSync } from 'node:fs';
import * as walpb from '../../../../proto/generated/walpb.js';
import { frameHeaderBytes, readFrameHeader } from '../../../formats/wal/record.js';
import { readBytes } from '../../open/database-file.js';

/** etcd refuses a request of more than 10 MB by default. The bound keeps a damaged length from taking the memory. */
const recordBytesMax = 128 << 20;

/** Reads the records of a file that may grow or vanish. It does not verify their checksums. */
export class Frames {
  /** The offset after the last record that was read. */
  end = 0;
  readonly #open: () => number;
  readonly #room: Uint8Array;
  #window: Uint8Array = new Uint8Array(0);
  #view: DataView = new DataView(this.#window.buffer);
  #windowStart = 0;

  /** @param open returns the file's descriptor */
  constructor(open: () => number, windowBytes: number) {
    this.#open = open;
    this.#room = Buffer.allocUnsafe(windowBytes);
  }

  /**
   * @returns undefined if no whole record is there. The data is valid until the next call.
   * @throws MalformedMessageError, ErrnoException
   */
  read(offset: number): walpb.Record | undefined {
    if (!this.#load(offset, frameHeaderBytes)) {
      return undefined;
    }
    const header = readFrameHeader(this.#view, offset - this.#windowStart);
    if (typeof header === 'string' || header.recordBytes > recordBytesMax) {
      return undefined;
    }
    const frameBytes = frameHeaderBytes + header.recordBytes + header.paddingBytes;
    if (!this.#load(offset, frameBytes)) {
      return undefined;
    }
    this.end = offset + frameBytes;
    const start = offset - this.#windowStart + frameHeaderBytes;
    return walpb.Record.decode(this.#window.subarray(start, start + header.recordBytes));
  }

  #load(offset: number, length: number): boolean {
    if (offset >= this.#windowStart && offset + length <= this.#windowStart + this.#window.length) {
      return true;
    }
    const descriptor = this.#open();
    if (length <= this.#room.length) {
      this.#window = readBytes(descriptor, offset, this.#room.length, this.#room);
    } else if (offset + length <= fstatSync(descriptor).size) {
      this.#window = readBytes(descriptor, offset, length);
    } else {
      return false;
    }
    this.#view = new DataView(this.#window.buffer, this.#window.byteOffset, this.#window.length);
    this.#windowStart = offset;
    return length <= this.#window.length;
  }
}
