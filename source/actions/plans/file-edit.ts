import { basename } from 'node:path';
import { formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { DiffLine } from '../../triage/evidence/changes/diff-lines.js';

export interface FileEdit {
  /** A symbolic link is resolved. */
  readonly path: string;
  /** The operator's edit, with the signs of triage: `+` is in the file now, and `-` is not. */
  readonly lines: readonly DiffLine[];
  /** All that the plan does to the file, as the lines of a unified diff. Older journals lack it. */
  readonly hunks?: readonly string[];
}

export const nameEdited = ({ path }: FileEdit): string => safeText(basename(path));

export const labelEdit = (edit: FileEdit): string =>
  `Changes to ${nameEdited(edit)}${edit.lines.length > 0 ? ' (a copy of your version is kept)' : ''}`;

/** If the diff is too long, its hunk headers go first, and then its end. */
export function formatEdit(edit: FileEdit, linesMax = Infinity): readonly string[] {
  const all = edit.hunks ?? formatPatch(edit);
  const lines = all.length > linesMax ? all.filter((line) => !line.startsWith('@@')) : all;
  return lines.length > linesMax
    ? [
        ...lines.slice(0, linesMax - 1),
        `and ${formatCount(lines.length - linesMax + 1, 'more line')}: --dry-run shows all`,
      ]
    : lines;
}

/** The field `diff` of the JSON is a patch: a plus is a line that the plan writes. */
export const formatPatch = (edit: FileEdit): readonly string[] =>
  edit.lines
    .toSorted(
      (one, other) => one.number - other.number || Number(one.sign === '-') - Number(other.sign === '-'),
    )
    .map(({ number, sign, text }) => `${nameEdited(edit)}:${number} ${sign === '+' ? '-' : '+'} ${text}`);
