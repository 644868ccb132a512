import type { ServerResponse } from 'node:http';
import { type Message, MessageType } from '../../proto/generated/raftpb.js';
import type { Clock, Timer } from '../ports/clock.js';
import type { SentEntries, StreamKind } from './frames.js';
import { hasOtherData, type PeerIdentity } from './identification.js';
import { IncomingStream } from './incoming-stream.js';
import { OutgoingStream } from './outgoing-stream.js';
import type { PeerClient } from './peer-client.js';
import { Pipeline } from './pipeline.js';

export interface PeerEvents {
  readonly onMessage: (message: Message) => void;
  /** Messages to this peer were lost. */
  readonly onUnreachable: (id: bigint) => void;
  /** No process listens at any URL of this peer, and all its connections are closed. */
  readonly onStopped: (id: bigint) => void;
  /** The connection to a peer was opened, or its last one was lost. */
  readonly onActivity: (id: bigint, isActive: boolean, reason: string) => void;
  /** The peer has not been connected for a while, and the last try failed. Repeated each minute. */
  readonly onUnconnected: (id: bigint, url: string, reason: string) => void;
  /** Bytes of messages were sent to a peer, or received from it. */
  readonly onBytes: (id: bigint, direction: 'sent' | 'received', bytes: number) => void;
  /** A connected peer has responded to a probe, which is sent twice a minute. */
  readonly onRoundTrip: (id: bigint, durationMs: number) => void;
  /** A peer says that this member was removed from the cluster. */
  readonly onRemoved: () => void;
  /** The member at the URL of a peer is in another cluster, or its cluster began with other data. */
  readonly onOtherData: (id: bigint) => void;
}

export interface PeerOptions extends PeerEvents {
  readonly identity: PeerIdentity;
  readonly id: bigint;
  readonly peerUrls: readonly string[];
  readonly client: PeerClient;
  readonly clock: Clock;
  readonly headers: () => Readonly<Record<string, string>>;
  readonly sentEntries: SentEntries;
}

/** As in etcd. */
const probeEveryMs = 30_000;
/** Members that start together need a moment to find each other. */
const connectingMs = 5_000;
const complaintEveryMs = 60_000;

const kinds: readonly StreamKind[] = ['message', 'msgapp'];

/**
 * The connections with one other member. It opens two streams at the peer, to receive, and the peer opens two
 * here. All calls return at once, so that a slow peer never holds up the others.
 */
export class Peer {
  readonly #options: PeerOptions;
  #urls: readonly string[];
  #urlPosition = 0;
  readonly #incoming: readonly IncomingStream[];
  readonly #outgoing = new Map<StreamKind, OutgoingStream>();
  readonly #pipeline: Pipeline;
  /** URLs that refused a connection since the last stream was open. */
  readonly #refusedUrls = new Set<string>();
  #openStreams = 0;
  #activeSinceMs: number | undefined;
  #nextComplaintMs: number;
  #probeTimer: Timer | undefined;

