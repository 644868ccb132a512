/** Sends Raft's messages to one peer. */

import type { ServerResponse } from 'node:http';
import type { Message } from '../../proto/generated/raftpb.js';
import { newEncoder, type SentEntries, type StreamKind } from './frames.js';

/** Bytes that may wait for a slow peer. Raft sends again what is dropped after that. */
const maxWaitingBytes = 64 << 20;

export interface OutgoingStreamOptions {
  readonly kind: StreamKind;
  readonly response: ServerResponse;
  /** Shared by the streams to all peers. */
  readonly sentEntries: SentEntries;
  readonly onSent: (bytes: number) => void;
  /** Called once when the connection has ended. */
  readonly onClose: () => void;
}

/** A stream of messages to a peer, which the peer has opened. */
export class OutgoingStream {
  readonly #response: ServerResponse;
  readonly #encoder;
  readonly #onSent: (bytes: number) => void;

  constructor({ kind, response, sentEntries, onSent, onClose }: OutgoingStreamOptions) {
    this.#response = response;
    this.#onSent = onSent;
    this.#encoder = newEncoder(kind, sentEntries);
    response.on('close', onClose);
    response.on('error', () => undefined);
    response.flushHeaders();
  }

  /** @returns false when the peer is too slow. The connection ends then, and the message is lost. */
  send(message: Message): boolean {
    if (this.#response.writableLength > maxWaitingBytes) {
      this.close();
      return false;
    }
    const bytes = this.#encoder.encode(message);
    this.#response.write(bytes);
    this.#onSent(bytes.length);
    return true;
  }

  keepAlive(): void {
    this.#response.write(this.#encoder.heartbeat());
  }

  close(): void {
    this.#response.destroy();
  }
}
