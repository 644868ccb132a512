import type { Steps } from '../../../ports/turns.js';
import { sizeOfVarint, writeVarint } from '../../../storage/mvcc/varint.js';

/**
 * Bytes to copy before other work may run. Each content counts as `costPerContentBytes` more than its length.
 */
const bytesPerStep = 256 << 10;
const costPerContentBytes = 1024;

/**
 * Joins encoded parts into one message: `head`, each of `contents` as a field with `tag`, and `tail`. The
 * size is computed first, so every byte is copied once.
 * @param tag of a length-delimited field with a number below 16
 */
export function* spliceFields(
  head: Uint8Array,
  tag: number,
  contents: readonly Uint8Array[],
  tail: Uint8Array,
): Steps<Uint8Array> {
  let size = head.length + tail.length;
  for (const content of contents) {
    size += 1 + sizeOfVarint(content.length) + content.length;
  }
  const message = Buffer.allocUnsafe(size);
  message.set(head);
  let at = head.length;
  let cost = 0;
  for (const content of contents) {
    message[at] = tag;
    at = writeVarint(message, at + 1, content.length);
    message.set(content, at);
    at += content.length;
    cost += costPerContentBytes + content.length;
    if (cost > bytesPerStep) {
      cost = 0;
      yield;
    }
  }
  message.set(tail, at);
  return message;
}
