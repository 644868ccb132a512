import { memo, type ReactNode } from 'react';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState } from '../../components/use-app-state.js';
import { actionsContent, actionsPane } from './pane.js';

export const ActionsPane = memo(function ActionsPane(slot: PaneSlotProps): ReactNode {
  const actions = useAppState((state) => state.actions);
  return <Pane name={actionsPane.name} {...slot} {...actionsContent(actions, paneRoom(slot))} />;
});
