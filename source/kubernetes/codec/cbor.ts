/** CBOR is read with `cborg`, because it has no dependencies and, unlike `cbor-x`, refuses malformed data. */

import { type DecodeOptions, decode } from 'cborg';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { textOf } from './text.js';
import type { KubeTree } from './tree.js';

/** The tag "self-described CBOR". Every CBOR value of an API server begins with it. */
const selfDescribed = [0xd9, 0xd9, 0xf7];

export function isCbor(value: Uint8Array): boolean {
  return selfDescribed.every((byte, index) => value[index] === byte);
}

/** Prints a byte string as text in the encoding that its tag names. */
const encodeContent =
  (encoding: BufferEncoding): ((content: () => unknown) => unknown) =>
  (content) => {
    const inner = content();
    return inner instanceof Uint8Array ? Buffer.from(inner).toString(encoding) : inner;
  };

const options: DecodeOptions = {
  useMaps: true,
  allowNaN: false,
  allowInfinity: false,
  allowUndefined: false,
  rejectInvalidUtf8: true,
  tags: {
    // Tag 0 is a time as text.
    0: (content) => content(),
    21: encodeContent('base64url'),
    22: encodeContent('base64'),
    23: encodeContent('hex'),
    55799: (content) => content(),
  },
};

/** Converts decoded CBOR to a tree. Kubernetes writes strings as byte strings, also the names of members. */
function treeOf(value: unknown): KubeTree {
  if (value instanceof Uint8Array) {
    return textOf(Buffer.from(value), { start: 0, end: value.length });
  }
  if (value instanceof Map) {
    return new Map(Array.from(value, ([name, each]) => [String(treeOf(name)), treeOf(each)]));
  }
  if (Array.isArray(value)) {
    return value.map(treeOf);
  }
  switch (typeof value) {
    case 'string':
    case 'number':
    case 'bigint':
    case 'boolean':
      return value;
    default:
      return null;
  }
}

/**
 * Reads CBOR into the same kind of tree as JSON. Returns a text that says what is wrong when the bytes cannot
 * be read.
 */
export function readCbor(value: Uint8Array): { readonly tree: KubeTree } | string {
  try {
    return { tree: treeOf(decode(value, options)) };
  } catch (error) {
    return `its CBOR cannot be read: ${errorMessage(error).replace(/^CBOR decode error: /, '')}`;
  }
}
