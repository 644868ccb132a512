import { memo, type ReactNode } from 'react';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState } from '../../components/use-app-state.js';
import { overviewContent, overviewPane } from './pane.js';

export const OverviewPane = memo(function OverviewPane(slot: PaneSlotProps): ReactNode {
  const overview = useAppState((state) => state.overview);
  return <Pane name={overviewPane.name} {...slot} {...overviewContent(overview, paneRoom(slot))} />;
});
