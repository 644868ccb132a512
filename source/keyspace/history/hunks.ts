import { findLineEdits, type LineEdit } from './line-edits.js';

export interface HunkLine {
  readonly kind: 'same' | 'removed' | 'added';
  readonly text: string;
}

/** Changed lines, with some unchanged lines around them. */
export interface Hunk {
  /** Line numbers begin with 1. */
  readonly beforeStart: number;
  readonly afterStart: number;
  readonly lines: readonly HunkLine[];
}

/** Unchanged lines that are shown on each side of a change. */
const contextLines = 3;

/** Splits a text into lines. A line end at the very end begins no new line. */
export function linesOf(text: string): readonly string[] {
  if (text === '') {
    return [];
  }
  return (text.endsWith('\n') ? text.slice(0, -1) : text).split('\n');
}

export function hunksOf(before: readonly string[], after: readonly string[]): readonly Hunk[] {
  return groupNearEdits(findLineEdits(before, after)).map((edits) => hunkOf(edits, before, after));
}

/** Groups changes whose contexts touch, because they form one hunk. */
function groupNearEdits(edits: readonly LineEdit[]): readonly (readonly LineEdit[])[] {
  const groups: LineEdit[][] = [];
  for (const edit of edits) {
    const group = groups.at(-1);
    const last = group?.at(-1);
    if (last !== undefined && edit.beforeFrom - last.beforeTo <= 2 * contextLines) {
      group?.push(edit);
    } else {
      groups.push([edit]);
    }
  }
  return groups;
}

function hunkOf(edits: readonly LineEdit[], before: readonly string[], after: readonly string[]): Hunk {
  const first = edits[0] ?? { beforeFrom: 0, afterFrom: 0 };
  const lead = Math.min(contextLines, first.beforeFrom);
  const lines: HunkLine[] = [];
  const add = (kind: HunkLine['kind'], texts: readonly string[]): void => {
    for (const text of texts) {
      lines.push({ kind, text });
    }
  };
  let at = first.beforeFrom - lead;
  for (const edit of edits) {
    add('same', before.slice(at, edit.beforeFrom));
    add('removed', before.slice(edit.beforeFrom, edit.beforeTo));
    add('added', after.slice(edit.afterFrom, edit.afterTo));
    at = edit.beforeTo;
  }
  add('same', before.slice(at, at + contextLines));
  return { beforeStart: first.beforeFrom - lead + 1, afterStart: first.afterFrom - lead + 1, lines };
}
