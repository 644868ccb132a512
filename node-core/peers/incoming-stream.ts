/** Receives Raft's messages from one peer. */

import type { ClientRequest, IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Message } from '../../proto/generated/raftpb.js';
import type { Clock, Timer } from '../ports/clock.js';
import { errorCode } from '../shared/disk-error.js';
import { errorMessage } from '../shared/error-message.js';
import { type Link, newDecoder, type StreamKind } from './frames.js';
import type { PeerClient } from './peer-client.js';

export interface IncomingStreamOptions {
  readonly kind: StreamKind;
  readonly link: Link;
  readonly client: PeerClient;
  readonly clock: Clock;
  /** Returns the URL for the next connection. */
  readonly chooseUrl: () => string;
  readonly headers: () => Readonly<Record<string, string>>;
  readonly onMessage: (message: Message) => void;
  readonly onReceived: (bytes: number) => void;
  readonly onOpen: () => void;
  /** Called when a connection has failed or ended. */
  readonly onLost: (loss: StreamLoss) => void;
  /** The peer says that this member was removed from the cluster. */
  readonly onRemoved: () => void;
  /** The peer has refused the stream for another reason. */
  readonly onRefused: (headers: IncomingHttpHeaders) => void;
}

export interface StreamLoss {
  readonly reason: string;
  readonly wasOpen: boolean;
  /** The URL at which nothing listens. Undefined if the connection failed or ended in another way. */
  readonly refusedUrl: string | undefined;
}

const shortestPauseMs = 100;
const longestPauseMs = 800;
const removedStatus = 410;

/**
 * A stream of messages from a peer. This member opens the connection, and opens it again whenever it ends,
 * after a pause that grows up to 800 ms.
 */
export class IncomingStream {
  readonly #options: IncomingStreamOptions;
  #request: ClientRequest | undefined;
  #retry: Timer | undefined;
  #pauseMs = shortestPauseMs;
  #isClosed = false;

  constructor(options: IncomingStreamOptions) {
    this.#options = options;
    this.#connect();
  }

  /** Connects now if the stream waits for its next try. */
  hurry(): void {
    if (this.#retry !== undefined) {
      this.#retry.cancel();
      this.#connect();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#retry?.cancel();
    this.#request?.destroy();
  }

  #connect(): void {
    this.#retry = undefined;
    const { kind, link, client, chooseUrl, headers } = this.#options;
    const path = `/raft/stream/${kind}/${link.to.toString(16)}`;
    const url = chooseUrl();
    const request = client.request(url, path, {
      headers: { ...headers(), 'X-Raft-To': link.from.toString(16) },
    });
    this.#request = request;
    let isOpen = false;
    let reason = 'the peer closed the connection';
    let refusedUrl: string | undefined;
    request.on('error', (error) => {
      const code = errorCode(error);
      // Node calls this "socket hang up".
      reason = code === 'ECONNRESET' ? reason : errorMessage(error);
      refusedUrl = code === 'ECONNREFUSED' ? url : undefined;
    });
    request.on('response', (response) => {
      if (response.statusCode === 200) {
        isOpen = true;
        this.#read(response, (failure) => {
          reason = failure;
        });
      } else {
        reason = `the peer responded with ${response.statusCode}`;
        response.resume();
        this.#noteRefusal(response);
      }
    });
    request.on('close', () => this.#retryLater({ reason, wasOpen: isOpen, refusedUrl }));
    request.end();
  }

  #read(response: IncomingMessage, fail: (reason: string) => void): void {
    const { kind, link, onOpen, onMessage, onReceived } = this.#options;
    const decoder = newDecoder(kind, link);
    this.#pauseMs = shortestPauseMs;
    onOpen();
    response.on('error', (error) => fail(errorMessage(error)));
    response.on('data', (chunk: Buffer) => {
      onReceived(chunk.length);
      try {
        for (const message of decoder.push(chunk)) {
          onMessage(message);
        }
      } catch (error) {
        fail(errorMessage(error));
        response.destroy();
      }
    });
  }

  #noteRefusal({ statusCode, headers }: IncomingMessage): void {
    if (this.#isClosed) {
      return;
    }
    if (statusCode === removedStatus) {
      this.#options.onRemoved();
    } else {
      this.#options.onRefused(headers);
    }
  }

  #retryLater(loss: StreamLoss): void {
    if (this.#isClosed) {
      return;
    }
    this.#options.onLost(loss);
    this.#retry = this.#options.clock.startTimer(this.#pauseMs, () => this.#connect());
    this.#pauseMs = Math.min(2 * this.#pauseMs, longestPauseMs);
  }
}
