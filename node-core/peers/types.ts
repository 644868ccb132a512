/** The interface between a member and its transport, which the simulation also implements. */

import type { Message } from '../../proto/generated/raftpb.js';
import type { Clock } from '../ports/clock.js';
import type { PeerIdentity } from './identification.js';
import type { PeerEvents } from './peer.js';
import type { PeerReply } from './peer-client.js';
import type { SentDatabase } from './snapshot-sender.js';

export interface PeerAddress {
  readonly id: bigint;
  readonly peerUrls: readonly string[];
}

export interface PeerRequestOptions {
  readonly method?: 'GET' | 'POST';
  readonly body?: Uint8Array;
  /** One of the member's URLs. The default is the URL that worked last, if the member is connected. */
  readonly url?: string;
  /** Time for a connection, and without a response. */
  readonly idleMs?: number;
}

export interface PeerRequest {
  readonly method: string;
  readonly path: string;
  readonly body: Uint8Array;
}

export interface PeerResponse {
  readonly status: number;
  readonly type?: 'application/json' | 'application/protobuf' | 'text/plain';
  readonly body?: string | Uint8Array;
}

/** The part of the server that serves other members. */
export interface PeerService {
  isRemoved(id: bigint): boolean;
  /**
   * Takes a database from the leader. `message` introduces it. Rejects when it cannot be used.
   * @param format undefined for a database of etcd
   */
  receiveSnapshot(
    message: Message,
    database: AsyncIterable<Uint8Array>,
    format: string | undefined,
  ): Promise<void>;
  receive(message: Message): void;
  /** Handles a request that is not a Raft message. */
  handleRequest(request: PeerRequest): Promise<PeerResponse>;
}

/** The parts that a member gives to its transport. */
export interface PeerTransportOptions extends Omit<PeerEvents, 'onMessage'> {
  readonly identity: PeerIdentity;
  readonly clock: Clock;
  readonly service: PeerService;
}

/** Carries everything that members send to each other. A simulation has its own. */
export interface PeerTransport {
  readonly identity: PeerIdentity;
  /** Begins to take what other members send. */
  open(): Promise<void>;
  /** Connects with a member, or changes the URLs of a connected member. */
  setPeer(address: PeerAddress): void;
  removePeer(id: bigint): void;
  /** Sends messages without waiting. Messages to unknown members are dropped. */
  send(messages: readonly Message[]): void;
  /** Sends a database to a member that is behind the log. Resolves when the member has taken it. */
  sendSnapshot(message: Message, database: SentDatabase): Promise<void>;
  /** The monotonic time since which a peer is connected. Undefined if it is not. */
  activeSinceMs(id: bigint): number | undefined;
  /** Asks a member. @throws the connection's error, or an Error for an unknown member */
  sendRequest(
    id: bigint,
    path: string,
    options?: PeerRequestOptions,
  ): Promise<Pick<PeerReply, 'status' | 'body'>>;
  close(): Promise<void>;
}
