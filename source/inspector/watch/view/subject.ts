import { findChangedObject } from '../../../keyspace/watch/changed-object.js';
import type { Subject } from '../../keymap/subject.js';
import { currentChange } from '../selection.js';
import type { WatchState } from '../state.js';
import { selectedPodKey, selectedTailLine } from '../tail.js';

export function findWatchSubject(state: WatchState): Subject | undefined {
  if (state.tail.isShown) {
    const podKey = selectedPodKey(state.tail, state);
    const key = selectedTailLine(state.tail, state)?.objectKey ?? podKey;
    // Each key of the tail ends with a kind, a namespace and a name.
    return { key, podKey, root: key?.replace(/[^/]+\/[^/]+\/[^/]+$/u, '') };
  }
  const change = currentChange(state);
  return change && { change, key: change.key, root: findChangedObject(change)?.root };
}
