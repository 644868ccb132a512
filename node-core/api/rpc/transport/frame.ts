/** Writes and reads the prefix that separates gRPC messages. */

import { constants, gunzipSync } from 'node:zlib';
import { errorMessage } from '../../../shared/error-message.js';
import { type Message, sizeOfMessage, totalLength } from './message.js';
import { RpcError, StatusCode } from './status.js';

const prefixBytes = 5;

/** Smaller messages are copied into one buffer, because that costs less than another write. */
const copiedBelowBytes = 16 << 10;

/** Puts a message into one buffer, after its prefix: a flag for compression, and the length, big-endian. */
export function frameMessage(message: Message): Uint8Array {
  return prependPrefix(sizeOfMessage(message), piecesOf(message));
}

/** Frames a message. A large message is not copied: its pieces follow the prefix unchanged. */
export function frameParts(message: Message): readonly Uint8Array[] {
  const size = sizeOfMessage(message);
  if (size < copiedBelowBytes) {
    return [frameMessage(message)];
  }
  const pieces = piecesOf(message);
  const [first, ...rest] = pieces;
  return first !== undefined && first.length < copiedBelowBytes
    ? [prependPrefix(size, [first]), ...rest]
    : [prependPrefix(size, []), ...pieces];
}

function piecesOf(message: Message): readonly Uint8Array[] {
  return message instanceof Uint8Array ? [message] : message;
}

/** @param size of the whole message, in bytes */
function prependPrefix(size: number, pieces: readonly Uint8Array[]): Uint8Array {
  const frame = Buffer.allocUnsafe(prefixBytes + totalLength(pieces));
  frame[0] = 0;
  let at = frame.writeUInt32BE(size, 1);
  for (const piece of pieces) {
    frame.set(piece, at);
    at += piece.length;
  }
  return frame;
}

/**
 * Reads messages from the chunks of one direction of a call. Chunks may end anywhere.
 *
 * A message that lies within one chunk is a view of that chunk. Any other is collected in a buffer, which
 * grows with the bytes received, not with the length that the prefix promises.
 */
export class FrameReader {
  readonly #maxMessageBytes: number;
  readonly #encoding: string;
  /** The beginning of an incomplete message, with room for more. */
  #gathered: Buffer = Buffer.alloc(0);
  #gatheredBytes = 0;
  /** Number of bytes needed before the next step is possible. */
  #wantedBytes = prefixBytes;

  /** @param encoding the call's `grpc-encoding`. It reads `gzip` and `identity`. */
  constructor(maxMessageBytes: number, encoding: string) {
    this.#maxMessageBytes = maxMessageBytes;
    this.#encoding = encoding;
  }

  /** True if a message has begun and not ended. As in grpc-go, an incomplete prefix does not count. */
  get isMidMessage(): boolean {
    return this.#gatheredBytes >= prefixBytes;
  }

  /**
   * Takes a chunk and passes each message that it completes to `onMessage`.
   * @throws RpcError if a message is too large, or compressed in an unknown way
   */
  push(chunk: Buffer, onMessage: (message: Uint8Array) => void): void {
    if (this.#gatheredBytes + chunk.length < this.#wantedBytes) {
      this.#gather(chunk);
      return;
    }
    let bytes = this.#gatheredBytes === 0 ? chunk : this.#joinedWith(chunk);
    this.#wantedBytes = prefixBytes;
    while (bytes.length >= prefixBytes) {
      const end = this.#checkedEnd(bytes);
      if (bytes.length < end) {
        this.#wantedBytes = end;
        break;
      }
      const body = bytes.subarray(prefixBytes, end);
      const compressed = isCompressed(bytes[0] ?? 0);
      bytes = bytes.subarray(end);
      onMessage(compressed ? this.#inflate(body) : body);
    }
    if (bytes.length > 0) {
      this.#gather(bytes);
    }
  }

  #gather(chunk: Buffer): void {
    const neededBytes = this.#gatheredBytes + chunk.length;
    if (neededBytes > this.#gathered.length) {
      const larger = Buffer.allocUnsafe(Math.max(neededBytes, Math.min(neededBytes * 2, this.#wantedBytes)));
      this.#gathered.copy(larger, 0, 0, this.#gatheredBytes);
      this.#gathered = larger;
    }
    chunk.copy(this.#gathered, this.#gatheredBytes);
    this.#gatheredBytes = neededBytes;
  }

  /** Returns all bytes so far. Messages will be views of this buffer, so the next bytes go into a new buffer. */
  #joinedWith(chunk: Buffer): Buffer {
    this.#gather(chunk);
    const joined = this.#gathered.subarray(0, this.#gatheredBytes);
    this.#gathered = Buffer.alloc(0);
    this.#gatheredBytes = 0;
    return joined;
  }

  /** The offset at which the first message in `bytes` ends. */
  #checkedEnd(bytes: Buffer): number {
    const length = bytes.readUInt32BE(1);
    this.#checkSize(length);
    return prefixBytes + length;
  }

  /** The text is grpc-go's. Clients of etcd recognize it. */
  #checkSize(length: number): void {
    if (length > this.#maxMessageBytes) {
      throw new RpcError(
        StatusCode.RESOURCE_EXHAUSTED,
        `grpc: received message larger than max (${length} vs. ${this.#maxMessageBytes})`,
      );
    }
  }

  #inflate(body: Uint8Array): Uint8Array {
    if (this.#encoding !== 'gzip') {
      throw new RpcError(StatusCode.INTERNAL, 'grpc: compressed flag set with identity or empty encoding');
    }
    try {
      return gunzipSync(body, { maxOutputLength: this.#maxMessageBytes, finishFlush: constants.Z_FINISH });
    } catch (error) {
      if (error instanceof RangeError) {
        throw new RpcError(
          StatusCode.RESOURCE_EXHAUSTED,
          `grpc: received message after decompression larger than max ${this.#maxMessageBytes}`,
        );
      }
      throw new RpcError(StatusCode.INTERNAL, `grpc: failed to ${describeInflateError(body, error)}`);
    }
  }
}

const gzipHeaderBytes = 10;

/** Describes an error of decompression in the words of Go's libraries. */
function describeInflateError(body: Uint8Array, error: unknown): string {
  if (body.length < gzipHeaderBytes) {
    return `decompress the message: ${body.length === 0 ? 'EOF' : 'unexpected EOF'}`;
  }
  if (body[0] !== 0x1f || body[1] !== 0x8b) {
    return 'decompress the message: gzip: invalid header';
  }
  const reason = errorMessage(error);
  const known = Object.entries(goProblems).find(([text]) => reason.includes(text));
  return `read decompressed data: ${known?.[1] ?? 'flate: corrupt input'}`;
}

/** Go's texts for zlib's errors. */
const goProblems: Readonly<Record<string, string>> = {
  'unexpected end of file': 'unexpected EOF',
  'incorrect data check': 'gzip: invalid checksum',
  'incorrect length check': 'gzip: invalid checksum',
  'incorrect header check': 'gzip: invalid header',
};

function isCompressed(flag: number): boolean {
  if (flag > 1) {
    throw new RpcError(StatusCode.INTERNAL, `grpc: received unexpected payload format ${flag}`);
  }
  return flag === 1;
}
