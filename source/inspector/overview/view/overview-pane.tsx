import { memo, type ReactNode } from 'react';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState, useNowMs } from '../../components/use-app-state.js';
import { overviewPane } from './pane.js';

export const OverviewPane = memo(function OverviewPane(slot: PaneSlotProps): ReactNode {
  const overview = useAppState((state) => state.overview);
  const nowMs = useNowMs();
  return (
    <Pane name={overviewPane.name} {...slot} {...overviewPane.view(overview, paneRoom(slot), { nowMs })} />
  );
});
