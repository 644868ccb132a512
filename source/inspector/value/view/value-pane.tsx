import { memo, type ReactNode } from 'react';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState, useNowMs } from '../../components/use-app-state.js';
import { valuePane } from './pane.js';

export const ValuePane = memo(function ValuePane(slot: PaneSlotProps): ReactNode {
  const value = useAppState((state) => state.value);
  const nowMs = useNowMs();
  return <Pane name={valuePane.name} {...slot} {...valuePane.view(value, paneRoom(slot), { nowMs })} />;
});
