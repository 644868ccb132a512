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
