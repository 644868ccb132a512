import { diffArrays } from 'diff';

/** Lines of one text that other lines replace. The ranges are half-open line indexes; one may be empty. */
export interface LineEdit {
  readonly beforeFrom: number;
  readonly beforeTo: number;
  readonly afterFrom: number;
  readonly afterTo: number;
}

/** Myers' algorithm takes O(lines × edits) time, so both are bounded. The limit for lines counts both texts. */
export const editsMax = 600;
export const linesMax = 40_000;

/**
 * Finds the fewest edits that turn `before` into `after`, in order. Beyond the bounds, everything between the
 * common start and the common end is one edit, which is still exact.
 */
export function findLineEdits(before: readonly string[], after: readonly string[]): readonly LineEdit[] {
  const [head, tail] = countCommonEnds(before, after);
  const one = before.slice(head, before.length - tail);
  const other = after.slice(head, after.length - tail);
  const parts =
    one.length + other.length > linesMax ? undefined : diffArrays(one, other, { maxEditLength: editsMax });
  if (parts === undefined) {
    return [{ beforeFrom: head, beforeTo: head + one.length, afterFrom: head, afterTo: head + other.length }];
  }
  const edits: LineEdit[] = [];
  let [beforeTo, afterTo] = [head, head];
  for (const { added, removed, count } of parts) {
    const start = { beforeFrom: beforeTo, afterFrom: afterTo };
    const adjacent = edits.at(-1)?.beforeTo === beforeTo && (added || removed) ? edits.pop() : undefined;
    beforeTo += added ? 0 : count;
    afterTo += removed ? 0 : count;
    if (added || removed) {
      edits.push({ ...(adjacent ?? start), beforeTo, afterTo });
    }
  }
  return edits;
}

function countCommonEnds(
  before: readonly string[],
  after: readonly string[],
): readonly [head: number, tail: number] {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) {
    head += 1;
  }
  let tail = 0;
  while (tail < shorter - head && before.at(-1 - tail) === after.at(-1 - tail)) {
    tail += 1;
  }
  return [head, tail];
}
