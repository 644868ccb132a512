import { ConnectionError, clientPreface, ErrorCode } from '../../formats/http2.js';

const preface = Buffer.from(clientPreface);

/** Removes the client's preface from the start of a connection (RFC 9113 §3.4). Chunks may end anywhere. */
export class PrefaceReader {
  #readBytes = 0;

  /**
   * @returns the part of the chunk after the preface
   * @throws ConnectionError if the connection does not begin with the preface
   */
  strip(chunk: Buffer): Buffer {
    if (this.#readBytes === preface.length) {
      return chunk;
    }
    const missing = preface.subarray(this.#readBytes);
    const part = chunk.subarray(0, missing.length);
    if (!part.equals(missing.subarray(0, part.length))) {
      throw new ConnectionError(
        ErrorCode.PROTOCOL_ERROR,
        'the connection does not begin with the HTTP/2 preface',
      );
    }
    this.#readBytes += part.length;
    return chunk.subarray(part.length);
  }
}
