/** A connection for load tests, which writes the frames of its calls without grpc-js. */

import { connect as connectTcp, type Socket } from 'node:net';
import {
  defaultMaxFrameBytes,
  defaultWindowBytes,
  Flag,
  FrameType,
  frameHeaderBytes,
} from '../../../node-core/formats/http2.js';
import { connectVerified } from '../../../node-core/shared/trust/handshake.js';
import { debugLog } from '../../base/debug/debug-log.js';
import type { BulkCallOptions, BulkConnection } from './api.js';
import { dialOptions, type EndpointAddress } from './endpoint-address.js';
import {
  buildFrame,
  buildHeaderBlock,
  buildPreface,
  buildWindowUpdate,
  readStreamsMax,
  writeFrameHeader,
} from './http2-frames.js';
import { handshakeOptions, type SecureConnection } from './secure-connection.js';

export interface BulkTarget {
  readonly address: EndpointAddress;
  readonly secure: SecureConnection;
  /** The token of a login. Undefined when none is needed. */
  readonly token: string | undefined;
}

/** Connects. Rejects with the error of the socket, or the reason of the signal. */
export function openBulkConnection(target: BulkTarget, signal: AbortSignal): Promise<BulkConnection> {
  const { address, secure } = target;
  const { promise, resolve, reject } = Promise.withResolvers<BulkConnection>();
  const plain = connectTcp({ ...dialOptions(address), noDelay: true });
  const socket = address.secure
    ? connectVerified({ ...handshakeOptions(secure, address), socket: plain })
    : plain;
  const giveUp = (error: unknown): void => {
    plain.destroy();
    reject(error);
  };
  const abort = (): void => giveUp(signal.reason);
  plain.once('error', giveUp);
  socket.once('error', giveUp);
  signal.addEventListener('abort', abort, { once: true });
  socket.once(address.secure ? 'verified' : 'connect', () => {
    signal.removeEventListener('abort', abort);
    plain.off('error', giveUp);
    socket.off('error', giveUp);
    // The connection reports a later error as the failure of its calls.
    plain.on('error', () => socket.destroy());
    resolve(new Http2Connection(socket, target));
  });
  if (signal.aborted) {
    abort();
  }
  return promise;
}

interface WaitingCall {
  readonly path: string;
  readonly message: Uint8Array;
  readonly end: (isOk: boolean) => void;
  readonly options: BulkCallOptions | undefined;
}

interface OpenCall {
  readonly end: (isOk: boolean) => void;
  readonly onData: BulkCallOptions['onData'];
  hasResponse: boolean;
}

const outputBytes = 64 * 1024;
/** In front of each message gRPC has a byte for compression, and the length. */
const grpcPrefixBytes = 5;
/** The connection's window is replenished each time that this much was received. */
const windowUpdateBytes = 1024 * 1024;

/**
 * Writes the frames of calls itself, and writes all frames of one turn of the event loop at once. It does not
 * decode responses or headers. So it takes about a tenth of the CPU time that grpc-js takes.
 */
class Http2Connection implements BulkConnection {
  readonly #socket: Socket;
  readonly #target: BulkTarget;
  readonly #headerBlocks = new Map<string, Buffer>();
  readonly #open = new Map<number, OpenCall>();
  /** Calls that the server does not allow yet. */
  readonly #waiting: WaitingCall[] = [];
  #nextStream = 1;
  #streamsMax = Number.POSITIVE_INFINITY;
  #window = defaultWindowBytes;
  #unacknowledgedBytes = 0;
  #input: Buffer = Buffer.alloc(0);
  #output = Buffer.allocUnsafe(outputBytes);
  #outputEnd = 0;
  #isEnded = false;

  constructor(socket: Socket, target: BulkTarget) {
    this.#socket = socket;
    this.#target = target;
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#endAll());
    socket.write(buildPreface());
    debugLog?.event('bulk-open', { endpoint: target.address.endpoint });
  }

