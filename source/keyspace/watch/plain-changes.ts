/** Finds the values that need no closer look, with one search of their response in place of many searches of each value. */

import { bufferOf } from '../../base/bytes/buffer-of.js';
import { mayBeWrapped, secretMarks } from '../../kubernetes/codec/secret-value.js';
import type { LoggedChange } from './log-entry.js';

/** The JSON of a Kubernetes object has the name `apiVersion`, whose letters may be escaped. */
const objectMarks = ['apiVersion', '\\u00'];
const marks = [...secretMarks, ...objectMarks].map((text) => Buffer.from(text));

/** The protobuf and the encrypted values of an API server begin with `k8s`. */
const beginsWithK8s = (value: Uint8Array): boolean =>
  value[0] === 0x6b && value[1] === 0x38 && value[2] === 0x73;

/** Returns the bytes from the first view to the last, or undefined if the views are not in one buffer. */
export function findSpan(views: readonly (Uint8Array | undefined)[]): Buffer | undefined {
  let buffer: ArrayBufferLike | undefined;
  let [start, end] = [Number.POSITIVE_INFINITY, 0];
  for (const view of views) {
    if (view === undefined || view.length === 0) {
      continue;
    }
    buffer ??= view.buffer;
    if (view.buffer !== buffer) {
      return undefined;
    }
    start = Math.min(start, view.byteOffset);
    end = Math.max(end, view.byteOffset + view.length);
  }
  return buffer && Buffer.from(buffer, start, end - start);
}

/**
 * Returns a test that passes only values that are no Kubernetes object and hold no secret.
 * @param span contains all values that are tested; without it, each value is searched
 */
export function createPlainTest(span: Buffer | undefined): (value: Uint8Array) => boolean {
  const present = marks.filter((mark) => span?.includes(mark) ?? true);
  return (value) =>
    !mayBeWrapped(value) && !beginsWithK8s(value) && !present.some((mark) => bufferOf(value).includes(mark));
}

/** Sets `notes.isPlain` for each change whose values pass that test. */
export function notePlainChanges(changes: readonly LoggedChange[]): void {
  const values = changes.map(({ after, head }) => after ?? head);
  const isPlain = createPlainTest(findSpan([...values, ...changes.map(({ before }) => before)]));
  for (const { before, after, head, notes } of changes) {
    if (isPlain(after ?? head) && (before === undefined || isPlain(before))) {
      notes.isPlain = true;
    }
  }
}
