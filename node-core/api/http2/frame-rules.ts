/** Checks an HTTP/2 frame against the rules for its type. */

import { ConnectionError, ErrorCode, FrameType } from '../../formats/http2.js';

interface FrameRule {
  readonly name: string;
  /**
   * True if the frame must belong to a stream, false if it must belong to the connection. Absent if both are
   * allowed.
   */
  readonly isOfStream?: boolean;
  /** Absent if any size is allowed. */
  readonly payloadBytes?: number;
  readonly minPayloadBytes?: number;
}

/** The rules of RFC 9113 §6 that can be checked without reading a frame's content. */
const rules: ReadonlyMap<number, FrameRule> = new Map<number, FrameRule>([
  [FrameType.DATA, { name: 'DATA', isOfStream: true }],
  [FrameType.HEADERS, { name: 'HEADERS', isOfStream: true }],
  [FrameType.PRIORITY, { name: 'PRIORITY', isOfStream: true }],
  [FrameType.RST_STREAM, { name: 'RST_STREAM', isOfStream: true, payloadBytes: 4 }],
  [FrameType.SETTINGS, { name: 'SETTINGS', isOfStream: false }],
  [FrameType.PING, { name: 'PING', isOfStream: false, payloadBytes: 8 }],
  [FrameType.GOAWAY, { name: 'GOAWAY', isOfStream: false, minPayloadBytes: 8 }],
  [FrameType.WINDOW_UPDATE, { name: 'WINDOW_UPDATE', payloadBytes: 4 }],
]);

/**
 * @throws ConnectionError if the frame has the wrong size, or a stream id where none is allowed, or none
 * where one is needed
 */
export function checkFrame(type: number, streamId: number, payload: Buffer): void {
  const rule = rules.get(type);
  if (rule === undefined) {
    return;
  }
  const { name, isOfStream, payloadBytes = payload.length, minPayloadBytes = 0 } = rule;
  if (isOfStream !== undefined && isOfStream !== (streamId !== 0)) {
    throw new ConnectionError(ErrorCode.PROTOCOL_ERROR, `${name} is not allowed on stream ${streamId}`);
  }
  if (payload.length !== payloadBytes || payload.length < minPayloadBytes) {
    throw new ConnectionError(ErrorCode.FRAME_SIZE_ERROR, `${name} of ${payload.length} bytes`);
  }
}
