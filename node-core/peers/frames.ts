import { Entry, Message, MessageType } from '../../proto/generated/raftpb.js';
import { ExpectedError } from '../shared/expected-error.js';
import { ByteQueue } from './byte-queue.js';

/** The two streams between members. Each member opens both at each other member. */
export type StreamKind = 'message' | 'msgapp';

/** Turns messages into the bytes of one stream. A new connection needs a new encoder. */
export interface FrameEncoder {
  encode(message: Message): Uint8Array;
  /** The frame that keeps an idle stream alive. */
  heartbeat(): Uint8Array;
}

/** Turns the bytes of one stream into messages. */
export interface FrameDecoder {
  /** Returns the messages that this chunk completes. @throws FrameError, MalformedMessageError */
  push(chunk: Uint8Array): Message[];
}

/** A stream holds bytes that no member sends. The connection must end. */
export class FrameError extends ExpectedError {
  override readonly name = 'FrameError';
}

/** The members at both ends of a stream. */
export interface Link {
  readonly from: bigint;
  readonly to: bigint;
}

const lengthBytes = 8;
/** etcd's limit for one message. */
const maxFrameBytes = 512 << 20;
const emptyLink = { from: 0n, to: 0n };

export function newEncoder(kind: StreamKind, sent = new SentEntries()): FrameEncoder {
  return kind === 'message' ? new MessageEncoder() : new AppendEncoder(sent);
}

export function newDecoder(kind: StreamKind, link: Link): FrameDecoder {
  return kind === 'message' ? new MessageDecoder() : new AppendDecoder(link);
}

/** The stream `message`: each message with its length before it. */
class MessageEncoder implements FrameEncoder {
  encode(message: Message): Uint8Array {
    return withLength(Message.encode(message));
  }

  heartbeat(): Uint8Array {
    return this.encode(Message.create({ type: MessageType.MsgHeartbeat, ...emptyLink }));
  }
}

class MessageDecoder implements FrameDecoder {
  readonly #bytes = new ByteQueue();
  #expected: number | undefined;

  push(chunk: Uint8Array): Message[] {
    this.#bytes.push(chunk);
    const messages: Message[] = [];
    for (;;) {
      this.#expected ??= readLength(this.#bytes);
      const body = this.#expected === undefined ? undefined : this.#bytes.take(this.#expected);
      if (body === undefined) {
        return messages;
      }
      this.#expected = undefined;
      const message = Message.decode(body);
      if (!isLinkHeartbeat(message)) {
        messages.push(message);
      }
    }
  }
}

function isLinkHeartbeat({ type, from, to }: Message): boolean {
  return type === MessageType.MsgHeartbeat && from === 0n && to === 0n;
}

const frameType = { heartbeat: 0, entries: 1, message: 2 } as const;

/** The position that both ends of a stream `msgapp` remember, so that the next append needs none. */
interface Position {
  readonly term: number;
  readonly index: number;
}

const noPosition: Position = { term: 0, index: 0 };

function positionAfter({ term, index, entries }: Message): Position {
  return { term, index: entries.at(-1)?.index ?? index };
}

/**
 * The stream `msgapp`, etcd's msgappv2: appends only. An append that continues the previous append is sent as
 * its entries and the commit index.
 */
class AppendEncoder implements FrameEncoder {
  readonly #sent: SentEntries;
  #position = noPosition;

  constructor(sent: SentEntries) {
    this.#sent = sent;
  }

  encode(message: Message): Uint8Array {
    const { term, index } = this.#position;
    const continues = message.term === term && message.logTerm === term && message.index === index;
    this.#position = positionAfter(message);
    return continues && term > 0
      ? this.#sent.encode(message)
      : Buffer.concat([Uint8Array.of(frameType.message), withLength(Message.encode(message))]);
  }

  heartbeat(): Uint8Array {
    return Uint8Array.of(frameType.heartbeat);
  }
}

/** The last frame with entries. A leader sends the same entries to all peers, one after the other. */
export class SentEntries {
  #entries: readonly Entry[] = [];
  #commit = -1;
  #frame: Uint8Array = Buffer.alloc(0);

