import { ConnectionError, ErrorCode } from '../../formats/http2.js';
import type { ServerStream } from './stream.js';

/** Number of closed streams to remember. Late frames rarely belong to older streams. */
const remembered = 10_000;

/**
 * The streams of a connection: the open streams, and the ids that are needed to judge frames for closed
 * streams (RFC 9113 §5.1).
 */
export class StreamTable {
  readonly #open = new Map<number, ServerStream>();
  /**
   * Streams that the server closed first. The client may not know it yet, and may still send frames for them.
   */
  readonly #closedHere = new Set<number>();
  #lastId = 0;

  get size(): number {
    return this.#open.size;
  }

  /** The highest id that the client has used. */
  get lastId(): number {
    return this.#lastId;
  }

  get(streamId: number): ServerStream | undefined {
    return this.#open.get(streamId);
  }

  values(): Iterable<ServerStream> {
    return [...this.#open.values()];
  }

  /** Records that the client has begun a stream. Lower ids that it never used are closed by that. */
  begin(streamId: number): void {
    this.#lastId = streamId;
  }

  add(stream: ServerStream): void {
    this.#open.set(stream.id, stream);
  }

  delete(streamId: number): void {
    this.#open.delete(streamId);
  }

  clear(): void {
    this.#open.clear();
  }

  closeHere(streamId: number): void {
    this.#closedHere.add(streamId);
    if (this.#closedHere.size > remembered) {
      const [oldest] = this.#closedHere;
      this.#closedHere.delete(oldest ?? streamId);
    }
  }

  wasClosedHere(streamId: number): boolean {
    return this.#closedHere.has(streamId);
  }

  /**
   * Finds the stream of a frame.
   * @returns undefined if the stream is closed
   * @throws ConnectionError if the client has not opened it yet
   */
  find(streamId: number, frame: string): ServerStream | undefined {
    const stream = this.#open.get(streamId);
    if (stream === undefined && (streamId % 2 === 0 || streamId > this.#lastId)) {
      const message = `${frame} for stream ${streamId}, which is not open`;
      throw new ConnectionError(ErrorCode.PROTOCOL_ERROR, message);
    }
    return stream;
  }
}
