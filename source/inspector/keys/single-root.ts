// Automatically opens the root's only directory, and the only directory in that, until the user takes over.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import { step } from '../state/step.js';
import { type KeysStep, settleCursor } from './cursor.js';
import { openDirectory } from './directories.js';
import type { KeysEvent, KeysState } from './state.js';
import type { Directory } from './tree.js';

/** Each level costs a listing and a row, and a key may have thousands of levels. */
const levelsMax = 8;

/** An API server keeps this key next to its registry. */
const compactionKey = 'compact_rev_key';

/** After one of these events the user decides what is open. */
const userMoves: ReadonlySet<KeysEvent['type']> = new Set([
  'cursor-moved',
  'end-wanted',
  'row-opened',
  'row-closed',
  'all-closed',
  'row-entered',
  'row-wanted',
  'reveal-key',
  'search-begun',
  'usage-entered',
]);

function findOnlyDirectory({ children }: Directory): ByteString | undefined {
  const others = children.length > 2 ? [] : [...children].filter(({ name }) => name !== compactionKey);
  return others.length === 1 ? others[0]?.directory?.path : undefined;
}

/** Continues a step of the tree: once the awaited directory is read, opens its only child. The cursor stays. */
export function openSingleRoot(event: KeysEvent, next: KeysStep): KeysStep {
  const { singleRoot, tree } = next.state;
  if (singleRoot === undefined) {
    return next;
  }
  const ended = { ...next.state, singleRoot: undefined } satisfies KeysState;
  if (userMoves.has(event.type)) {
    return { ...next, state: ended };
  }
  const directory = tree.directories.get(singleRoot);
  const reading = directory?.reading.kind;
  if (directory === undefined || reading === 'reading' || reading === 'failed') {
    return next;
  }
  const path = reading === 'done' ? findOnlyDirectory(directory) : undefined;
  if (path === undefined || directoriesAbove(path, tree.separator).length > levelsMax) {
    return { ...next, state: ended };
  }
  const opened = openDirectory({ ...next.state, singleRoot: path }, path, singleRoot);
  const { state, effects, intents } = settleCursor(next.state, opened.state, opened.effects);
  return step(state, [...next.effects, ...effects], [...next.intents, ...intents]);
}
