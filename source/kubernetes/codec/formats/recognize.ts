/**
 * Recognizes the values of programs other than Kubernetes, if they are not plain text, and converts them to text. A
 * short binary value can match by chance: 1.3 % of ciphertexts of 4 bytes do, 0.05 % of 16 bytes, and 0.01 % of 64 bytes.
 * `ETCDSCOPE_SEEDS=100000` makes formats.test.ts count them.
 */

import { bufferOf } from '../../../base/bytes/buffer-of.js';
import { gunzipIfCompressed } from '../../../base/bytes/gzip.js';
import { plainText } from '../../../base/text/plain-text.js';
import { isCbor } from '../cbor.js';
import { describeValue } from '../describe.js';
import { isEncrypted, isKubernetesProtobuf } from '../envelope.js';
import { compactJson } from '../print-json.js';
import { readLegacyText, readUtf16 } from './encoded-text.js';
import { readMsgpack } from './msgpack.js';
import { readProtobuf } from './protobuf.js';

export interface RecognizedValue {
  /** Such as `GBK` or `gzip → msgpack`. */
  readonly format: string;
  /** The content, as JSON if it has a structure. It is only for display. Undefined if it cannot be shown. */
  readonly text: string | undefined;
}

const unpackedMax = 16_000_000;
/** A tree takes many times the memory of its bytes. */
const structuredMax = 2_000_000;
/** A gzip file can contain itself. */
const layersMax = 2;

export const isGzip = (bytes: Uint8Array): boolean =>
  bytes.length >= 18 && bytes[0] === 0x1f && bytes[1] === 0x8b && bytes[2] === 8;

/** The number of bytes to decode. For gzip that is the size which its trailer claims. */
export const estimateContentBytes = (value: Uint8Array): number =>
  isGzip(value) ? Math.max(value.length, bufferOf(value).readUInt32LE(value.length - 4)) : value.length;

/**
 * Returns undefined for plain UTF-8, for the values of Kubernetes, and for bytes in no known format. It never throws,
 * and its time and memory are bounded, whatever the bytes are.
 */
export function recognizeValue(value: Uint8Array): RecognizedValue | undefined {
  return isOfKubernetes(value) ? undefined : recognizeLayer(bufferOf(value), 0);
}

const isOfKubernetes = (value: Uint8Array): boolean =>
  isKubernetesProtobuf(value) || isCbor(value) || isEncrypted(value);

function recognizeLayer(bytes: Buffer, depth: number): RecognizedValue | undefined {
  const text = plainText(bytes);
  if (text !== undefined) {
    return text.startsWith('\ufeff') ? { format: 'UTF-8 with BOM', text: text.slice(1) } : undefined;
  }
  if (isGzip(bytes) && depth < layersMax) {
    return readGzip(bytes, depth);
  }
  return readInteger(bytes) ?? readUtf16(bytes) ?? readStructure(bytes) ?? readLegacyText(bytes);
}

function readStructure(bytes: Buffer): RecognizedValue | undefined {
  if (bytes.length > structuredMax) {
    return undefined;
  }
  const packed = readMsgpack(bytes);
  const tree = packed ?? readProtobuf(bytes);
  return tree === undefined
    ? undefined
    : { format: packed ? 'msgpack' : 'protobuf', text: compactJson(tree) };
}

function readGzip(bytes: Buffer, depth: number): RecognizedValue {
  let content: Buffer;
  try {
    content = gunzipIfCompressed(bytes, unpackedMax);
  } catch (error) {
    const problem =
      error instanceof RangeError ? `more than ${unpackedMax / 1_000_000} MB unpacked` : 'damaged';
    return { format: `gzip, ${problem}`, text: undefined };
  }
  const inner = isOfKubernetes(content) ? readObject(content) : recognizeLayer(content, depth + 1);
  if (inner !== undefined) {
    return { format: `gzip → ${inner.format}`, text: inner.text };
  }
  const text = plainText(content);
  return { format: text === undefined ? 'gzip of unknown bytes' : 'gzip', text };
}

function readObject(bytes: Buffer): RecognizedValue {
  const value = bytes.length <= structuredMax ? describeValue(bytes) : undefined;
  const isIntact = value?.kind === 'object' && value.problems.length === 0;
  return { format: 'Kubernetes', text: isIntact ? compactJson(value.tree) : undefined };
}

/** Any eight bytes are an integer, so only a small one counts. Unix time in microseconds fits until 2041. */
const integerMax = 2n ** 51n;

function readInteger(bytes: Buffer): RecognizedValue | undefined {
  if (bytes.length !== 8) {
    return undefined;
  }
  const [big, little] = [bytes.readBigInt64BE(), bytes.readBigInt64LE()];
  const [order, integer] = big * big <= little * little ? ['big', big] : ['little', little];
  return integer < integerMax && integer > -integerMax
    ? { format: `${order}-endian int64`, text: String(integer) }
    : undefined;
}
