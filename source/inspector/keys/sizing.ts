// The order by size. etcd tells the size of a value only with the value, so the operator accepts a read first.

import type { ByteString } from '../../base/bytes/byte-string.js';
import type { SearchExtent } from '../../keyspace/search/key-search.js';
import { step } from '../state/step.js';
import { type KeysStep, selectedRow, settleCursor } from './cursor.js';
import { isBySize, type KeySizes } from './sort.js';
import type { KeysEvent, KeysState, SizingEvent } from './state.js';

export function reduceSizing(state: KeysState, event: SizingEvent): KeysStep {
  if (event.type === 'sizes-wanted') {
    return requestSizes(state, selectedRow(state)?.parent.path ?? '');
  }
  const { sizing } = state;
  if (sizing === undefined) {
    return step(state);
  }
  switch (event.type) {
    case 'sizing-accepted':
      return requestSizes(state, sizing.prefix, event.extent);
    case 'sizing-advanced':
      return step({ ...state, sizing: { ...sizing, stage: event.stage } });
    case 'sizes-read':
      return sortBySize(state, event.sizes);
    case 'sizing-left':
      return step({ ...state, sizing: undefined }, [{ type: 'stop-sizing' }]);
  }
}

function requestSizes(state: KeysState, prefix: ByteString, extent?: SearchExtent): KeysStep {
  const progress = extent === undefined ? 'Counting the keys' : 'Reading the values';
  return step({ ...state, sizing: { prefix, stage: { kind: 'reading', progress } } }, [
    { type: 'read-sizes', prefix, separator: state.tree.separator, moment: state.moment, extent },
  ]);
}

const sortBySize = (state: KeysState, sortedBy: KeySizes): KeysStep =>
  settleCursor(state, { ...state, sizing: undefined, tree: { ...state.tree, sortedBy } });

/** Ends every step: sizes hold only for the history, the moment and the separator with which they were read. */
export function dropOutdatedSizes(before: KeysState, { type }: KeysEvent, next: KeysStep): KeysStep {
  const { tree, moment, sizing } = next.state;
  const isOutdated =
    type === 'history-reset' || moment !== before.moment || tree.separator !== before.tree.separator;
  if (!isOutdated || (sizing === undefined && !isBySize(tree.sortedBy))) {
    return next;
  }
  const { state, effects, intents } = settleCursor(
    next.state,
    { ...next.state, sizing: undefined, tree: { ...tree, sortedBy: 'name' } },
    [...next.effects, { type: 'stop-sizing' }],
  );
  return step(state, effects, [...next.intents, ...intents]);
}
