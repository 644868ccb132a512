import type {
  PeerAddress,
  PeerRequestOptions,
  PeerService,
  PeerTransport,
  PeerTransportOptions,
} from '../../../../node-core/peers/types.js';
import { pause } from '../../../../node-core/ports/pause.js';
import { databaseFormatPath } from '../../../../node-core/server/cluster/peer-responses.js';
import type { Message } from '../../../../proto/generated/raftpb.js';
import type { Agenda } from '../host/agenda.js';
import { Network } from '../host/network.js';
import type { Process } from '../host/process.js';
import type { Random } from '../host/random.js';

type SentDatabase = Parameters<PeerTransport['sendSnapshot']>[1];

/** The limits of the product's transport. */
const greetEveryMs = 1_666;
const longestSilenceMs = 5_000;
const responseTimeoutMs = 5_000;
const databaseWithinMs = 20_000;
const chunkBytes = 8_192;

/** Joins the transports of all members through one simulated network. */
export class Exchange {
  readonly network: Network;
  readonly random: Random;
  readonly #transports = new Map<bigint, SimulatedTransport>();

  constructor(agenda: Agenda, random: Random) {
    this.random = random;
    this.network = new Network(agenda, random, {
      deliver: (message) => this.reach(message.to, (receiver) => receiver.take(message)),
      report: (message, isDelivered) => {
        if (!isDelivered) {
          this.reach(message.from, (sender) => sender.reportLoss(message.to));
        }
      },
    });
  }

  connect(id: bigint, transport: SimulatedTransport): void {
    this.#transports.set(id, transport);
  }

  disconnect(id: bigint, transport: SimulatedTransport): void {
    if (this.#transports.get(id) === transport) {
      this.#transports.delete(id);
    }
  }

  /** Lets the process of a member act, if it runs. */
  reach(id: bigint, action: (transport: SimulatedTransport) => void): void {
    const transport = this.#transports.get(id);
    transport?.process.run(() => {
      if (transport.isOpen) {
        action(transport);
      }
    });
  }
}

interface Peer {
  peerUrls: readonly string[];
  /** The monotonic time of the last sign of life. Undefined while the peer is not connected. */
  heardMs: number | undefined;
  sinceMs: number | undefined;
}

/**
 * Carries what members send over the simulated network. It treats strangers and removed members as the product's
 * transport does.
 */
export class SimulatedTransport implements PeerTransport {
  readonly process: Process;
  readonly #options: PeerTransportOptions;
  readonly #exchange: Exchange;
  readonly #peers = new Map<bigint, Peer>();
  isOpen = false;

  constructor(exchange: Exchange, process: Process, options: PeerTransportOptions) {
    this.process = process;
    this.#options = options;
    this.#exchange = exchange;
  }

  get identity() {
    return this.#options.identity;
  }

  async open(): Promise<void> {
    this.isOpen = true;
    this.#exchange.connect(this.#ownId, this);
    this.#greet();
  }

  setPeer({ id, peerUrls }: PeerAddress): void {
    const known = this.#peers.get(id);
    if (id === this.#ownId || peerUrls.length === 0) {
      return;
    }
    if (known === undefined) {
      this.#peers.set(id, { peerUrls, heardMs: undefined, sinceMs: undefined });
    } else {
      known.peerUrls = peerUrls;
    }
  }

