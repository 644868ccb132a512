import {
  defaultMaxFrameBytes,
  type ErrorCode,
  Flag,
  FrameType,
  frameHeaderBytes,
} from '../../formats/http2.js';

const firstSlabBytes = 4 << 10;
const slabBytes = 64 << 10;
/** Smaller payloads are copied, because that costs less than another piece to write. */
const copiedBelowBytes = 8 << 10;

/** Collects outgoing frames in few large buffers, so that one turn of the event loop makes one write. */
export class FrameWriter {
  /** The largest payload that the client accepts. */
  maxFrameBytes = defaultMaxFrameBytes;
  #full: Buffer[] = [];
  #fullBytes = 0;
  #slab: Buffer = Buffer.alloc(0);
  /** The written part of the slab ends at `#end`. The part before `#taken` is already in `#full`. */
  #end = 0;
  #taken = 0;

  /** Number of bytes that `take` will return. */
  get byteLength(): number {
    return this.#fullBytes + this.#end - this.#taken;
  }

  /** Returns everything written since the last call. The caller owns the buffers. */
  take(): Buffer[] {
    this.#seal();
    const taken = this.#full;
    this.#full = [];
    this.#fullBytes = 0;
    return taken;
  }

  /** Writes a field block. A block that is larger than a frame continues in CONTINUATION frames. */
  writeHeaders(streamId: number, block: Uint8Array, endStream: boolean): void {
    let flags = endStream ? Flag.END_STREAM : 0;
    let type: number = FrameType.HEADERS;
    let from = 0;
    while (block.length - from > this.maxFrameBytes) {
      this.#frame(type, flags, streamId, block.subarray(from, from + this.maxFrameBytes));
      from += this.maxFrameBytes;
      type = FrameType.CONTINUATION;
      flags = 0;
    }
    this.#frame(type, flags | Flag.END_HEADERS, streamId, from === 0 ? block : block.subarray(from));
  }

  /** @param payload if large, it is not copied: do not change it until it has been written */
  writeData(streamId: number, payload: Uint8Array, endStream: boolean): void {
    const flags = endStream ? Flag.END_STREAM : 0;
    if (payload.length < copiedBelowBytes) {
      this.#frame(FrameType.DATA, flags, streamId, payload);
      return;
    }
    this.#header(payload.length, 0, FrameType.DATA, flags, streamId);
    this.#seal();
    this.#full.push(Buffer.from(payload.buffer, payload.byteOffset, payload.length));
    this.#fullBytes += payload.length;
  }

  writeResetStream(streamId: number, code: ErrorCode): void {
    this.#header(4, 4, FrameType.RST_STREAM, 0, streamId);
    this.#uint32(code);
  }

  writeSettings(values: readonly (readonly [id: number, value: number])[]): void {
    this.#header(values.length * 6, values.length * 6, FrameType.SETTINGS, 0, 0);
    for (const [id, value] of values) {
      this.#end = this.#slab.writeUInt16BE(id, this.#end);
      this.#uint32(value);
    }
  }

  writeSettingsAck(): void {
    this.#header(0, 0, FrameType.SETTINGS, Flag.ACK, 0);
  }

  writePing(payload: Uint8Array, isAck: boolean): void {
    this.#frame(FrameType.PING, isAck ? Flag.ACK : 0, 0, payload);
  }

  writeGoAway(lastStreamId: number, code: ErrorCode, reason: string): void {
    const text = Buffer.from(reason);
    this.#header(8 + text.length, 8 + text.length, FrameType.GOAWAY, 0, 0);
    this.#uint32(lastStreamId);
    this.#uint32(code);
    this.#bytes(text);
  }

  writeWindowUpdate(streamId: number, bytes: number): void {
    this.#header(4, 4, FrameType.WINDOW_UPDATE, 0, streamId);
    this.#uint32(bytes);
  }

  #frame(type: number, flags: number, streamId: number, payload: Uint8Array): void {
    this.#header(payload.length, payload.length, type, flags, streamId);
    this.#bytes(payload);
  }

  /** @param reserved bytes to make room for after the header, so that the next writes need no check */
  #header(length: number, reserved: number, type: number, flags: number, streamId: number): void {
    this.#reserve(frameHeaderBytes + reserved);
    const slab = this.#slab;
    const at = this.#end;
    slab[at] = length >>> 16;
    slab[at + 1] = length >>> 8;
    slab[at + 2] = length;
    slab[at + 3] = type;
    slab[at + 4] = flags;
    this.#end = slab.writeUInt32BE(streamId, at + 5);
  }

  #uint32(value: number): void {
    this.#end = this.#slab.writeUInt32BE(value, this.#end);
  }

  #bytes(bytes: Uint8Array): void {
    this.#slab.set(bytes, this.#end);
    this.#end += bytes.length;
  }

  /** A connection with little traffic has a small buffer. A connection that fills it gets large buffers. */
  #reserve(bytes: number): void {
    if (this.#slab.length - this.#end >= bytes) {
      return;
    }
    const usual = this.byteLength === 0 ? firstSlabBytes : slabBytes;
    this.#seal();
    this.#slab = Buffer.allocUnsafe(Math.max(bytes, usual));
    this.#end = 0;
    this.#taken = 0;
  }

  #seal(): void {
    if (this.#end > this.#taken) {
      this.#full.push(this.#slab.subarray(this.#taken, this.#end));
      this.#fullBytes += this.#end - this.#taken;
      this.#taken = this.#end;
    }
  }
}
