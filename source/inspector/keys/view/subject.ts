import type { Subject } from '../../keymap/subject.js';
import { selectedRow } from '../cursor.js';
import { judgeAbsence } from '../gone-rows.js';
import type { KeysState } from '../reduce.js';
import { narrowToChoice } from '../rows.js';
import { followsBestMatch, type KeysSearch } from '../search.js';

function judgeMatchCursor(search: KeysSearch): Subject['cursor'] {
  const match = search.matches[search.selected];
  if (match?.isSimilar === true) {
    return 'similar';
  }
  return followsBestMatch(search) ? 'following' : match?.absence && 'gone';
}

function findSelected(state: KeysState): Subject | undefined {
  const { search, gone, tree } = state;
  if (search !== undefined) {
    const match = search.matches[search.selected];
    const cursor = judgeMatchCursor(search);
    return match && (match.isDirectory ? { directory: match.path, cursor } : { key: match.path, cursor });
  }
  const row = selectedRow(state);
  if (row?.kind !== 'child') {
    return state.cursor?.kind === 'child' ? { cursor: 'pending' } : undefined;
  }
  const cursor = gone && (judgeAbsence(tree, gone) === 'gone' ? 'gone' : 'pending');
  const { leaf, directory } = narrowToChoice(row.child, state.cursor);
  return { key: leaf?.key, directory: directory?.path, cursor };
}

export const findKeysSubject = (state: KeysState): Subject | undefined =>
  state.lookUps > 0 ? { ...findSelected(state), cursor: 'pending' } : findSelected(state);
