import { Box } from 'ink';
import { type ComponentType, type ReactNode, useMemo } from 'react';
import { ActionsPane } from '../../actions/view/actions-pane.js';
import { areShallowEqual } from '../../components/equality.js';
import type { PaneSlotProps } from '../../components/pane.js';
import { useAppState } from '../../components/use-app-state.js';
import { KeysPane } from '../../keys/view/keys-pane.js';
import { MembersPane } from '../../members/view/members-pane.js';
import { ObjectsPane } from '../../objects/view/objects-pane.js';
import { OverviewPane } from '../../overview/view/overview-pane.js';
import type { AppState } from '../../state/app.js';
import type { PaneId } from '../../state/intent.js';
import { TriagePane } from '../../triage/view/triage-pane.js';
import { ValuePane } from '../../value/view/value-pane.js';
import { WatchPane } from '../../watch/view/watch-pane.js';
import { findDialogHost } from '../layout/dialogs.js';
import { type Layout, layoutFor, selectLayoutOptions } from '../layout/layout.js';

const paneComponents: Readonly<Record<PaneId, ComponentType<PaneSlotProps>>> = {
  overview: OverviewPane,
  keys: KeysPane,
  value: ValuePane,
  watch: WatchPane,
  members: MembersPane,
  triage: TriagePane,
  actions: ActionsPane,
  objects: ObjectsPane,
};

/** No pane has the focus while a dialog or the palette takes the keys. */
const selectFocusedPane = (state: AppState): PaneId | undefined =>
  findDialogHost(state) === undefined && state.ui.palette === undefined ? state.ui.focus : undefined;

/** The visible panes. */
export function PaneGrid(): ReactNode {
  const options = useAppState(({ ui }) => selectLayoutOptions(ui), areShallowEqual);
  const focused = useAppState(selectFocusedPane);
  const layout = useMemo(() => layoutFor(options), [options]);
  return <Cell layout={layout} focused={focused} />;
}

interface CellProps {
  readonly layout: Layout;
  readonly focused: PaneId | undefined;
}

function Cell({ layout, focused }: CellProps): ReactNode {
  if ('pane' in layout) {
    const Component = paneComponents[layout.pane];
    return <Component columns={layout.columns} rows={layout.rows} isFocused={layout.pane === focused} />;
  }
  return (
    <Box flexDirection={layout.direction}>
      <Cell layout={layout.first} focused={focused} />
      <Cell layout={layout.second} focused={focused} />
    </Box>
  );
}
