import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FoundDeletion } from '../../../source/actions/undelete/search-result.js';
import { rowText } from '../../../source/base/text/rows.js';
import type { UndeleteState } from '../../../source/inspector/undelete/reduce.js';
import { undeleteDialog } from '../../../source/inspector/undelete/view/dialog.js';

const wholeLog = { sources: new Map(), missing: [], undecided: [], unproven: 0, unplaced: 0, isCut: false };

/** Returns the dialog of a search of the WAL that has nothing to bring back. */
function readDialog(since: number, recreated: readonly string[]): string {
  const again = recreated.map((key) => ({ key, differs: true }));
  const deletion = {
    found: { lost: [], again, since, isComplete: true },
    restoration: { objects: [], needless: [], unreadable: [], plain: [], terminating: [], again },
    log: { ...wholeLog, backups: [], problems: [] },
  } as unknown as FoundDeletion;
  const state = { dialog: { kind: 'shown', deletion } } as UndeleteState;
  const { title, lines } = undeleteDialog(state, { columns: 200, rows: 20 }) ?? assert.fail();
  return [title, ...lines].map(rowText).join('\n');
}

test('"nothing is missing" needs a search of the whole history', () => {
  assert.match(readDialog(1, []), /nothing is missing/u);
  for (const recreated of [[], ['/app/a']]) {
    const text = readDialog(30, recreated);
    assert.doesNotMatch(text, /nothing is missing/u);
    assert.match(text, /before rev 30 were not searched/u);
  }
});

test('a deleted key that exists again is named, and not denied', () => {
  const text = readDialog(1, ['/app/a']);
  assert.match(text, /different from what was deleted: \/app\/a/u);
  assert.doesNotMatch(text, /No deletion/u);
});
