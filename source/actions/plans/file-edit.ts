import { basename } from 'node:path';
import { formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { DiffLine } from '../../triage/finding.js';

/** The lines of a file that a plan changes, with the signs of triage: `+` is in the file now, and `-` is not. */
export interface FileEdit {
  /** Hostile text. A symbolic link is resolved. */
  readonly path: string;
  readonly lines: readonly DiffLine[];
}

export const nameEdited = ({ path }: FileEdit): string => safeText(basename(path));

/** A word says what happens to each line, because the signs alone could be read both ways. */
export function formatEdit({ lines }: FileEdit, linesMax = Infinity): readonly string[] {
  const shown = lines.length > linesMax ? lines.slice(0, linesMax - 1) : lines;
  const indent = Math.min(...shown.map(({ text }) => `${text}.`.search(/\S/u)));
  const more = lines.length - shown.length;
  return [
    ...shown.map(
      ({ number, sign, text }) =>
        `${sign === '+' ? 'remove' : 'write '} ${String(number).padStart(3)} ${sign} ${text.slice(indent)}`,
    ),
    ...(more === 0 ? [] : [`and ${formatCount(more, 'more line')}: --dry-run shows all`]),
  ];
}

/** The field `diff` of the JSON is a patch: a plus is a line that the plan writes. */
export const formatPatch = (edit: FileEdit): readonly string[] =>
  edit.lines
    .toSorted(
      (one, other) => one.number - other.number || Number(one.sign === '-') - Number(other.sign === '-'),
    )
    .map(({ number, sign, text }) => `${nameEdited(edit)}:${number} ${sign === '+' ? '-' : '+'} ${text}`);
