import { memo, type ReactNode } from 'react';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState, useNowMs } from '../../components/use-app-state.js';
import { triagePane } from './pane.js';

export const TriagePane = memo(function TriagePane(slot: PaneSlotProps): ReactNode {
  const triage = useAppState((state) => state.triage);
  const nowMs = useNowMs();
  return <Pane name={triagePane.name} {...slot} {...triagePane.view(triage, paneRoom(slot), { nowMs })} />;
});
