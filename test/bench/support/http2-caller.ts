import { connect, type Socket } from 'node:net';
import {
  buildFrame,
  buildHeaderBlock,
  buildPreface,
  frameFlag,
  frameHeaderBytes,
  frameType,
  writeFrameHeader,
} from '../../../source/etcd/client/http2-frames.js';

/** Gets the frames of a call. */
export interface CallListener {
  /** Gets a piece of the response. The piece is only valid during this call. */
  data(piece: Buffer): void;
  /** @param ok true if the response had a message and was not reset */
  end(ok: boolean): void;
}

interface OpenCall {
  readonly listener: CallListener;
  hasData: boolean;
}

/**
 * A gRPC client that uses very little CPU time, so that it does not limit the server under test. It writes
 * HTTP/2 frames itself, encodes headers once, and does not decode answers.
 */
export class Http2Caller {
  readonly #socket: Socket;
  readonly #authority: string;
  readonly #calls = new Map<number, OpenCall>();
  readonly #headerFrames = new Map<string, Buffer>();
  #nextStream = 1;
  #partial: Buffer = Buffer.alloc(0);
  #unacknowledged = 0;
  #out: Buffer = Buffer.allocUnsafe(outputBytes);
  #outEnd = 0;
  #isClosed = false;

  private constructor(socket: Socket, authority: string) {
    this.#socket = socket;
    this.#authority = authority;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('close', () => this.#fail());
    socket.on('error', () => this.#fail());
    socket.write(buildPreface());
  }

  static open(port: number): Promise<Http2Caller> {
    return new Promise((resolve, reject) => {
      const socket = connect(port, '127.0.0.1');
      socket.once('error', reject);
      socket.once('connect', () => {
        socket.off('error', reject);
        resolve(new Http2Caller(socket, `127.0.0.1:${port}`));
      });
    });
  }

  /**
   * Starts a call. It ignores the server's flow control, so less than 64 KiB may be under way on a
   * connection.
   * @param body a gRPC frame (`grpcFrame`), which is copied
   * @param open true for a stream whose response may never end
   */
  call(path: string, body: Buffer, listener: CallListener, open = false): void {
    if (this.#isClosed) {
      setImmediate(() => listener.end(false));
      return;
    }
    const stream = this.#nextStream;
    this.#nextStream += 2;
    this.#calls.set(stream, { listener, hasData: false });
    const headers = this.#headersOf(path);
    const at = this.#reserve(headers.length);
    headers.copy(this.#out, at);
    this.#out.writeUInt32BE(stream, at + 5);
    for (let from = 0; from < body.length; from += largestFrame) {
      const bytes = Math.min(largestFrame, body.length - from);
      const flags = !open && from + bytes === body.length ? frameFlag.endStream : 0;
      const frameAt = this.#reserve(frameHeaderBytes + bytes);
      writeFrameHeader(this.#out, frameAt, { length: bytes, type: frameType.data, flags, stream });
      body.copy(this.#out, frameAt + frameHeaderBytes, from, from + bytes);
    }
  }

  close(): void {
    this.#socket.destroy();
  }

  #headersOf(path: string): Buffer {
    let made = this.#headerFrames.get(path);
    if (made === undefined) {
      made = buildFrame(frameType.headers, frameFlag.endHeaders, 0, headerBlock(this.#authority, path));
      this.#headerFrames.set(path, made);
    }
    return made;
  }

  /**
   * Reserves room at the end of the output. All frames of one turn of the event loop are sent in one write.
   */
  #reserve(bytes: number): number {
    if (this.#outEnd === 0) {
      setImmediate(() => this.#flush());
    } else if (this.#outEnd + bytes > this.#out.length) {
      this.#socket.write(this.#out.subarray(0, this.#outEnd));
      this.#out = Buffer.allocUnsafe(outputBytes);
      this.#outEnd = 0;
      setImmediate(() => this.#flush());
    }
    const at = this.#outEnd;
    this.#outEnd += bytes;
    return at;
  }

  #flush(): void {
    if (this.#outEnd > 0) {
      this.#socket.write(this.#out.subarray(0, this.#outEnd));
      this.#out = Buffer.allocUnsafe(outputBytes);
      this.#outEnd = 0;
    }
  }

  #send(bytes: Buffer): void {
    bytes.copy(this.#out, this.#reserve(bytes.length));
  }

  #receive(chunk: Buffer): void {
    const bytes = this.#partial.length === 0 ? chunk : Buffer.concat([this.#partial, chunk]);
    let offset = 0;
    while (bytes.length - offset >= frameHeaderBytes) {
      const length = bytes.readUIntBE(offset, 3);
      if (bytes.length - offset - frameHeaderBytes < length) {
        break;
      }
      this.#handle(bytes, offset, length);
      offset += frameHeaderBytes + length;
    }
    this.#partial = bytes.subarray(offset);
  }

  #handle(bytes: Buffer, offset: number, length: number): void {
    const type = bytes[offset + 3] ?? 0;
    const flags = bytes[offset + 4] ?? 0;
    const stream = bytes.readUInt32BE(offset + 5) & 0x7fff_ffff;
    const payload = offset + frameHeaderBytes;
    const isEnd = (flags & frameFlag.endStream) !== 0;
    switch (type) {
      case frameType.data:
        this.#data(stream, bytes.subarray(payload, payload + length));
        this.#finishIf(isEnd, stream, true);
        break;
      case frameType.headers:
        this.#finishIf(isEnd, stream, true);
        break;
      case frameType.resetStream:
        this.#finishIf(true, stream, false);
        break;
      default:
        this.#control(type, flags, bytes.subarray(payload, payload + length));
    }
  }

  #data(stream: number, piece: Buffer): void {
    const call = this.#calls.get(stream);
    if (call !== undefined) {
      call.hasData = true;
      call.listener.data(piece);
    }
    this.#unacknowledged += piece.length;
    if (this.#unacknowledged > windowReturnBytes) {
      this.#send(windowUpdate(this.#unacknowledged));
      this.#unacknowledged = 0;
    }
  }

  #control(type: number, flags: number, payload: Buffer): void {
    const isAnswer = (flags & frameFlag.acknowledge) !== 0;
    if (type === frameType.settings && !isAnswer) {
      this.#send(buildFrame(frameType.settings, frameFlag.acknowledge, 0, Buffer.alloc(0)));
    } else if (type === frameType.ping && !isAnswer) {
      this.#send(buildFrame(frameType.ping, frameFlag.acknowledge, 0, payload));
    }
  }

  #finishIf(isEnd: boolean, stream: number, ok: boolean): void {
    const call = isEnd ? this.#calls.get(stream) : undefined;
    if (call !== undefined) {
      this.#calls.delete(stream);
      call.listener.end(ok && call.hasData);
    }
  }

  #fail(): void {
    this.#isClosed = true;
    for (const stream of [...this.#calls.keys()]) {
      this.#finishIf(true, stream, false);
    }
  }
}

/** Puts the gRPC prefix in front of a message. */
export function grpcFrame(message: Uint8Array): Buffer {
  const body = Buffer.alloc(5 + message.length);
  body.writeUInt32BE(message.length, 1);
  body.set(message, 5);
  return body;
}

const largestFrame = 16 << 10;
const outputBytes = 64 << 10;
const windowReturnBytes = 1 << 20;

function windowUpdate(increment: number): Buffer {
  const payload = Buffer.alloc(4);
  payload.writeUInt32BE(increment);
  return buildFrame(frameType.windowUpdate, 0, 0, payload);
}

const headerBlock = (authority: string, path: string): Buffer =>
  buildHeaderBlock([
    [':method', 'POST'],
    [':scheme', 'http'],
    [':path', path],
    [':authority', authority],
    ['content-type', 'application/grpc'],
    ['te', 'trailers'],
  ]);
