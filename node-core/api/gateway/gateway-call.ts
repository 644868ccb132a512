/** Lets an HTTP request look like a gRPC call to the services. */

import type { Clock } from '../../ports/clock.js';
import type { HttpRequest } from '../http/request.js';
import type { StreamContext } from '../rpc/transport/call.js';
import { CallEnd } from '../rpc/transport/call-end.js';
import { joinMessage, type Message, sizeOfMessage } from '../rpc/transport/message.js';
import { parseTimeoutMs, RpcError } from '../rpc/transport/status.js';

/** Limit for responses that wait for a slow client. Above it, the service pauses. */
const queueBytes = 1 << 20;
const metadataPrefix = 'grpc-metadata-';
const ended = Symbol('ended');

/** A gRPC call that came as JSON. Messages of the service wait in a queue until the reply reads them. */
export class GatewayCall implements StreamContext {
  readonly #request: HttpRequest;
  readonly #toStatus: (error: unknown) => RpcError;
  readonly #messages: Uint8Array[] = [];
  #queuedBytes = 0;
  #end: RpcError | typeof ended | undefined;
  readonly #closing = new CallEnd();
  #writableListener: () => void = () => undefined;
  #wake: () => void = () => undefined;

  constructor(request: HttpRequest, clock: Clock, toStatus: (error: unknown) => RpcError) {
    this.#request = request;
    this.#toStatus = toStatus;
    request.onClose(() => this.#close());
    this.#startDeadline(clock);
  }

  /** Metadata of the call: the header `authorization`, and headers that begin with `grpc-metadata-`. */
  metadata(name: string): string | undefined {
    return (
      this.#request.header(metadataPrefix + name) ??
      (name === 'authorization' ? this.#request.header(name) : undefined)
    );
  }

  /** A call through the gateway has no identity from a certificate, as in etcd. */
  commonName(): undefined {}

  onClose(listener: () => void): void {
    this.#closing.onClose(listener);
  }

  onWritable(listener: () => void): void {
    this.#writableListener = listener;
  }

  send(message: Message): boolean {
    if (this.#end === undefined && !this.#closing.isOver) {
      this.#messages.push(joinMessage(message));
      this.#queuedBytes += sizeOfMessage(message);
      this.#wake();
    }
    return this.#queuedBytes <= queueBytes;
  }

  finish(error?: unknown): void {
    this.#end ??= error === undefined ? ended : this.#toStatus(error);
    this.#close();
  }

  /** Returns the next message, or undefined after the last one. @throws RpcError if the call failed */
  async next(): Promise<Uint8Array | undefined> {
    while (this.#messages.length === 0 && this.#end === undefined && !this.#closing.isOver) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const message = this.#messages.shift();
    if (message !== undefined) {
      this.#taken(message.length);
    } else if (this.#end instanceof RpcError) {
      throw this.#end;
    }
    return message;
  }

  #taken(bytes: number): void {
    const wasFull = this.#queuedBytes > queueBytes;
    this.#queuedBytes -= bytes;
    if (wasFull && this.#queuedBytes <= queueBytes) {
      this.#writableListener();
    }
  }

  #startDeadline(clock: Clock): void {
    const header = this.#request.header('grpc-timeout');
    const timeoutMs = header === undefined ? undefined : parseTimeoutMs(header);
    if (timeoutMs !== undefined) {
      this.#closing.startDeadline(clock, timeoutMs, (error) => this.finish(error));
    }
  }

  #close(): void {
    this.#closing.close();
    this.#wake();
  }
}
