import { ReceiveWindow } from './receive-window.js';
import type { RequestHeaders } from './request-headers.js';
import { SendQueue } from './send-queue.js';

/** Handles a stream's events. */
export interface StreamListener {
  data(chunk: Buffer): void;
  /** The client has sent everything. */
  end(): void;
  /** The client has caught up after a `write` that returned false. */
  writable(): void;
  /** Called once, when the stream was completed, cancelled or disconnected. */
  closed(): void;
}

/** The functions of a connection that its streams use. */
export interface StreamHost {
  sendHeaders(stream: ServerStream, block: Uint8Array, endStream: boolean): void;
  addQueuedBytes(bytes: number): void;
  /** The stream has queued data to send, or its response has ended. */
  schedule(stream: ServerStream): void;
  /** A slow client has read everything that was queued. */
  handleCaughtUp(stream: ServerStream): void;
  /** The response has ended. */
  handleLocalEnd(stream: ServerStream): void;
}

export interface StreamWindows {
  readonly sendBytes: number;
  readonly receiveBytes: number;
  /** Size of the queue above which `write` returns false. */
  readonly queueBytes: number;
}

/**
 * A request and its response. It is open until both sides have ended or one has reset it (RFC 9113 §5.1):
 *
 *     open ── client ends ──▶ half-closed (remote) ── we end ──▶ closed
 *     open ── we end ──▶ half-closed (local) ── client ends ──▶ closed
 */
export class ServerStream {
  readonly id: number;
  readonly headers: RequestHeaders;
  readonly receiveWindow: ReceiveWindow;
  readonly queue = new SendQueue();
  /** Number of bytes that the client accepts. A change of its settings can make this negative. */
  sendWindow: number;
  /** True while the stream is in the sender's line. */
  isScheduled = false;
  readonly #host: StreamHost;
  readonly #queueBytes: number;
  /** Number of bytes that must still arrive according to `content-length`. */
  #bodyBytesLeft: number | undefined;
  #listener: StreamListener | undefined;
  #trailers: Uint8Array | undefined;
  #headersSent = false;
  #isEnding = false;
  #isSlow = false;
  #localEnded = false;
  #remoteEnded = false;
  #closed = false;

  constructor(id: number, headers: RequestHeaders, windows: StreamWindows, host: StreamHost) {
    this.id = id;
    this.headers = headers;
    this.sendWindow = windows.sendBytes;
    this.receiveWindow = new ReceiveWindow(windows.receiveBytes);
    this.#queueBytes = windows.queueBytes;
    this.#host = host;
    const contentLength = headers.get('content-length');
    this.#bodyBytesLeft = contentLength === undefined ? undefined : Number(contentLength);
  }

  /** Must be called in `onRequest`, before the request's data arrives. */
  listen(listener: StreamListener): void {
    this.#listener = listener;
  }

  get headersSent(): boolean {
    return this.#headersSent;
  }

  /** True if nothing more can be sent. */
  get isGone(): boolean {
    return this.#closed || this.#isEnding;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  get remoteEnded(): boolean {
    return this.#remoteEnded;
  }

  /** True if the response ends as soon as the queue is empty. */
  get isEnding(): boolean {
    return this.#isEnding;
  }

  get trailers(): Uint8Array | undefined {
    return this.#trailers;
  }

  /** True if the client does not read its responses. It may then not send more requests on this stream. */
  get isBackedUp(): boolean {
    return this.queue.byteLength > this.#queueBytes;
  }

  /** @param block made by `encodeFields` */
  respond(block: Uint8Array): void {
    if (!this.isGone) {
      this.#headersSent = true;
      this.#host.sendHeaders(this, block, false);
    }
  }

  /** Sends a response that has headers and no body. */
  respondAndEnd(block: Uint8Array): void {
    if (!this.isGone) {
      this.#headersSent = true;
      this.#isEnding = true;
      this.#host.sendHeaders(this, block, true);
      this.endLocal();
    }
  }

  /**
   * @param bytes must not be changed after the call
   * @returns false if the client is slow: wait for `writable`
   */
  write(bytes: Uint8Array): boolean {
    if (this.isGone) {
      return true;
    }
    this.queue.push(bytes);
    this.#host.addQueuedBytes(bytes.length);
    this.#host.schedule(this);
    this.#isSlow = this.isBackedUp;
    return !this.#isSlow;
  }

  /** Ends the response after everything written so far, with the trailers if given. */
  end(trailers?: Uint8Array): void {
    if (!this.isGone) {
      this.#isEnding = true;
      this.#trailers = trailers;
      this.#host.schedule(this);
    }
  }

  /** Called by the connection when it has sent the last frame of the response. */
  endLocal(): void {
    this.#localEnded = true;
    if (!this.#closed) {
      this.#host.handleLocalEnd(this);
    }
  }

  /** Called by the connection when the queue is empty. */
  handleDrained(): void {
    if (this.#isSlow) {
      this.#isSlow = false;
      this.#host.handleCaughtUp(this);
      this.#listener?.writable();
    }
  }

  /** @returns false if the body has another length than `content-length` (§8.1.1) */
  countBody(bytes: number, isLast: boolean): boolean {
    if (this.#bodyBytesLeft === undefined) {
      return true;
    }
    this.#bodyBytesLeft -= bytes;
    return isLast ? this.#bodyBytesLeft === 0 : this.#bodyBytesLeft >= 0;
  }

  receive(chunk: Buffer): void {
    this.#listener?.data(chunk);
  }

  /** @returns true if both sides have ended */
  endRemote(): boolean {
    this.#remoteEnded = true;
    this.#listener?.end();
    return this.#localEnded;
  }

  /** Called by the connection when it removes the stream. */
  close(): void {
    if (!this.#closed) {
      this.#closed = true;
      this.queue.clear();
      this.#listener?.closed();
    }
  }
}
