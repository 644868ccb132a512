/** Shows what an edit changes before it is confirmed. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { classifyKey } from '../../base/credentials/names.js';
import { byteSize, formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { diffLines, diffValues } from '../../keyspace/history/value-diff.js';
import { maskPair } from '../../keyspace/watch/masked-pair.js';
import { estimateContentBytes } from '../../kubernetes/codec/formats/recognize.js';
import { isSecretKey } from '../../kubernetes/codec/registry-key.js';
import { isSecretValue } from '../../kubernetes/codec/secret-value.js';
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

/** Returns the change of a value as the lines of a diff of bounded length. */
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

const holdsSecret = (key: ByteString, ...values: readonly (Uint8Array | undefined)[]): boolean =>
  values.some((value) => isSecretValue(key, value));

/** Returns the name that masks more. A copy of a password or a Secret is still one, whatever the name of its key is. */
export function chooseStricterName(key: ByteString, other: ByteString): ByteString {
  const isOtherStricter =
    isSecretKey(other) ||
    (!isSecretKey(key) && classifyKey(key) !== 'single' && classifyKey(other) !== undefined);
  return isOtherStricter ? other : key;
}

/**
 * Returns the change of a value for a plan or a comparison. This is the only way of a value into them.
 * @param key the name that may identify a Secret or a credential
 */
export function previewChange(
  key: ByteString,
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  compare = diffValues,
): PreviewPart {
  const lines = previewLines(before, after, compare);
  const hide = (masked: readonly string[]) => ({ lines: masked, revealed: lines, isValue: true }) as const;
  if (holdsSecret(key, before, after)) {
    return hide(['This may be a secret, so its changes are masked.']);
  }
  const pair = [before, after].some(isTooLarge) ? undefined : maskPair(key, before, after);
  switch (pair?.kind) {
    case 'masked':
      return hide(previewLines(pair.before, pair.after, compare));
    case 'binary':
      return hide(['(holds a credential, masked)']);
    default:
      return { lines, isValue: true };
  }
}
