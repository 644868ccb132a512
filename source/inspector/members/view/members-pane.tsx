import { memo, type ReactNode } from 'react';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState, useNowMs } from '../../components/use-app-state.js';
import { membersPane } from './pane.js';

export const MembersPane = memo(function MembersPane(slot: PaneSlotProps): ReactNode {
  const members = useAppState((state) => state.members);
  const nowMs = useNowMs();
  return <Pane name={membersPane.name} {...slot} {...membersPane.view(members, paneRoom(slot), { nowMs })} />;
});
