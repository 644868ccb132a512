/** Frames of HTTP/2 (RFC 9113) and header blocks (RFC 7541) for a client that sends the same call very often. */

export const frameType = {
  data: 0,
  headers: 1,
  resetStream: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
} as const;
export const frameFlag = { endStream: 1, acknowledge: 1, endHeaders: 4 } as const;
export const frameHeaderBytes = 9;
/** The number of bytes that may be sent on a connection before the server allows more. */
export const initialWindow = 65_535;
const largestWindow = 0x7fff_ffff;

const settingId = { enablePush: 2, maxConcurrentStreams: 3, initialWindowSize: 4 } as const;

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

/** The start of a connection. It allows the server to send as much as it likes, because answers are small. */
export function buildPreface(): Buffer {
  const settings = Buffer.alloc(12);
  settings.writeUInt16BE(settingId.enablePush, 0);
  settings.writeUInt16BE(settingId.initialWindowSize, 6);
  settings.writeUInt32BE(largestWindow, 8);
  const window = Buffer.alloc(4);
  window.writeUInt32BE(largestWindow - initialWindow);
  return Buffer.concat([
    Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1'),
    buildFrame(frameType.settings, 0, 0, settings),
    buildFrame(frameType.windowUpdate, 0, 0, window),
  ]);
}

/** The number of streams that a SETTINGS frame allows at a time. Undefined when it does not say. */
export function readStreamsMax(settings: Buffer): number | undefined {
  for (let at = 0; at + 6 <= settings.length; at += 6) {
    if (settings.readUInt16BE(at) === settingId.maxConcurrentStreams) {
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
