import { once } from 'node:events';
import { connect } from 'node:net';
import type { HeaderField } from '../../../node-core/api/http2/header-field.js';
import { HpackDecoder } from '../../../node-core/api/http2/hpack-decoder.js';
import { Flag, FrameType } from '../../../node-core/formats/http2.js';
import { data, type Frame, fields, hello, parseFrames, request } from '../node-core/raw-frames.js';

/** A call that may be invalid. */
export interface RawCall {
  readonly path?: string;
  readonly method?: string;
  /** Headers to add to the usual ones. `undefined` removes a header. */
  readonly headers?: Readonly<Record<string, string | undefined>>;
  /** Headers to append unchanged. A name may occur twice. */
  readonly more?: readonly (readonly [name: string, value: string])[];
  /** The data of the request, which ends after it. */
  readonly body?: Uint8Array;
}

/**
 * The response to a call. It leaves out what each server may decide itself: compression of the response, the
 * length of its header, and a reset without an error after an early answer.
 */
export interface RawAnswer {
  /** The HEADERS frames in order. */
  readonly fields: readonly Readonly<Record<string, string>>[];
  readonly hasData: boolean;
  readonly reset?: number;
  readonly goAway?: number;
}

const usual: Readonly<Record<string, string>> = {
  ':method': 'POST',
  ':scheme': 'http',
  ':path': '/etcdserverpb.KV/Range',
  ':authority': 'a',
  'content-type': 'application/grpc',
  te: 'trailers',
};
const answerBoundMs = 5_000;
const dataFrameBytes = 16 * 1024;
/** Large enough for a request of a few MiB, so that the server need not respond before it has everything. */
const fields32KiB = 32 * 1024;

/** Sends a call on a new connection, and reads until the call has ended. */
export async function rawCall(address: string, call: RawCall): Promise<RawAnswer> {
  const [host = '', port] = address.split(':');
  const socket = connect(Number(port), host);
  socket.on('error', () => undefined);
  const frames: Frame[] = [];
  let bytes = Buffer.alloc(0);
  const over = new Promise<void>((resolve) => {
    socket.on('data', (chunk: Buffer) => {
      bytes = Buffer.concat([bytes, chunk]);
      frames.splice(0, frames.length, ...parseFrames(bytes));
      if (frames.some(isLast)) {
        resolve();
      }
    });
    socket.on('close', () => resolve());
  });
  await once(socket, 'connect');
  socket.write(Buffer.concat([hello, ...requestFrames(call)]));
  const bound = setTimeout(() => socket.destroy(), answerBoundMs);
  await over;
  clearTimeout(bound);
  socket.destroy();
  return answerOf(frames);
}

function requestFrames({ path, method, headers, more, body }: RawCall): Buffer[] {
  const all: Record<string, string | undefined> = {
    ...usual,
    ...(path === undefined ? {} : { ':path': path }),
    ...(method === undefined ? {} : { ':method': method }),
    ...headers,
  };
  const pairs = Object.entries(all).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  const block = fields(more, pairs);
  if (block.length > fields32KiB) {
    throw new Error('the fields of a raw call do not fit in one frame');
  }
  if (body === undefined) {
    return [request(1, true, block)];
  }
  const parts: Buffer[] = [];
  for (let at = 0; at < body.length; at += dataFrameBytes) {
    parts.push(data(1, body.subarray(at, at + dataFrameBytes)));
  }
  return [request(1, false, block), ...parts, data(1, Buffer.alloc(0), true)];
}

const isLast = ({ type, flags, streamId }: Frame) =>
  (streamId === 1 && (type === FrameType.RST_STREAM || (flags & Flag.END_STREAM) !== 0)) ||
  type === FrameType.GOAWAY;

function answerOf(frames: readonly Frame[]): RawAnswer {
  const decoder = new HpackDecoder(1 << 20);
  const own = frames.filter(({ streamId }) => streamId === 1);
  const lists = own
    .filter(({ type }) => type === FrameType.HEADERS)
    .map(({ payload }) => comparedFields(decoder.decode(payload).fields));
  const reset = own.find(({ type }) => type === FrameType.RST_STREAM)?.payload.readUInt32BE(0) ?? 0;
  const goAway = frames.find(({ type }) => type === FrameType.GOAWAY)?.payload.readUInt32BE(4);
  return {
    fields: lists,
    hasData: own.some(({ type, payload }) => type === FrameType.DATA && payload.length > 0),
    ...(reset === 0 ? {} : { reset }),
    ...(goAway === undefined ? {} : { goAway }),
  };
}

function comparedFields(all: readonly HeaderField[]): Readonly<Record<string, string>> {
  const isCompared = ({ name, value }: HeaderField) =>
    name !== 'grpc-encoding' && !(name === 'grpc-message' && value === '');
  return Object.fromEntries(all.filter(isCompared).map(({ name, value }) => [name, value] as const));
}

/** Puts the gRPC prefix in front of a message. */
export function frameMessage(message: Uint8Array, flag = 0, claimedBytes = message.length): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt8(flag, 0);
  prefix.writeUInt32BE(claimedBytes, 1);
  return Buffer.concat([prefix, message]);
}
