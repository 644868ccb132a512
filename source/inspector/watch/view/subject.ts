import { findChangedObject } from '../../../keyspace/watch/changed-object.js';
import type { Subject } from '../../keymap/subject.js';
import { currentChange } from '../selection.js';
import type { WatchState } from '../state.js';
import { placeCursor, selectedPodKey, selectedTailLine } from '../tail.js';

export function findWatchSubject(state: WatchState): Subject | undefined {
  if (state.tail.isShown) {
    const podKey = selectedPodKey(state.tail, state);
    const key = selectedTailLine(state.tail, state)?.objectKey ?? podKey;
    const { line, gone } = placeCursor(state.tail, state);
    const absence = (gone ?? line?.goneKey) === undefined ? undefined : 'gone';
    const cursor = line === undefined ? 'following' : absence;
    // Each key of the tail ends with a kind, a namespace and a name.
    return { cursor, key, podKey, root: key?.replace(/[^/]+\/[^/]+\/[^/]+$/u, '') };
  }
  const change = currentChange(state);
  const cursor = state.pause === undefined && state.dialog?.kind !== 'change' ? 'hidden' : undefined;
  return change && { cursor, change, key: change.key, root: findChangedObject(change)?.root };
}
