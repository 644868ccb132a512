import { memo, type ReactNode } from 'react';
import { describeReach, isPodRoutine } from '../../../keyspace/watch/rows/pod-changes.js';
import { areShallowEqual } from '../../components/equality.js';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState } from '../../components/use-app-state.js';
import type { TailState } from '../state.js';
import { explainNoChanges } from './changes.js';
import { tailContent, tailPane } from './pane.js';

/** Each tick of the log makes new excerpts, but most ticks add no entry to them. */
function pickVisible(state: TailState): object {
  const { changes, shared, ...visible } = state;
  const { selected, others, routines = [] } = changes ?? {};
  const listed = [
    selected?.scope,
    selected?.entries,
    // A full list of the selection gets a new, empty list of the others with each tick.
    ...(others?.entries.length ? [others.scope, others.entries] : []),
    ...routines.filter((routine) => isPodRoutine(routine, { namespaces: [] })),
    describeReach(selected?.oldest),
    explainNoChanges(state).text,
  ];
  return { ...listed, ...visible, markers: shared.markers, cleared: shared.cleared, prefix: shared.prefix };
}

export const looksSame = (one: TailState, other: TailState): boolean =>
  one === other || areShallowEqual(pickVisible(one), pickVisible(other));

export const TailPane = memo(function TailPane(slot: PaneSlotProps): ReactNode {
  const tail = useAppState((state) => state.tail, looksSame);
  return <Pane name={tailPane.name} {...slot} {...tailContent(tail, paneRoom(slot))} />;
});
