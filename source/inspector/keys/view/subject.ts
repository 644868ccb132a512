import type { Subject } from '../../keymap/subject.js';
import { cursorRow } from '../cursor.js';
import type { KeysState } from '../reduce.js';

export function findKeysSubject(state: KeysState): Subject | undefined {
  if (state.search !== undefined) {
    const match = state.search.matches[state.search.selected];
    return match && (match.isDirectory ? { directory: match.path } : { key: match.path });
  }
  const row = cursorRow(state);
  return row?.kind === 'child'
    ? { key: row.child.leaf?.key, directory: row.child.directory?.path }
    : undefined;
}
