/** Frames of HTTP/2 (RFC 9113) and header blocks (RFC 7541) for a client that sends the same call very often. */

import {
  clientPreface,
  defaultWindowBytes,
  FrameType,
  frameHeaderBytes,
  largestWindowBytes,
  SettingId,
} from '../../../node-core/formats/http2.js';

export function writeFrameHeader(
  bytes: Buffer,
  at: number,
  frame: { readonly length: number; readonly type: number; readonly flags: number; readonly stream: number },
): void {
  bytes.writeUIntBE(frame.length, at, 3);
  bytes[at + 3] = frame.type;
  bytes[at + 4] = frame.flags;
  bytes.writeUInt32BE(frame.stream, at + 5);
}

export function buildFrame(type: number, flags: number, stream: number, payload: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(frameHeaderBytes + payload.length);
  writeFrameHeader(bytes, 0, { length: payload.length, type, flags, stream });
  bytes.set(payload, frameHeaderBytes);
  return bytes;
}

/** Allows the server to send that many more bytes on the connection. */
export function buildWindowUpdate(bytes: number): Buffer {
  const increment = Buffer.alloc(4);
  increment.writeUInt32BE(bytes);
  return buildFrame(FrameType.WINDOW_UPDATE, 0, 0, increment);
}

/** The start of a connection. It opens the largest flow-control windows, because responses are never buffered. */
export function buildPreface(): Buffer {
  const settings = Buffer.alloc(12);
  settings.writeUInt16BE(SettingId.ENABLE_PUSH, 0);
  settings.writeUInt16BE(SettingId.INITIAL_WINDOW_SIZE, 6);
  settings.writeUInt32BE(largestWindowBytes, 8);
  return Buffer.concat([
    Buffer.from(clientPreface, 'latin1'),
    buildFrame(FrameType.SETTINGS, 0, 0, settings),
    buildWindowUpdate(largestWindowBytes - defaultWindowBytes),
  ]);
}

/** The number of streams that a SETTINGS frame allows at a time. Undefined when it does not say. */
export function readStreamsMax(settings: Buffer): number | undefined {
  for (let at = 0; at + 6 <= settings.length; at += 6) {
    if (settings.readUInt16BE(at) === SettingId.MAX_CONCURRENT_STREAMS) {
      return settings.readUInt32BE(at + 2);
    }
  }
  return undefined;
}

/** Encodes fields as literals that are never indexed, so that the bytes are the same for each call. */
export function buildHeaderBlock(fields: readonly (readonly [name: string, value: string])[]): Buffer {
  return Buffer.concat(
    fields.flatMap(([name, value]) => [Buffer.from([0x10]), encodeText(name), encodeText(value)]),
  );
}

function encodeText(text: string): Buffer {
  const bytes = Buffer.from(text, 'latin1');
  return Buffer.concat([encodeLength(bytes.length), bytes]);
}

/** An integer with a prefix of seven bits (RFC 7541 §5.1). */
function encodeLength(length: number): Buffer {
  if (length < 0x7f) {
    return Buffer.from([length]);
  }
  const bytes = [0x7f];
  let rest = length - 0x7f;
  for (; rest >= 0x80; rest >>= 7) {
    bytes.push((rest & 0x7f) | 0x80);
  }
  return Buffer.from([...bytes, rest]);
}
