// Finds a searched text in a value as a row shows it. The value is masked first, because a part has lost its name.

import { bufferOf } from '../../../base/bytes/buffer-of.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { CredentialMasker } from '../../../base/credentials/masker.js';
import { plainText } from '../../../base/text/plain-text.js';
import { safeText } from '../../../base/text/safe-text.js';
import { toMaskedLine, type ValueSummary } from '../../../keyspace/values/summary.js';
import { maskObject } from '../../../keyspace/watch/mask-value.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { compactJson } from '../../../kubernetes/codec/print-json.js';
import type { Excerpt } from '../value-line.js';

/** The characters that are kept on each side. No terminal shows more. */
const contextMax = 200;

interface MaskedLine {
  readonly line: string;
  readonly hasMasked: boolean;
}

function readMaskedLine(key: ByteString, value: Uint8Array, { kind }: ValueSummary): MaskedLine {
  if (kind === 'content') {
    const masker = new CredentialMasker();
    const line = toMaskedLine(key, plainText(value) ?? '', Number.POSITIVE_INFINITY, masker);
    return { line, hasMasked: masker.hasMasked };
  }
  const described = kind === 'status' ? describeValue(value) : undefined;
  if (described?.kind !== 'object') {
    return { line: '', hasMasked: false };
  }
  const masked = maskObject(described);
  return { line: compactJson(masked.tree), hasMasked: masked !== described };
}

/** The line has its own white space, and the JSON of an object has escapes that its protobuf lacks. */
function findText(line: string, sought: string): RegExpExecArray | undefined {
  const forms = [sought, JSON.stringify(sought).slice(1, -1)].map((form) => form.trim());
  const patterns = [
    ...forms.map((form) => RegExp.escape(form)),
    ...forms.map((form) => (form.match(/\S/gu) ?? []).map((each) => RegExp.escape(each)).join(' ?')),
  ];
  return patterns
    .values()
    .map((pattern) => new RegExp(pattern).exec(line) ?? undefined)
    .find((hit) => hit?.[0]);
}

const escapePart = (text: string): string => safeText(text.toWellFormed());

/** Returns undefined if the row shows only a label for the value, or if the value does not have the text now. */
export function findExcerpt(
  key: ByteString,
  value: Uint8Array,
  summary: ValueSummary,
  sought: string,
): Excerpt | 'masked' | undefined {
  const { line, hasMasked } = readMaskedLine(key, value, summary);
  const hit = findText(line, sought);
  if (hit === undefined) {
    return hasMasked && bufferOf(value).includes(sought) ? 'masked' : undefined;
  }
  const end = hit.index + hit[0].length;
  return {
    before: escapePart(line.slice(Math.max(0, hit.index - contextMax), hit.index)),
    found: escapePart(hit[0]),
    after: escapePart(line.slice(end, end + contextMax)),
  };
}