  removePeer(id: bigint): void {
    this.#peers.delete(id);
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      if (this.isOpen && this.#peers.has(message.to)) {
        this.#exchange.network.send(message);
      }
    }
  }

  async sendSnapshot(message: Message, database: SentDatabase): Promise<void> {
    this.#requirePeer(message.to);
    const bytes = await database.read(0, database.sizeBytes);
    await this.#request(message.to, databaseWithinMs, (receiver) =>
      receiver.#service.receiveSnapshot(message, receiver.#receive(bytes), database.format),
    );
  }

  activeSinceMs(id: bigint): number | undefined {
    return this.#peers.get(id)?.sinceMs;
  }

  async sendRequest(id: bigint, path: string, { body, method, url }: PeerRequestOptions = {}) {
    if (url === undefined) {
      this.#requirePeer(id);
    }
    // Half of the members respond as an etcd does, so that databases travel in both formats.
    if (path === databaseFormatPath && id % 2n === 0n) {
      return { status: 404, body: Buffer.alloc(0) };
    }
    const question = {
      path,
      method: method ?? (body === undefined ? 'GET' : 'POST'),
      body: body ?? new Uint8Array(0),
    };
    const answer = await this.#request(id, responseTimeoutMs, (receiver) =>
      receiver.#service.handleRequest(question),
    );
    return { status: answer.status, body: Buffer.from(answer.body ?? '') };
  }

  async close(): Promise<void> {
    this.isOpen = false;
    this.#exchange.disconnect(this.#ownId, this);
  }

  take(message: Message): void {
    if (!this.#service.isRemoved(message.from)) {
      this.#hear(message.from);
      this.#service.receive(message);
    }
  }

  reportLoss(id: bigint): void {
    if (this.isOpen) {
      this.#options.onUnreachable(id);
    }
  }

  #requirePeer(id: bigint): void {
    if (!this.#peers.has(id)) {
      throw new Error(`member ${id.toString(16)} is not a peer`);
    }
  }

  get #ownId(): bigint {
    return this.#options.identity.memberId;
  }

  get #service(): PeerService {
    return this.#options.service;
  }

  /** Shows all peers that this member runs, and drops those that were silent. */
  #greet(): void {
    if (!this.isOpen) {
      return;
    }
    const { clock, identity, onActivity } = this.#options;
    for (const [id, peer] of this.#peers) {
      const { network } = this.#exchange;
      network.carry(this.#ownId, id, () =>
        this.#exchange.reach(id, (receiver) => receiver.#takeGreeting(this.#ownId, identity.peerUrls)),
      );
      if (peer.heardMs !== undefined && clock.monotonicMs() - peer.heardMs > longestSilenceMs) {
        peer.heardMs = undefined;
        peer.sinceMs = undefined;
        onActivity(id, false, 'silence');
      }
    }
    clock.startTimer(greetEveryMs, () => this.#greet());
  }

  #takeGreeting(from: bigint, peerUrls: readonly string[]): void {
    if (this.#service.isRemoved(from)) {
      this.#exchange.network.carry(this.#ownId, from, () =>
        this.#exchange.reach(from, (sender) => sender.#options.onRemoved()),
      );
    } else if (this.#peers.has(from)) {
      this.#hear(from);
    } else {
      this.setPeer({ id: from, peerUrls });
    }
  }

  #hear(from: bigint): void {
    const peer = this.#peers.get(from);
    if (peer !== undefined) {
      peer.heardMs = this.#options.clock.monotonicMs();
      if (peer.sinceMs === undefined) {
        peer.sinceMs = peer.heardMs;
        this.#options.onActivity(from, true, '');
      }
    }
  }

  /** Sends a request, and returns the response. @throws Error if either is lost, or comes too late */
  #request<T>(
    to: bigint,
    withinMs: number,
    handle: (receiver: SimulatedTransport) => Promise<T>,
  ): Promise<T> {
    const { network } = this.#exchange;
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const returnLater = (settle: () => void) =>
      network.carry(to, this.#ownId, () => this.process.run(settle));
    this.#options.clock.startTimer(withinMs, () => reject(new Error('the connection was lost')));
    network.carry(this.#ownId, to, () =>
      this.#exchange.reach(to, (receiver) => {
        handle(receiver).then(
          (answer) => returnLater(() => resolve(answer)),
          (error: unknown) => returnLater(() => reject(error)),
        );
      }),
    );
    return promise;
  }

  /** Receives a database in parts. The connection may be lost on the way. */
  async *#receive(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
    const { network, random } = this.#exchange;
    for (let offset = 0; offset < bytes.length; offset += chunkBytes) {
      await pause(this.#options.clock, random.between(1, network.faults.maxDelay));
      if (random.chance(network.faults.dropRate / 10)) {
        throw new Error('the connection was lost');
      }
      yield bytes.subarray(offset, offset + chunkBytes);
    }
  }
}
