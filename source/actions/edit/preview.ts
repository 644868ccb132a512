/** Shows what an edit changes before it is confirmed. */

import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { CredentialMasker } from '../../base/credentials/masker.js';
import { classifyKey } from '../../base/credentials/names.js';
import { plainText } from '../../base/text/plain-text.js';
import { byteSize, formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { diffLines, diffValues } from '../../keyspace/history/value-diff.js';
import { compareMasked } from '../../keyspace/watch/describe-change.js';
import { maskValue } from '../../keyspace/watch/mask-value.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { estimateContentBytes, recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import type { PreviewPart } from '../plans/plan.js';

/** A preview is for a dialog: more lines, or longer lines, do not help there. */
const linesMax = 300;
const charactersMax = 400;
/** A longer change is cut to the part that differs, because a dialog may be this narrow. */
const changeCharactersMax = 64;

/** Larger values are not compared, because the screen would wait for it. In bytes. */
const comparedMax = 1_000_000;

const isTooLarge = (value: Uint8Array | undefined): boolean =>
  value !== undefined && estimateContentBytes(value) > comparedMax;

function shortenLine(line: string): string {
  return line.length > charactersMax ? `${line.slice(0, charactersMax)}…` : line;
}

/** Returns the change of a value as the lines of a diff: safe text of bounded length. */
export function previewLines(
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  compare = diffValues,
): readonly string[] {
  if ([before, after].some(isTooLarge)) {
    return [`${byteSize(before?.length ?? 0)} → ${byteSize(after?.length ?? 0)}; too large to compare here.`];
  }
  const lines = diffLines(compare(before, after), changeCharactersMax).map((line) =>
    safeText(shortenLine(line)),
  );
  return lines.length <= linesMax
    ? lines
    : [...lines.slice(0, linesMax), `… ${formatCount(lines.length - linesMax, 'more line')}`];
}

const readText = (value: Uint8Array): string | undefined => recognizeValue(value)?.text ?? plainText(value);

function holdsCredential(key: ByteString, value: Uint8Array): boolean {
  const masker = new CredentialMasker();
  const described = describeValue(value);
  if (described.kind === 'object') {
    maskValue(key, described, masker);
  } else {
    masker.mask(readText(value) ?? fromBytes(value), classifyKey(key));
  }
  return masker.hasMasked;
}

/** Like `previewLines`, for values that the operator has not seen. `key` is the name that may identify a credential. */
export function previewUnopened(
  key: ByteString,
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
): PreviewPart {
  const part = { lines: previewLines(before, after), isValue: true } as const;
  const values = [before, after].filter((value) => value !== undefined);
  if (values.some(isTooLarge) || !values.some((value) => holdsCredential(key, value))) {
    return part;
  }
  // Only a text can be masked in part.
  const masked = values.every((value) => readText(value) !== undefined)
    ? previewLines(before, after, () => compareMasked({ key, before, after }).diff)
    : ['(holds a credential, masked)'];
  return { ...part, masked };
}
