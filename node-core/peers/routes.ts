import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { crc32 } from 'node:zlib';
import { Message, MessageType } from '../../proto/generated/raftpb.js';
import { errorMessage } from '../shared/error-message.js';
import { ExpectedError } from '../shared/expected-error.js';
import { parseHexId } from '../shared/hex-id.js';
import { readStream } from '../shared/read-stream.js';
import { ByteQueue } from './byte-queue.js';
import { readLength, type StreamKind } from './frames.js';
import { clusterIdHeader, findMismatch, replyHeaders, textHeader } from './identification.js';
import { checksumTrailer, formatHeader } from './snapshot-sender.js';
import type { Transport } from './transport.js';
import type { PeerService } from './types.js';

/** A request that is refused, with etcd's text. */
class Refusal extends ExpectedError {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** etcd's limits: a message in a request of its own, and the message before a database. */
const maxMessageBytes = 64 << 20;
const maxRequestBytes = 1 << 20;

/** Serves the requests of other members. */
export function peerRoutes(transport: Transport, service: PeerService): RequestListener {
  return (request, response) => {
    response.on('error', () => undefined);
    route(transport, service, request, response).catch((error: unknown) => {
      if (response.headersSent) {
        response.destroy();
        return;
      }
      const status = error instanceof Refusal ? error.status : 500;
      response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8', Connection: 'close' });
      response.end(`${errorMessage(error)}\n`);
    });
  };
}

async function route(
  transport: Transport,
  service: PeerService,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { identity } = transport;
  const path = (request.url ?? '').replace(/\?.*/, '');
  const stream = /^\/raft\/stream\/(message|msgapp)\/([^/]+)$/.exec(path);
  if (path === '/raft/probing') {
    response.setHeader('Content-Type', 'application/json');
    response.end(`${JSON.stringify({ OK: true, Now: new Date().toISOString() })}\n`);
    return;
  }
  for (const [name, value] of Object.entries(replyHeaders(identity))) {
    response.setHeader(name, value);
  }
  if (path === '/raft' || path.startsWith('/raft/')) {
    const mismatch = findMismatch(identity, request.headers);
    if (mismatch !== undefined) {
      throw new Refusal(412, mismatch);
    }
  }
  if (stream !== null) {
    requireMethod(request, 'GET');
    const kind: StreamKind = stream[1] === 'message' ? 'message' : 'msgapp';
    openStream(transport, service, kind, stream[2] ?? '', request, response);
  } else if (path === '/raft') {
    requireMethod(request, 'POST');
    const message = decode(await readBody(request, maxMessageBytes));
    if (service.isRemoved(message.from) || message.to !== identity.memberId) {
      throw new Refusal(403, 'error processing raft message');
    }
    service.receive(message);
    response.writeHead(204).end();
  } else if (path === '/raft/snapshot') {
    requireMethod(request, 'POST');
    await takeSnapshot(service, request);
    response.writeHead(204).end();
  } else {
    const requestedCluster = textHeader(request.headers, clusterIdHeader);
    if (requestedCluster !== undefined && requestedCluster !== identity.clusterId.toString(16)) {
      throw new Refusal(412, 'cluster ID mismatch');
    }
    const body = await readBody(request, maxRequestBytes);
    const { method = 'GET' } = request;
    const { status, type = 'text/plain', body: text } = await service.handleRequest({ method, path, body });
    response.writeHead(status, { 'Content-Type': type }).end(text);
  }
}

function openStream(
  transport: Transport,
  service: PeerService,
  kind: StreamKind,
  sender: string,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const from = parseHexId(sender);
  if (from === undefined) {
    throw new Refusal(404, 'invalid from');
  }
  if (service.isRemoved(from)) {
    throw new Refusal(410, 'removed member');
  }
  if (!transport.has(from)) {
    // This member may be behind the log that adds the sender, and the sender may even lead. It can only catch
    // up if it can respond.
    const peerUrls = textHeader(request.headers, 'X-PeerURLs')?.split(',') ?? [];
    transport.setPeer({ id: from, peerUrls: peerUrls.filter((url) => /^https?:\/\//.test(url)) });
    throw new Refusal(404, 'error sender not found');
  }
  if (textHeader(request.headers, 'X-Raft-To') !== transport.identity.memberId.toString(16)) {
    throw new Refusal(412, 'to field mismatch');
  }
  response.writeHead(200);
  transport.attach(from, kind, response);
}

async function takeSnapshot(service: PeerService, request: IncomingMessage): Promise<void> {
  const chunks: AsyncIterator<Uint8Array> = request[Symbol.asyncIterator]();
  const head = new ByteQueue();
  let length: number | undefined;
  for (;;) {
    try {
      length ??= readLength(head, maxMessageBytes);
    } catch {
      throw new Refusal(400, 'failed to decode raft message (rafthttp: error limit exceeded)');
    }
    const bytes = length === undefined ? undefined : head.take(length);
    if (bytes !== undefined) {
      const message = decode(bytes);
      if (message.type !== MessageType.MsgSnap) {
        throw new Refusal(400, 'wrong raft message type');
      }
      const format = textHeader(request.headers, formatHeader);
      const database = continueWith(head, chunks);
      const checked = format === undefined ? database : checkSum(request, database);
      await service.receiveSnapshot(message, checked, format);
      return;
    }
    const { done, value } = await chunks.next();
    if (done === true) {
      throw new Refusal(400, 'failed to decode raft message (unexpected EOF)');
    }
    head.push(value);
  }
}

async function* continueWith(head: ByteQueue, chunks: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  const rest = head.take(head.length);
  if (rest !== undefined && rest.length > 0) {
    yield rest;
  }
  yield* { [Symbol.asyncIterator]: () => chunks };
}

/** Passes the chunks on. @throws Error at their end if the checksum does not match */
async function* checkSum(
  request: IncomingMessage,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  let checksum = 0;
  for await (const chunk of chunks) {
    checksum = crc32(chunk, checksum);
    yield chunk;
  }
  if (request.trailers[checksumTrailer.toLowerCase()] !== String(checksum)) {
    throw new ExpectedError('the database was damaged in transit');
  }
}

function decode(bytes: Uint8Array): Message {
  try {
    return Message.decode(bytes);
  } catch {
    throw new Refusal(400, 'error unmarshalling raft message');
  }
}

function requireMethod(request: IncomingMessage, method: 'GET' | 'POST'): void {
  if (request.method !== method) {
    throw new Refusal(405, 'Method Not Allowed');
  }
}

function readBody(request: IncomingMessage, maxBytes: number): Promise<Uint8Array> {
  return readStream(request, maxBytes, () => new Refusal(413, 'error reading raft message'));
}
