/** Shows what an edit changes before it is confirmed. */

import { byteSize, formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { diffLines, diffValues } from '../../keyspace/history/value-diff.js';
import { estimateContentBytes } from '../../kubernetes/codec/formats/recognize.js';

/** A preview is for a dialog: more lines, or longer lines, do not help there. */
const linesMax = 300;
const charactersMax = 400;
/** A longer change is cut to the part that differs, because a dialog may be this narrow. */
const changeCharactersMax = 64;

/** Larger values are not compared, because the screen would wait for it. In bytes. */
const comparedMax = 1_000_000;

function shortenLine(line: string): string {
  return line.length > charactersMax ? `${line.slice(0, charactersMax)}…` : line;
}

/** Returns the change of a value as the lines of a diff: safe text of bounded length. */
export function previewLines(
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  compare = diffValues,
): readonly string[] {
  const size = Math.max(
    ...[before, after].map((value) => (value === undefined ? 0 : estimateContentBytes(value))),
  );
  if (size > comparedMax) {
    return [`${byteSize(before?.length ?? 0)} → ${byteSize(after?.length ?? 0)}; too large to compare here.`];
  }
  const lines = diffLines(compare(before, after), changeCharactersMax).map((line) =>
    safeText(shortenLine(line)),
  );
  return lines.length <= linesMax
    ? lines
    : [...lines.slice(0, linesMax), `… ${formatCount(lines.length - linesMax, 'more line')}`];
}
