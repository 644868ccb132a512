import { defaultHeaderTableBytes, defaultWindowBytes, largestWindowBytes } from '../../formats/http2.js';
import { FrameWriter } from './frame-writer.js';
import { noTable } from './hpack-encoder.js';
import type { PeerSettings } from './peer-settings.js';
import type { ServerStream } from './stream.js';

/**
 * The sending side of a connection. It turns the queued bytes of streams into frames, as far as the client's
 * windows and the socket allow. Streams take turns, with one frame each.
 */
export class Sender {
  readonly frames = new FrameWriter();
  readonly #outputBytes: number;
  /** Streams that have something to send, and whose own window allows it. */
  readonly #line: ServerStream[] = [];
  #window = defaultWindowBytes;
  #initialStreamWindow = defaultWindowBytes;
  #queuedBytes = 0;
  #isBlocked = false;
  #isPumping = false;
  #tableIsOff = false;
  #mustTellTable = false;

  /** @param outputBytes size of framed but unwritten output above which DATA waits */
  constructor(outputBytes: number) {
    this.#outputBytes = outputBytes;
  }

  /** Number of bytes that wait in the queues of all streams. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  addQueuedBytes(bytes: number): void {
    this.#queuedBytes += bytes;
  }

  /** Call it when a stream closes: its queued bytes will never be sent. */
  forget(stream: ServerStream): void {
    this.#queuedBytes -= stream.queue.byteLength;
  }

  get initialStreamWindow(): number {
    return this.#initialStreamWindow;
  }

  /** While the socket is blocked, DATA waits in the queues of its streams. */
  setBlocked(isBlocked: boolean): void {
    this.#isBlocked = isBlocked;
    this.pump();
  }

  /** @returns false if a window becomes larger than allowed */
  apply(settings: PeerSettings, streams: Iterable<ServerStream>): boolean {
    const { headerTableBytes, maxFrameBytes, initialWindowBytes } = settings;
    if (maxFrameBytes !== undefined) {
      this.frames.maxFrameBytes = maxFrameBytes;
    }
    if (headerTableBytes !== undefined && headerTableBytes < defaultHeaderTableBytes && !this.#tableIsOff) {
      this.#tableIsOff = true;
      this.#mustTellTable = true;
    }
    return initialWindowBytes === undefined || this.#resize(initialWindowBytes, streams);
  }

  /** Enlarges the window of a stream. @returns false if it becomes too large */
  widenWindow(stream: ServerStream, bytes: number): boolean {
    stream.sendWindow += bytes;
    if (stream.queue.byteLength > 0) {
      this.schedule(stream);
    }
    return stream.sendWindow <= largestWindowBytes;
  }

  /** Enlarges the window of the connection. @returns false if it becomes too large */
  widenConnectionWindow(bytes: number): boolean {
    this.#window += bytes;
    this.pump();
    return this.#window <= largestWindowBytes;
  }

  sendHeaders(streamId: number, block: Uint8Array, endStream: boolean): void {
    const whole = this.#mustTellTable ? Buffer.concat([noTable, block]) : block;
    this.#mustTellTable = false;
    this.frames.writeHeaders(streamId, whole, endStream);
  }

  schedule(stream: ServerStream): void {
    if (!stream.isScheduled) {
      stream.isScheduled = true;
      this.#line.push(stream);
    }
    this.pump();
  }

  /**
   * Sends frames until a limit is reached. Listeners that it calls may queue more output, which goes to the
   * end of the line.
   */
  pump(): void {
    if (this.#isPumping) {
      return;
    }
    this.#isPumping = true;
    let sent = 0;
    for (const stream of this.#line) {
      if (!this.#hasRoomFor(stream)) {
        break;
      }
      sent += 1;
      stream.isScheduled = false;
      this.#sendFrom(stream);
    }
    this.#line.splice(0, sent);
    this.#isPumping = false;
  }

  #hasRoomFor(stream: ServerStream): boolean {
    const windowIsShut = this.#window <= 0 && stream.queue.byteLength > 0;
    return !this.#isBlocked && !windowIsShut && this.frames.byteLength < this.#outputBytes;
  }

  #sendFrom(stream: ServerStream): void {
    if (stream.isClosed) {
      return;
    }
    const { queue } = stream;
    if (queue.byteLength > 0) {
      const bytes = Math.min(this.#window, stream.sendWindow, this.frames.maxFrameBytes);
      if (bytes <= 0) {
        return;
      }
      this.#sendData(stream, queue.take(bytes));
    }
    if (queue.byteLength > 0) {
      stream.isScheduled = true;
      this.#line.push(stream);
    } else if (stream.isEnding) {
      this.#end(stream);
    } else {
      stream.handleDrained();
    }
  }

  #sendData(stream: ServerStream, payload: Uint8Array): void {
    this.#queuedBytes -= payload.length;
    this.#window -= payload.length;
    stream.sendWindow -= payload.length;
    this.frames.writeData(stream.id, payload, false);
  }

  #end(stream: ServerStream): void {
    if (stream.trailers === undefined) {
      this.frames.writeData(stream.id, new Uint8Array(), true);
    } else {
      this.sendHeaders(stream.id, stream.trailers, true);
    }
    stream.endLocal();
  }

  #resize(initialBytes: number, streams: Iterable<ServerStream>): boolean {
    const change = initialBytes - this.#initialStreamWindow;
    this.#initialStreamWindow = initialBytes;
    let isAllowed = true;
    for (const stream of streams) {
      isAllowed = this.widenWindow(stream, change) && isAllowed;
    }
    return isAllowed;
  }
}
