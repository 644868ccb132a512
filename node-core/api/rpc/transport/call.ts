import type { Credentials } from '../../../storage/auth/types.js';
import type { Message } from './message.js';

/** A call as services see it: metadata and the caller's identity, without HTTP/2. */
export interface CallContext extends Credentials {
  /**
   * Calls the listener once when the call has ended: responded, cancelled, disconnected or past its deadline.
   */
  onClose(listener: () => void): void;
}

/** A call whose response is a stream. */
export interface StreamContext extends CallContext {
  /** @returns false if the client is slow: wait for `onWritable` before sending more */
  send(message: Message): boolean;
  /** Sets the function that runs each time the client has caught up after a `send` that returned false. */
  onWritable(listener: () => void): void;
  /** Ends the call with status OK, or with the error's status. A later `send` has no effect. */
  finish(error?: unknown): void;
}

/** Takes the client's messages of a bidirectional stream. */
export interface StreamReceiver {
  message(bytes: Uint8Array): void;
  /** The client sends no more messages. */
  end(): void;
}

export type UnaryHandler = (request: Uint8Array, context: CallContext) => Message | Promise<Message>;
export type ServerStreamHandler = (request: Uint8Array, context: StreamContext) => void;
export type BidirectionalHandler = (context: StreamContext) => StreamReceiver;

export type MethodHandler =
  | { readonly kind: 'unary'; readonly handle: UnaryHandler }
  | { readonly kind: 'server-stream'; readonly handle: ServerStreamHandler }
  | { readonly kind: 'bidirectional'; readonly handle: BidirectionalHandler };

/** Handlers by HTTP/2 path, such as `/etcdserverpb.KV/Range`. */
export type ServiceTable = ReadonlyMap<string, MethodHandler>;
