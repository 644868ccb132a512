// The tree of a file: its newest keys while the file is read, and then all of them.

import type { ShownFile } from '../state/session.js';
import { step } from '../state/step.js';
import { type KeysStep, settleCursor } from './cursor.js';
import { openDirectory, reloadTree } from './directories.js';
import { keepVisitedChildren, withEarlyChildren } from './early-children.js';
import type { KeysState } from './state.js';
import { withDirectory } from './tree.js';

export function followFile(state: KeysState, file: ShownFile | undefined): KeysStep {
  const earlyKeys = file?.kind === 'unread' ? file.newestKeys : undefined;
  if (earlyKeys === state.earlyKeys) {
    return step(state);
  }
  if (earlyKeys === undefined) {
    const { state: next, effects, intents } = reloadTree({ ...state, earlyKeys });
    return step({ ...next, tree: keepVisitedChildren(next.tree, next.cursor) }, effects, intents);
  }
  if (earlyKeys.length === 0) {
    return step({ ...state, earlyKeys });
  }
  let { tree } = state;
  for (const directory of state.tree.directories.values()) {
    tree = withDirectory(tree, withEarlyChildren(directory, earlyKeys, tree.separator));
  }
  return settleCursor(state, openDirectory({ ...state, earlyKeys, tree }, '', undefined).state);
}
