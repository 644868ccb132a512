import { plainText } from '../../base/text/plain-text.js';
import type { KubeTree } from './tree.js';
import { decodeFixed, int64, listFields, type Range, type WireField } from './wire.js';

/** The name that is shown for a field of which only the number is known. */
export function unknownFieldName(number: number | string): string {
  return `unknown field #${number}`;
}

/** Deeper fields are shown as bytes. */
const depthMax = 30;

/**
 * Adds fields by their numbers. A number that occurs more than once gets a list. The bytes do not say what a
 * field with a length means: it is shown as text if possible, else as a message, else as bytes.
 */
export function addNumberedFields(
  tree: Map<string, KubeTree>,
  bytes: Buffer,
  fields: readonly WireField[],
  nameOf: (number: number) => string,
  depth = 0,
): void {
  if (fields.length === 0) {
    return;
  }
  const byNumber = Map.groupBy(fields, ({ number }) => number);
  for (const [number, same] of [...byNumber].sort(([one], [other]) => one - other)) {
    const values = same.map((field) => decodeNumberedValue(bytes, field, depth));
    const [first = null] = values;
    tree.set(nameOf(number), values.length === 1 ? first : values);
  }
}

function decodeNumberedValue(bytes: Buffer, field: WireField, depth: number): KubeTree {
  switch (field.wireType) {
    case 0:
      return int64(bytes, field);
    case 1:
    case 5:
      return decodeFixed(bytes, field);
    case 2: {
      const text = plainText(bytes.subarray(field.start, field.end));
      if (text !== undefined && !messageBeginning.test(text)) {
        return text;
      }
      const message = decodeNumberedMessage(bytes, field, depth + 1);
      return message ?? text ?? `base64:${bytes.toString('base64', field.start, field.end)}`;
    }
  }
}

/**
 * Matches a text that may be a message: the first bytes of a message, a tag and a length, can look like a
 * line feed or a sign and a character. Real texts hardly ever begin like that and have the matching length.
 */
const messageBeginning = /^[\n"*2:]./su;

function decodeNumberedMessage(bytes: Buffer, range: Range, depth: number): KubeTree | undefined {
  const fields = depth > depthMax ? undefined : listFields(bytes, range);
  if (fields === undefined) {
    return undefined;
  }
  const tree = new Map<string, KubeTree>();
  addNumberedFields(tree, bytes, fields, (number) => `field #${number}`, depth);
  return tree;
}
