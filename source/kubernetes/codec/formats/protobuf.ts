import { plainText } from '../../../base/text/plain-text.js';
import { addNumberedFields } from '../numbered-fields.js';
import type { KubeTree } from '../tree.js';
import { listFields, type WireField } from '../wire.js';

/** A longer message needs no more evidence than this: one in 2^16 random values has as much. */
const evidenceBitsMax = 16;

/** Reads a message without its schema, by field numbers. Returns undefined if the bytes may be one by chance. */
export function readProtobuf(bytes: Buffer): KubeTree | undefined {
  const fields = listFields(bytes, { start: 0, end: bytes.length });
  if (
    fields === undefined ||
    weighEvidence(bytes, fields, 0) < Math.min(evidenceBitsMax, 4 + 1.5 * bytes.length)
  ) {
    return undefined;
  }
  const tree = new Map<string, KubeTree>();
  addNumberedFields(tree, bytes, fields, (number) => `field #${number}`);
  return tree;
}

/** Estimates in bits how unlikely these fields are in random bytes. */
function weighEvidence(bytes: Buffer, fields: readonly WireField[], depth: number): number {
  // The last field ends exactly with the bytes.
  let bits = fields.at(-1)?.wireType === 2 ? 6 : 3;
  let previous = 0;
  for (const { number, wireType, start, end } of fields) {
    // Encoders write fields in the order of their numbers, and schemas leave few gaps.
    const step = number - previous;
    bits += step === 1 ? 6 : step >= 0 && step <= 4 ? 3 : -2;
    previous = number;
    if (wireType === 2) {
      bits += weighContent(bytes.subarray(start, end), depth);
    }
  }
  return bits;
}

function weighContent(content: Buffer, depth: number): number {
  if (plainText(content) !== undefined) {
    return 1.4 * content.length;
  }
  const fields = depth < 4 ? listFields(content, { start: 0, end: content.length }) : undefined;
  return fields === undefined ? 0 : Math.max(0, weighEvidence(content, fields, depth + 1));
}
