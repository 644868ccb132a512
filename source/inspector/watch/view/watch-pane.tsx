import { memo, type ReactNode } from 'react';
import { describeReach, isPodRoutine } from '../../../keyspace/watch/rows/pod-changes.js';
import { areShallowEqual } from '../../components/equality.js';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState } from '../../components/use-app-state.js';
import { changeRate, type WatchState } from '../state.js';
import { watchContent, watchPane } from './pane.js';
import { explainNoChanges } from './tail-content.js';

/** There is a new sample every second, but only a change of the rate is visible. */
function pickVisible(state: WatchState): object {
  if (state.tail.isShown) {
    const { selected, others, routines = [] } = state.tailChanges ?? {};
    const changes = [
      selected?.scope,
      selected?.entries,
      // A full list of the selection gets a new, empty list of the others with each tick.
      ...(others?.entries.length ? [others.scope, others.entries] : []),
      ...routines.filter((routine) => isPodRoutine(routine, {})),
      state.markers,
      state.filter.cleared,
      describeReach(selected?.oldest),
    ];
    return { ...changes, tail: state.tail, prefix: state.prefix, reason: explainNoChanges(state).text };
  }
  const { nowMs: _now, samples: _samples, dialog: _dialog, ...visible } = state;
  return { ...visible, rate: changeRate(state) };
}

export const looksSame = (one: WatchState, other: WatchState): boolean =>
  one === other || areShallowEqual(pickVisible(one), pickVisible(other));

export const WatchPane = memo(function WatchPane(slot: PaneSlotProps): ReactNode {
  const watch = useAppState((state) => state.watch, looksSame);
  return <Pane name={watchPane.name} {...slot} {...watchContent(watch, paneRoom(slot))} />;
});
