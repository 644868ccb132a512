import assert from 'node:assert/strict';
import type { Write } from './store.js';

/** The Watch log hides these keys, so that the changes of a round fit on the screen. */
export const hiddenWord = 'bulk';

export const breakNotice = /went back|history replaced|was replaced|history up to revision/u;
export const doubtNotice = /unknown whether|not verified/u;

export interface Outage {
  readonly isBreak: boolean;
  readonly isCompacted: boolean;
}

export const shortenKey = (key: string): string => key.replace(/^\/registry\/\w+\//u, '');

export const showsWrite = (row: string, { key, revision }: Write): boolean =>
  row.includes(`${shortenKey(key)} `) && row.endsWith(` ${revision}`);

/** The workload can create and delete keys of one directory three times by chance. Such keys then share this row. */
export const queuePattern = / × (\S+\/) +\d+ keys created and deleted/u;

export function isInQueue(rows: readonly string[], key: string): boolean {
  const directory = key.slice(0, key.lastIndexOf('/') + 1);
  return rows.some((row) => queuePattern.exec(row)?.[1] === directory);
}

/** Judges the rows that the Watch log has gained during one round. */
export function assertTrueLog(rows: readonly string[], writes: readonly Write[], outage: Outage): void {
  const log = rows.join('\n');
  for (const connection of log.split(/\bcut:/u).filter((each) => each.includes('nothing lost'))) {
    for (const loss of [breakNotice, doubtNotice, / (is|are) lost/u]) {
      assert.doesNotMatch(connection, loss, '"nothing lost" is false');
    }
  }
  if (outage.isBreak) {
    const isReported = breakNotice.test(log) || (outage.isCompacted && doubtNotice.test(log));
    assert.ok(isReported, 'the Watch log does not report the break');
    return;
  }
  assert.doesNotMatch(log, breakNotice, 'the Watch log reports a break, but there was none');
  const holes = [...log.matchAll(/revs? (\d+)(?: to (\d+))? (?:is|are) lost/gu)];
  assert.ok(outage.isCompacted || holes.length === 0, 'the Watch log reports a loss without a compaction');
  for (const write of writes.filter(({ key }) => !key.includes(hiddenWord))) {
    const count = rows.filter((row) => showsWrite(row, write)).length;
    const isLost = holes.some(
      ([, from, to = from]) => Number(from) <= write.revision && write.revision <= Number(to),
    );
    assert.ok(
      count === 1 || (count === 0 && isLost),
      `the Watch log has ${count} rows for ${write.key} at revision ${write.revision}`,
    );
  }
}

/** A row from its sign on, because only a change that was seen live has its time. */
const dropTime = (row: string): string => row.replace(/^.*? (?=[+~−] )/u, '');

/** A window with this many rows may be full, and then lacks its older rows. */
const fullRows = 30;

/** Returns the revision from which a window must have every change: its edge, or the revision after its first row. */
function findOldestShown(rows: readonly string[]): number {
  const toNumber = (text = '0'): number => Number(text.replaceAll(',', ''));
  const edge = /back to (?:about \S+ )?rev ([\d,]+)/u.exec(rows.join('\n'));
  if (edge !== null || rows.length < fullRows) {
    return toNumber(edge?.[1]);
  }
  return toNumber(/ ([\d,]+)$/mu.exec(rows.join('\n'))?.[1]) + 1;
}

/**
 * Compares the rows of an inspector that has opened during a round with the rows of a watch that ran from the start.
 * @param mark the value of the write that has ended the round
 */
export function findPastFault(
  lateRows: readonly string[],
  rows: readonly string[],
  writes: readonly Write[],
  mark: string,
): string | undefined {
  if (!lateRows.some((row) => row.includes(mark))) {
    return 'the late log lacks the newest write';
  }
  const oldest = findOldestShown(lateRows);
  const isFolded = (write: Write) =>
    isInQueue(lateRows, write.key) && !lateRows.some((row) => showsWrite(row, write));
  const shown = writes.filter(
    (write) => !write.key.includes(hiddenWord) && write.revision >= oldest && !isFolded(write),
  );
  // Before a break, the same revisions were other changes.
  const earlyRows = rows.slice(
    rows.findLastIndex((row) => breakNotice.test(row) || doubtNotice.test(row)) + 1,
  );
  const listRows = (all: readonly string[], write: Write) =>
    all.filter((row) => showsWrite(row, write)).map(dropTime);
  for (const write of shown) {
    const [late, early] = [listRows(lateRows, write), listRows(earlyRows, write).at(-1)];
    if (late.length !== 1 || (early !== undefined && late[0] !== early)) {
      return `the late log has ${JSON.stringify(late)} for ${write.key} at revision ${write.revision}, and not ${early}`;
    }
  }
  const positions = shown.map((write) => lateRows.findIndex((row) => showsWrite(row, write)));
  return positions.some((position, index) => position < (positions[index - 1] ?? 0))
    ? 'the late log has another order'
    : undefined;
}
