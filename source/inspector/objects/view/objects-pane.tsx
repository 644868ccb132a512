import { memo, type ReactNode } from 'react';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState, useNowMs } from '../../components/use-app-state.js';
import { objectsPane } from './pane.js';

export const ObjectsPane = memo(function ObjectsPane(slot: PaneSlotProps): ReactNode {
  const objects = useAppState((state) => state.objects);
  const nowMs = useNowMs();
  return <Pane name={objectsPane.name} {...slot} {...objectsPane.view(objects, paneRoom(slot), { nowMs })} />;
});
