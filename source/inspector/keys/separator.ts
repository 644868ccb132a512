// The separator that splits keys into directories: the guess at the start, and changes by the user.

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { keyText } from '../../base/text/safe-text.js';
import { guessSeparator, noSeparator } from '../../keyspace/tree/separator.js';
import { step } from '../state/step.js';
import { cursorRow, type KeysStep, settleCursor } from './cursor.js';
import { openDirectory, revealKey } from './directories.js';
import type { EventOf, KeysEffect, KeysState } from './state.js';

/** Number of keys that the guess looks at. */
const guessKeysMax = 500;

/** A separator as people type it after `:separator`. */
export function separatorText(separator: ByteString): string {
  return separator === noSeparator ? 'none' : keyText(toBytes(separator));
}

/**
 * Guesses the separator from the root's first keys, unless one of them is in a directory. It costs no
 * request.
 */
function guessTreeSeparator({ tree, isSeparatorChosen }: KeysState): ByteString | undefined {
  const root = tree.directories.get('');
  if (root === undefined || isSeparatorChosen) {
    return undefined;
  }
  if (root.reading.kind !== 'paused' && root.reading.kind !== 'done') {
    return undefined;
  }
  const keys: ByteString[] = [];
  for (const { leaf, directory } of root.children) {
    if (leaf === undefined || directory !== undefined) {
      return undefined;
    }
    if (keys.push(leaf.key) === guessKeysMax) {
      break;
    }
  }
  return guessSeparator(keys);
}

/** Reloads the tree with another separator if the root's keys, just read, suggest it. */
export function applyGuessedSeparator(before: KeysStep, path: ByteString): KeysStep {
  const separator = path === '' ? guessTreeSeparator(before.state) : undefined;
  if (separator === undefined || separator === before.state.tree.separator) {
    return before;
  }
  const { state, effects, intents } = reloadWithSeparator(before.state, separator);
  return step(state, [...before.effects, ...effects], [...before.intents, ...intents]);
}

function reloadWithSeparator(state: KeysState, separator: ByteString): KeysStep {
  const bare = clearTree(state, separator);
  const root = openDirectory(bare, '', undefined);
  return settleCursor(bare, root.state, [...forgetListings(state), ...root.effects]);
}

function clearTree(state: KeysState, separator: ByteString): KeysState {
  const tree = { ...state.tree, separator, directories: new Map() };
  return { ...state, tree, cursor: undefined, gone: undefined, top: 0, toEnd: undefined, search: undefined };
}

function forgetListings({ tree }: KeysState): readonly KeysEffect[] {
  return [...tree.directories.values()].map(({ listing }) => ({ type: 'forget-listing', listing }));
}

/** Reads the tree again with the chosen separator. The cursor stays on its key. */
export function changeSeparator(before: KeysState, { separator }: EventOf<'separator-chosen'>): KeysStep {
  const state = { ...before, isSeparatorChosen: true };
  if (separator === state.tree.separator) {
    return step(state);
  }
  // The root is not read before the live feed has started or was refused.
  if (!state.tree.directories.has('')) {
    return step({ ...state, tree: { ...state.tree, separator } });
  }
  const row = cursorRow(state);
  const leaf = row?.kind === 'child' ? row.child.leaf : undefined;
  if (leaf === undefined) {
    return reloadWithSeparator(state, separator);
  }
  const { state: next, effects, intents } = revealKey(clearTree(state, separator), leaf);
  return step(next, [...forgetListings(state), ...effects], intents);
}