  call(path: string, message: Uint8Array, end: (isOk: boolean) => void, options?: BulkCallOptions): void {
    if (this.#isEnded) {
      setImmediate(() => end(false));
    } else if (this.#waiting.length === 0 && this.#maySend(message)) {
      this.#send({ path, message, end, options });
    } else {
      this.#waiting.push({ path, message: Buffer.from(message), end, options });
    }
  }

  close(): void {
    this.#socket.destroy();
  }

  #maySend(message: Uint8Array): boolean {
    return this.#open.size < this.#streamsMax && grpcPrefixBytes + message.length <= this.#window;
  }

  #sendWaiting(): void {
    for (
      let next = this.#waiting[0];
      next !== undefined && this.#maySend(next.message);
      next = this.#waiting[0]
    ) {
      this.#waiting.shift();
      this.#send(next);
    }
  }

  #send({ path, message, end, options }: WaitingCall): void {
    const stream = this.#nextStream;
    this.#nextStream += 2;
    this.#window -= grpcPrefixBytes + message.length;
    this.#open.set(stream, { end, onData: options?.onData, hasResponse: false });
    const headers = this.#headerBlockOf(path);
    const headersAt = this.#beginFrame(FrameType.HEADERS, Flag.END_HEADERS, stream, headers.length);
    this.#output.set(headers, headersAt);
    const lastFlags = options?.staysOpen === true ? 0 : Flag.END_STREAM;
    const firstBytes = Math.min(message.length, defaultMaxFrameBytes - grpcPrefixBytes);
    const isWhole = firstBytes === message.length;
    const at = this.#beginFrame(
      FrameType.DATA,
      isWhole ? lastFlags : 0,
      stream,
      grpcPrefixBytes + firstBytes,
    );
    this.#output[at] = 0;
    this.#output.writeUInt32BE(message.length, at + 1);
    this.#output.set(isWhole ? message : message.subarray(0, firstBytes), at + grpcPrefixBytes);
    for (let from = firstBytes; from < message.length; from += defaultMaxFrameBytes) {
      const piece = message.subarray(from, from + defaultMaxFrameBytes);
      const flags = from + piece.length === message.length ? lastFlags : 0;
      const pieceAt = this.#beginFrame(FrameType.DATA, flags, stream, piece.length);
      this.#output.set(piece, pieceAt);
    }
  }

  /** Writes a frame's header. It may replace `#output`. @returns the position of the payload there */
  #beginFrame(type: number, flags: number, stream: number, length: number): number {
    const at = this.#reserve(frameHeaderBytes + length);
    writeFrameHeader(this.#output, at, { length, type, flags, stream });
    return at + frameHeaderBytes;
  }

  #headerBlockOf(path: string): Buffer {
    const made = this.#headerBlocks.get(path);
    if (made !== undefined) {
      return made;
    }
    const { address, token } = this.#target;
    const host = address.host.includes(':') ? `[${address.host}]` : address.host;
    const block = buildHeaderBlock([
      [':method', 'POST'],
      [':scheme', address.secure ? 'https' : 'http'],
      [':path', path],
      [':authority', `${host}:${address.port}`],
      ['content-type', 'application/grpc'],
      ['te', 'trailers'],
      ...(token === undefined ? [] : ([['token', token]] as const)),
    ]);
    this.#headerBlocks.set(path, block);
    return block;
  }

  /** Makes room at the end of the output, which is sent when this turn of the event loop ends. */
  #reserve(bytes: number): number {
    if (this.#outputEnd + bytes > this.#output.length) {
      this.#flush();
      this.#output = Buffer.allocUnsafe(Math.max(outputBytes, bytes));
    }
    if (this.#outputEnd === 0) {
      setImmediate(() => this.#flush());
    }
    const at = this.#outputEnd;
    this.#outputEnd += bytes;
    return at;
  }

  #flush(): void {
    if (this.#outputEnd > 0) {
      this.#socket.write(this.#output.subarray(0, this.#outputEnd));
      // The socket may still read the bytes, so the next calls get a new buffer.
      this.#output = Buffer.allocUnsafe(outputBytes);
      this.#outputEnd = 0;
    }
  }

  #sendFrame(frame: Buffer): void {
    const at = this.#reserve(frame.length);
    this.#output.set(frame, at);
  }

  #receive(chunk: Buffer): void {
    const bytes = this.#input.length === 0 ? chunk : Buffer.concat([this.#input, chunk]);
    let at = 0;
    while (bytes.length - at >= frameHeaderBytes) {
      const end = at + frameHeaderBytes + bytes.readUIntBE(at, 3);
      if (end > bytes.length) {
        break;
      }
      this.#handle(bytes, at, bytes.subarray(at + frameHeaderBytes, end));
      at = end;
    }
    this.#input = bytes.subarray(at);
    this.#sendWaiting();
  }

  #handle(bytes: Buffer, at: number, payload: Buffer): void {
    const type = bytes[at + 3] ?? 0;
    const flags = bytes[at + 4] ?? 0;
    const stream = bytes.readUInt32BE(at + 5) & 0x7fff_ffff;
    const call = this.#open.get(stream);
    switch (type) {
      case FrameType.DATA:
      case FrameType.HEADERS:
        if (type === FrameType.DATA && payload.length > 0) {
          this.#receiveData(call, payload);
        }
        // A refused call has no message, but only headers.
        this.#endIf((flags & Flag.END_STREAM) !== 0, stream, call?.hasResponse === true);
        return;
      case FrameType.RST_STREAM:
        this.#endIf(true, stream, false);
        return;
      case FrameType.WINDOW_UPDATE:
        this.#window += stream === 0 && payload.length === 4 ? payload.readUInt32BE(0) & 0x7fff_ffff : 0;
        return;
      default:
        this.#handleControl(type, flags, payload);
    }
  }

  #receiveData(call: OpenCall | undefined, payload: Buffer): void {
    if (call !== undefined) {
      call.hasResponse = true;
      call.onData?.(payload);
    }
    this.#unacknowledgedBytes += payload.length;
    if (this.#unacknowledgedBytes >= windowUpdateBytes) {
      this.#sendFrame(buildWindowUpdate(this.#unacknowledgedBytes));
      this.#unacknowledgedBytes = 0;
    }
  }

  #handleControl(type: number, flags: number, payload: Buffer): void {
    const isAck = (flags & Flag.ACK) !== 0;
    if (type === FrameType.SETTINGS && !isAck) {
      this.#streamsMax = readStreamsMax(payload) ?? this.#streamsMax;
      this.#sendFrame(buildFrame(FrameType.SETTINGS, Flag.ACK, 0, Buffer.alloc(0)));
    } else if (type === FrameType.PING && !isAck) {
      this.#sendFrame(buildFrame(FrameType.PING, Flag.ACK, 0, payload));
    } else if (type === FrameType.GOAWAY) {
      this.#socket.destroy();
    }
  }

  #endIf(isOver: boolean, stream: number, isOk: boolean): void {
    const call = isOver ? this.#open.get(stream) : undefined;
    if (call !== undefined) {
      this.#open.delete(stream);
      call.end(isOk);
    }
  }

  #endAll(): void {
    this.#isEnded = true;
    // A load test sends too many requests for a line each. Its streams have the odd numbers.
    debugLog?.event('bulk-end', {
      endpoint: this.#target.address.endpoint,
      requests: (this.#nextStream - 1) / 2,
      unfinished: this.#open.size,
      sent: this.#socket.bytesWritten,
      received: this.#socket.bytesRead,
    });
    const calls = [...this.#open.values(), ...this.#waiting.splice(0)];
    this.#open.clear();
    for (const { end } of calls) {
      end(false);
    }
  }
}
