/** Carries Raft's messages, databases and other requests between the members. */

import type { ServerResponse } from 'node:http';
import type { Message } from '../../proto/generated/raftpb.js';
import type { Timer } from '../ports/clock.js';
import { SentEntries, type StreamKind } from './frames.js';
import { type PeerIdentity, requestHeaders } from './identification.js';
import type { PeerListener } from './listener.js';
import { Peer } from './peer.js';
import { exchange, type PeerClient, type PeerReply, usualIdleMs } from './peer-client.js';
import { type SentDatabase, sendSnapshot } from './snapshot-sender.js';
import type { PeerAddress, PeerRequestOptions, PeerTransport, PeerTransportOptions } from './types.js';

export interface TransportOptions extends PeerTransportOptions {
  readonly client: PeerClient;
  /** Opens the peer ports, where `peerRoutes` serves. */
  readonly listen: (transport: Transport) => Promise<PeerListener>;
}

/** A third of the time after which etcd 3.4 ends a silent stream. */
const keepAliveEveryMs = 1_666;

/** The connections with all other members, over HTTP/1.1 as in etcd. */
export class Transport implements PeerTransport {
  readonly #options: TransportOptions;
  readonly #peers = new Map<bigint, Peer>();
  readonly #sentEntries = new SentEntries();
  #timer: Timer | undefined;
  #listener: PeerListener | undefined;

  constructor(options: TransportOptions) {
    this.#options = options;
    this.#scheduleKeepAlive();
  }

  get identity(): PeerIdentity {
    return this.#options.identity;
  }

  async open(): Promise<void> {
    this.#listener = await this.#options.listen(this);
  }

  setPeer({ id, peerUrls }: PeerAddress): void {
    const { identity, client, clock, service } = this.#options;
    const known = this.#peers.get(id);
    if (id === identity.memberId || peerUrls.length === 0) {
      return;
    }
    if (known !== undefined) {
      known.changeUrls(peerUrls);
      return;
    }
    const headers = () => requestHeaders(identity);
    const peer = new Peer({
      ...this.#options,
      id,
      peerUrls,
      client,
      clock,
      headers,
      sentEntries: this.#sentEntries,
      onMessage: (message) => service.receive(message),
    });
    this.#peers.set(id, peer);
  }

  removePeer(id: bigint): void {
    this.#peers.get(id)?.close();
    this.#peers.delete(id);
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      this.#peers.get(message.to)?.send(message);
    }
  }

  async sendSnapshot(message: Message, database: SentDatabase): Promise<void> {
    const url = this.#peers.get(message.to)?.url;
    if (url === undefined) {
      throw new Error(`member ${message.to.toString(16)} is not a peer`);
    }
    const { client, identity } = this.#options;
    await sendSnapshot(client, url, requestHeaders(identity), message, database);
  }

  has(id: bigint): boolean {
    return this.#peers.has(id);
  }

  /** @returns false for an unknown member */
  attach(id: bigint, kind: StreamKind, response: ServerResponse): boolean {
    const peer = this.#peers.get(id);
    peer?.attach(kind, response);
    return peer !== undefined;
  }

  activeSinceMs(id: bigint): number | undefined {
    return this.#peers.get(id)?.activeSinceMs;
  }

  async sendRequest(id: bigint, path: string, options: PeerRequestOptions = {}): Promise<PeerReply> {
    const { client, identity } = this.#options;
    const { url = this.#peers.get(id)?.url, idleMs = usualIdleMs, body } = options;
    if (url === undefined) {
      throw new Error(`member ${id.toString(16)} is not a peer`);
    }
    const { method = body === undefined ? 'GET' : 'POST' } = options;
    const length = body === undefined ? {} : { 'Content-Length': body.length };
    const headers = { ...requestHeaders(identity), ...length };
    return exchange(client.request(url, path, { method, headers, idleMs }), body);
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    for (const peer of this.#peers.values()) {
      peer.close();
    }
    this.#peers.clear();
    await this.#listener?.close();
  }

  #scheduleKeepAlive(): void {
    this.#timer = this.#options.clock.startTimer(keepAliveEveryMs, () => {
      for (const peer of this.#peers.values()) {
        peer.keepAlive();
      }
      this.#scheduleKeepAlive();
    });
  }
}
