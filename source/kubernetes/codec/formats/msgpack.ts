import { DecodeError, decode, ExtData } from '@msgpack/msgpack';
import { bufferOf } from '../../../base/bytes/buffer-of.js';
import { plainText } from '../../../base/text/plain-text.js';
import type { KubeTree } from '../tree.js';

/** Returns undefined unless all bytes are one map or array with members. */
export function readMsgpack(bytes: Buffer): KubeTree | undefined {
  const first = bytes[0] ?? 0;
  const isContainer = (first > 0x80 && first <= 0x9f && first !== 0x90) || (first >= 0xdc && first <= 0xdf);
  if (!isContainer || bytes.length < 4) {
    return undefined;
  }
  try {
    return toTree(decode(bytes, { useBigInt64: true, rawStrings: true, maxDepth: 64 }));
  } catch (error) {
    if (error instanceof DecodeError || error instanceof RangeError) {
      return undefined;
    }
    throw error;
  }
}

const toBase64 = (bytes: Uint8Array): string => `base64:${bufferOf(bytes).toString('base64')}`;

function toTree(value: unknown): KubeTree {
  // The first specification had no type for bytes, and some encoders still write them as strings.
  if (value instanceof Uint8Array) {
    return plainText(value) ?? toBase64(value);
  }
  if (value instanceof ExtData) {
    return `extension ${value.type}, ${toBase64(value.data as Uint8Array)}`;
  }
  if (value instanceof Date) {
    return value.toISOString().replace('.000', '');
  }
  if (Array.isArray(value)) {
    return value.map(toTree);
  }
  if (typeof value === 'object' && value !== null) {
    return new Map(Object.entries(value).map(([name, each]) => [name, toTree(each)]));
  }
  // JSON has no NaN and no infinity.
  return typeof value === 'number' && !Number.isFinite(value) ? String(value) : (value as KubeTree);
}
