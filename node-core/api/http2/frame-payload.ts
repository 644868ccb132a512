import { ConnectionError, ErrorCode, Flag } from '../../formats/http2.js';

const priorityBytes = 5;

/**
 * Removes the padding of a DATA or HEADERS frame (RFC 9113 §6.1).
 * @throws ConnectionError if the padding is longer than the frame
 */
export function withoutPadding(flags: number, payload: Buffer): Buffer {
  if ((flags & Flag.PADDED) === 0) {
    return payload;
  }
  const padding = payload[0];
  if (padding === undefined) {
    throw new ConnectionError(ErrorCode.FRAME_SIZE_ERROR, 'a padded frame is empty');
  }
  if (padding >= payload.length) {
    throw new ConnectionError(ErrorCode.PROTOCOL_ERROR, 'the padding is larger than its frame');
  }
  return payload.subarray(1, payload.length - padding);
}

/**
 * Removes the priority of a HEADERS frame. Clients may still send priorities, but they no longer have a
 * meaning (§5.3.2).
 */
export function withoutPriority(flags: number, payload: Buffer): Buffer {
  if ((flags & Flag.PRIORITY) === 0) {
    return payload;
  }
  if (payload.length < priorityBytes) {
    throw new ConnectionError(ErrorCode.FRAME_SIZE_ERROR, 'HEADERS are too short for their priority');
  }
  return payload.subarray(priorityBytes);
}
