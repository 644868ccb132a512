import { Box } from 'ink';
import { memo, type ReactNode } from 'react';
import { areListsEqual, areShallowEqual } from '../../components/equality.js';
import { Pane, type PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useAppState } from '../../components/use-app-state.js';
import { findPreviewedPath } from '../../keys/preview.js';
import { previewName, viewPreview } from '../../keys/view/preview.js';
import { Dashboard } from '../../overview/view/dashboard.js';
import type { PaneId } from '../../state/intent.js';
import { TailPane } from '../../tail/view/tail-pane.js';
import { WatchPane } from '../../watch/view/watch-pane.js';
import { paneHints } from '../input/shortcuts.js';
import { findDialogHost } from '../layout/dialogs.js';
import { placementsFor } from '../layout/layout.js';
import { type PaneOf, panes } from '../layout/panes.js';
import { markStalePane, selectPaneAges } from '../layout/stale-panes.js';
import type { AppState } from '../reduce.js';

/** These panes show no ages, so they are not drawn again every second. */
const timelessPanes: readonly PaneId[] = ['actions'];

function DomainPane<Id extends PaneId>({ id, ...slot }: PaneSlotProps & { readonly id: Id }): ReactNode {
  const pane: PaneOf<Id> = panes[id];
  const state = useAppState((app) => app[id]);
  const nowMs = useAppState(({ ui }) => (timelessPanes.includes(id) ? 0 : ui.nowMs));
  const ages = useAppState((app) => selectPaneAges(app, id), areShallowEqual);
  const content = markStalePane(pane.view(state, paneRoom(slot), { nowMs }), ages);
  return <Pane name={pane.name} {...slot} {...content} />;
}

const MemoizedPane = memo(DomainPane);

function DirectoryPreview(slot: PaneSlotProps): ReactNode {
  const keys = useAppState((app) => app.keys);
  const nowMs = useAppState(({ ui }) => ui.nowMs);
  const ages = useAppState((app) => selectPaneAges(app, 'keys'), areShallowEqual);
  const content = markStalePane(viewPreview(keys, paneRoom(slot), { nowMs }), ages);
  return <Pane name={previewName} {...slot} {...content} />;
}

/** No pane has the focus while a dialog or the palette takes the keyboard input. */
const selectFocusedPane = (state: AppState): PaneId | undefined =>
  findDialogHost(state) === undefined && state.ui.palette === undefined ? state.ui.focus : undefined;

export function PaneGrid(): ReactNode {
  const placements = useAppState(({ ui }) => placementsFor(ui), areListsEqual);
  const focused = useAppState(selectFocusedPane);
  const isOnDirectory = useAppState(({ keys }) => findPreviewedPath(keys) !== undefined);
  return (
    <Box>
      {placements.map(({ pane, columns, rows }) => {
        const slot = { columns, rows, isFocused: pane === focused };
        if (pane === 'overview') {
          return <Dashboard key={pane} selectHints={paneHints} {...slot} />;
        }
        if (pane === 'value' && isOnDirectory) {
          return <DirectoryPreview key={pane} {...slot} />;
        }
        if (pane === 'tail') {
          return <TailPane key={pane} {...slot} />;
        }
        return pane === 'watch' ? (
          <WatchPane key={pane} {...slot} />
        ) : (
          <MemoizedPane key={pane} id={pane} {...slot} />
        );
      })}
    </Box>
  );
}
