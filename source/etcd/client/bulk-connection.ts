/** A connection for load tests, which writes the frames of its calls without grpc-js. */

import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { debugLog } from '../../base/debug/debug-log.js';
import type { BulkConnection } from './api.js';
import type { EndpointAddress } from './endpoint-address.js';
import {
  buildFrame,
  buildHeaderBlock,
  buildPreface,
  frameFlag,
  frameHeaderBytes,
  frameType,
  initialWindow,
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
  const plain = connectTcp({ host: address.host, port: address.port, noDelay: true });
  const socket = address.secure ? connectTls({ ...handshakeOptions(secure, address), socket: plain }) : plain;
  const giveUp = (error: unknown): void => {
    plain.destroy();
    reject(error);
  };
  const abort = (): void => giveUp(signal.reason);
  plain.once('error', giveUp);
  socket.once('error', giveUp);
  signal.addEventListener('abort', abort, { once: true });
  socket.once(address.secure ? 'secureConnect' : 'connect', () => {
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
  readonly end: (isAnswered: boolean) => void;
}

interface OpenCall {
  readonly end: (isAnswered: boolean) => void;
  hasAnswer: boolean;
}

const outputBytes = 64 * 1024;
/** In front of each message gRPC has a byte for compression, and the length. */
const grpcPrefixBytes = 5;

/**
 * Writes the frames of calls itself, and those of one turn of the event loop at once. It does not decode answers or
 * headers. So it takes about a tenth of the CPU time that grpc-js takes.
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
  #window = initialWindow;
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

  call(path: string, message: Uint8Array, end: (isAnswered: boolean) => void): void {
    if (this.#isEnded) {
      setImmediate(() => end(false));
      return;
    }
    this.#waiting.push({ path, message, end });
    this.#sendAllowed();
  }

  close(): void {
    this.#socket.destroy();
  }

  #sendAllowed(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const bytes = grpcPrefixBytes + next.message.length;
      if (this.#open.size >= this.#streamsMax || bytes > this.#window) {
        return;
      }
      this.#waiting.shift();
      this.#window -= bytes;
      this.#send(next);
    }
  }

  #send({ path, message, end }: WaitingCall): void {
    const stream = this.#nextStream;
    this.#nextStream += 2;
    this.#open.set(stream, { end, hasAnswer: false });
    const headers = this.#headerBlockOf(path);
    const length = grpcPrefixBytes + message.length;
    const at = this.#reserve(2 * frameHeaderBytes + headers.length + length);
    const bytes = this.#output;
    writeFrameHeader(bytes, at, {
      length: headers.length,
      type: frameType.headers,
      flags: frameFlag.endHeaders,
      stream,
    });
    bytes.set(headers, at + frameHeaderBytes);
    const dataAt = at + frameHeaderBytes + headers.length;
    writeFrameHeader(bytes, dataAt, { length, type: frameType.data, flags: frameFlag.endStream, stream });
    bytes[dataAt + frameHeaderBytes] = 0;
    bytes.writeUInt32BE(message.length, dataAt + frameHeaderBytes + 1);
    bytes.set(message, dataAt + frameHeaderBytes + grpcPrefixBytes);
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
      // The socket may still read the bytes, so the next calls get other ones.
      this.#output = Buffer.allocUnsafe(outputBytes);
      this.#outputEnd = 0;
    }
  }

  #sendFrame(type: number, flags: number, payload: Uint8Array): void {
    const frame = buildFrame(type, flags, 0, payload);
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
    this.#sendAllowed();
  }

  #handle(bytes: Buffer, at: number, payload: Buffer): void {
    const type = bytes[at + 3] ?? 0;
    const flags = bytes[at + 4] ?? 0;
    const stream = bytes.readUInt32BE(at + 5) & 0x7fff_ffff;
    const call = this.#open.get(stream);
    switch (type) {
      case frameType.data:
      case frameType.headers:
        if (call !== undefined) {
          // A refused call has no message, but only headers.
          call.hasAnswer ||= type === frameType.data && payload.length > 0;
          this.#endIf((flags & frameFlag.endStream) !== 0, stream, call.hasAnswer);
        }
        return;
      case frameType.resetStream:
        this.#endIf(true, stream, false);
        return;
      case frameType.windowUpdate:
        this.#window += stream === 0 && payload.length === 4 ? payload.readUInt32BE(0) & 0x7fff_ffff : 0;
        return;
      default:
        this.#handleControl(type, flags, payload);
    }
  }

  #handleControl(type: number, flags: number, payload: Buffer): void {
    const isAnswer = (flags & frameFlag.acknowledge) !== 0;
    if (type === frameType.settings && !isAnswer) {
      this.#streamsMax = readStreamsMax(payload) ?? this.#streamsMax;
      this.#sendFrame(frameType.settings, frameFlag.acknowledge, Buffer.alloc(0));
    } else if (type === frameType.ping && !isAnswer) {
      this.#sendFrame(frameType.ping, frameFlag.acknowledge, payload);
    } else if (type === frameType.goAway) {
      this.#socket.destroy();
    }
  }

  #endIf(isOver: boolean, stream: number, isAnswered: boolean): void {
    const call = isOver ? this.#open.get(stream) : undefined;
    if (call !== undefined) {
      this.#open.delete(stream);
      call.end(isAnswered);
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
