/** The second way to a peer: `POST /raft`. */

import type { Message } from '../../proto/generated/raftpb.js';
import { Message as MessageCodec } from '../../proto/generated/raftpb.js';
import { ExpectedError } from '../shared/expected-error.js';
import { exchange, type PeerClient } from './peer-client.js';

export interface PipelineOptions {
  readonly client: PeerClient;
  readonly chooseUrl: () => string;
  readonly headers: () => Readonly<Record<string, string>>;
  /** A message of this many bytes has arrived. */
  readonly onSent: (bytes: number) => void;
  readonly onFailure: () => void;
}

/** etcd's limits. */
const maxOpenRequests = 4;
const maxWaiting = 64;

/** Sends messages in requests of their own, while the peer has no stream open. */
export class Pipeline {
  readonly #options: PipelineOptions;
  #waiting: Message[] = [];
  #openRequests = 0;

  constructor(options: PipelineOptions) {
    this.#options = options;
  }

  /** @returns false when too many messages wait. This message is lost then. */
  send(message: Message): boolean {
    if (this.#waiting.length >= maxWaiting) {
      return false;
    }
    this.#waiting.push(message);
    this.#sendNext();
    return true;
  }

  #sendNext(): void {
    const message = this.#openRequests < maxOpenRequests ? this.#waiting.shift() : undefined;
    if (message === undefined) {
      return;
    }
    this.#openRequests += 1;
    this.#post(message)
      .catch(() => {
        // The waiting messages would fail, too, and are old by then.
        this.#waiting = [];
        this.#options.onFailure();
      })
      .finally(() => {
        this.#openRequests -= 1;
        this.#sendNext();
      });
  }

  async #post(message: Message): Promise<void> {
    const { client, chooseUrl, headers, onSent } = this.#options;
    const body = MessageCodec.encode(message);
    const request = client.request(chooseUrl(), '/raft', {
      method: 'POST',
      headers: {
        ...headers(),
        'Content-Type': 'application/protobuf',
        'Content-Length': body.length,
      },
    });
    const { status } = await exchange(request, body);
    if (status !== 204) {
      throw new ExpectedError(`the peer responded with ${status}`);
    }
    onSent(body.length);
  }
}
