import { memo, type ReactNode } from 'react';
import { areShallowEqual } from '../../components/equality.js';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState } from '../../components/use-app-state.js';
import { changeRate, type WatchState } from '../state.js';
import { watchContent, watchPane } from './pane.js';

/** There is a new sample every second, but only a change of the rate is visible. */
function pickVisible(state: WatchState): object {
  const { nowMs: _now, samples: _samples, dialog: _dialog, ...visible } = state;
  return { ...visible, rate: changeRate(state) };
}

export const looksSame = (one: WatchState, other: WatchState): boolean =>
  one === other || areShallowEqual(pickVisible(one), pickVisible(other));

export const WatchPane = memo(function WatchPane(slot: PaneSlotProps): ReactNode {
  const watch = useAppState((state) => state.watch, looksSame);
  return <Pane name={watchPane.name} {...slot} {...watchContent(watch, paneRoom(slot))} />;
});