  constructor(options: PeerOptions) {
    this.#options = options;
    this.#urls = options.peerUrls;
    const { client, clock, headers, id, onBytes } = options;
    this.#nextComplaintMs = clock.monotonicMs() + connectingMs;
    this.#pipeline = new Pipeline({
      client,
      headers,
      chooseUrl: () => this.url,
      onSent: (bytes) => onBytes(id, 'sent', bytes),
      onFailure: () => this.#reportLoss(),
    });
    this.#incoming = kinds.map((kind) => this.#openIncoming(kind));
  }

  /** The peer URL that worked last, or the next one to try. */
  get url(): string {
    return this.#urls[this.#urlPosition % this.#urls.length] ?? '';
  }

  /** The monotonic time since which this member receives from the peer. Undefined while it does not. */
  get activeSinceMs(): number | undefined {
    return this.#activeSinceMs;
  }

  changeUrls(urls: readonly string[]): void {
    this.#urls = urls;
    this.#urlPosition = 0;
  }

  send(message: Message): void {
    const isAppend = message.type === MessageType.MsgApp;
    const stream = (isAppend ? this.#outgoing.get('msgapp') : undefined) ?? this.#outgoing.get('message');
    const isSent = stream === undefined ? this.#pipeline.send(message) : stream.send(message);
    if (!isSent) {
      this.#reportLoss();
    }
  }

  /** Takes over a stream that the peer has opened. It replaces the previous one of its kind. */
  attach(kind: StreamKind, response: ServerResponse): void {
    this.#outgoing.get(kind)?.close();
    const { id, sentEntries, onBytes } = this.#options;
    const stream: OutgoingStream = new OutgoingStream({
      kind,
      response,
      sentEntries,
      onSent: (bytes) => onBytes(id, 'sent', bytes),
      onClose: () => {
        if (this.#outgoing.get(kind) === stream) {
          this.#outgoing.delete(kind);
          this.#reportLoss();
        }
      },
    });
    this.#outgoing.set(kind, stream);
    for (const incoming of this.#incoming) {
      incoming.hurry();
    }
  }

  keepAlive(): void {
    for (const stream of this.#outgoing.values()) {
      stream.keepAlive();
    }
  }

  close(): void {
    this.#probeTimer?.cancel();
    const streams = [...this.#outgoing.values()];
    this.#outgoing.clear();
    for (const stream of [...this.#incoming, ...streams]) {
      stream.close();
    }
  }

  #openIncoming(kind: StreamKind): IncomingStream {
    const { client, clock, headers, id, identity, onMessage, onRemoved, onOtherData, onBytes } =
      this.#options;
    return new IncomingStream({
      kind,
      link: { from: id, to: identity.memberId },
      client,
      clock,
      headers,
      chooseUrl: () => this.url,
      onMessage,
      onRemoved,
      onRefused: (theirs) => {
        if (hasOtherData(identity, theirs)) {
          onOtherData(id);
        }
      },
      onReceived: (bytes) => onBytes(id, 'received', bytes),
      onOpen: () => {
        this.#refusedUrls.clear();
        this.#countStream(1, '');
      },
      onLost: ({ reason, wasOpen, refusedUrl }) => {
        const { url } = this;
        this.#urlPosition += 1;
        if (wasOpen) {
          this.#countStream(-1, reason);
        }
        this.#complain(url, reason);
        this.#noteRefusal(refusedUrl);
      },
    });
  }

  #noteRefusal(url: string | undefined): void {
    if (url === undefined) {
      return;
    }
    this.#refusedUrls.add(url);
    const isConnected = this.#openStreams > 0 || this.#outgoing.size > 0;
    if (!isConnected && this.#urls.every((each) => this.#refusedUrls.has(each))) {
      this.#options.onStopped(this.#options.id);
    }
  }

  #countStream(change: 1 | -1, reason: string): void {
    const { id, clock, onActivity } = this.#options;
    const wasActive = this.#openStreams > 0;
    this.#openStreams += change;
    const isActive = this.#openStreams > 0;
    if (isActive !== wasActive) {
      this.#activeSinceMs = isActive ? clock.monotonicMs() : undefined;
      this.#nextComplaintMs = clock.monotonicMs() + connectingMs;
      onActivity(id, isActive, reason);
      this.#probeTimer?.cancel();
      if (isActive) {
        this.#probe();
      }
    }
  }

  #complain(url: string, reason: string): void {
    const { id, clock, onUnconnected } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#openStreams === 0 && nowMs >= this.#nextComplaintMs) {
      this.#nextComplaintMs = nowMs + complaintEveryMs;
      onUnconnected(id, url, reason);
    }
  }

  #probe(): void {
    const { id, client, clock, onRoundTrip } = this.#options;
    measureRoundTrip(client, this.url, clock).then(
      (durationMs) => onRoundTrip(id, durationMs),
      // The next probe may succeed, and lost streams are reported anyway.
      () => undefined,
    );
    this.#probeTimer = clock.startTimer(probeEveryMs, () => this.#probe());
  }

  #reportLoss(): void {
    this.#options.onUnreachable(this.#options.id);
  }
}

/** Measures how long a peer takes to respond, without the time to connect. @throws the connection's error */
function measureRoundTrip(client: PeerClient, url: string, clock: Clock): Promise<number> {
  return new Promise((resolve, reject) => {
    const request = client.request(url, '/raft/probing');
    let sentAtMs = clock.monotonicMs();
    request.once('socket', (socket) => {
      socket.once(url.startsWith('https:') ? 'secureConnect' : 'connect', () => {
        sentAtMs = clock.monotonicMs();
      });
    });
    request.once('response', (response) => {
      response.resume();
      resolve(clock.monotonicMs() - sentAtMs);
    });
    request.once('error', reject);
    request.end();
  });
}