  encode({ entries, commit }: Message): Uint8Array {
    const isSame =
      commit === this.#commit &&
      entries.length === this.#entries.length &&
      entries.every((entry, position) => entry === this.#entries[position]);
    if (!isSame) {
      this.#frame = encodeEntries(entries, commit);
      this.#entries = entries;
      this.#commit = commit;
    }
    return this.#frame;
  }
}

function encodeEntries(entries: readonly Entry[], commit: number): Uint8Array {
  const parts: Uint8Array[] = [Uint8Array.of(frameType.entries), encodeNumber(entries.length)];
  for (const entry of entries) {
    const bytes = Entry.encode(entry);
    parts.push(encodeNumber(bytes.length), bytes);
  }
  parts.push(encodeNumber(commit));
  return Buffer.concat(parts);
}

class AppendDecoder implements FrameDecoder {
  readonly #bytes = new ByteQueue();
  readonly #link: Link;
  #position = noPosition;
  /** Reads the current frame. It yields while bytes are missing. */
  #frame: Generator<void, Message | undefined> | undefined;

  constructor(link: Link) {
    this.#link = link;
  }

  push(chunk: Uint8Array): Message[] {
    this.#bytes.push(chunk);
    const messages: Message[] = [];
    while (this.#frame !== undefined || this.#bytes.length > 0) {
      this.#frame ??= this.#readFrame();
      const { done, value } = this.#frame.next();
      if (done !== true) {
        return messages;
      }
      this.#frame = undefined;
      if (value !== undefined) {
        this.#position = positionAfter(value);
        messages.push(value);
      }
    }
    return messages;
  }

  *#readFrame(): Generator<void, Message | undefined> {
    const [type] = yield* this.#take(1);
    switch (type) {
      case frameType.heartbeat:
        return undefined;
      case frameType.entries:
        return yield* this.#readEntries();
      case frameType.message:
        return Message.decode(yield* this.#takeWithLength());
      default:
        throw new FrameError(`the peer sent a frame of unknown type ${type}`);
    }
  }

  *#readEntries(): Generator<void, Message> {
    const { term, index } = this.#position;
    const count = decodeNumber(yield* this.#take(lengthBytes));
    const entries: Entry[] = [];
    for (let position = 0; position < count; position += 1) {
      entries.push(Entry.decode(yield* this.#takeWithLength()));
    }
    const commit = decodeNumber(yield* this.#take(lengthBytes));
    return Message.create({
      type: MessageType.MsgApp,
      ...this.#link,
      term,
      logTerm: term,
      index,
      entries,
      commit,
    });
  }

  *#takeWithLength(): Generator<void, Buffer> {
    return yield* this.#take(checkLength(decodeNumber(yield* this.#take(lengthBytes))));
  }

  *#take(length: number): Generator<void, Buffer> {
    for (;;) {
      const bytes = this.#bytes.take(length);
      if (bytes !== undefined) {
        return bytes;
      }
      yield;
    }
  }
}

/** Puts the length before the bytes: 8 bytes, big-endian. */
export function withLength(bytes: Uint8Array): Uint8Array {
  return Buffer.concat([encodeNumber(bytes.length), bytes]);
}

/** Removes a length from the queue, once it has arrived. @throws FrameError */
export function readLength(bytes: ByteQueue, maxBytes = maxFrameBytes): number | undefined {
  const field = bytes.take(lengthBytes);
  return field === undefined ? undefined : checkLength(decodeNumber(field), maxBytes);
}

function checkLength(length: number, maxBytes = maxFrameBytes): number {
  if (length > maxBytes) {
    throw new FrameError(`the peer sent a message of ${length} bytes, and ${maxBytes} are allowed`);
  }
  return length;
}

function encodeNumber(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(lengthBytes);
  bytes.writeUInt32BE(Math.floor(value / 2 ** 32), 0);
  bytes.writeUInt32BE(value % 2 ** 32, 4);
  return bytes;
}

function decodeNumber(bytes: Buffer): number {
  return bytes.readUInt32BE(0) * 2 ** 32 + bytes.readUInt32BE(4);
}
