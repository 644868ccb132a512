import { memo, type ReactNode } from 'react';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState, useNowMs } from '../../components/use-app-state.js';
import { keysPane } from './pane.js';

export const KeysPane = memo(function KeysPane(slot: PaneSlotProps): ReactNode {
  const keys = useAppState((state) => state.keys);
  const nowMs = useNowMs();
  return <Pane name={keysPane.name} {...slot} {...keysPane.view(keys, paneRoom(slot), { nowMs })} />;
});
