import type { ReactNode } from 'react';
import { areShallowEqual } from '../../components/equality.js';
import { type Tab, Tabs } from '../../components/tabs.js';
import { useAppState } from '../../components/use-app-state.js';
import type { AppState } from '../../state/app.js';
import { type PaneId, paneIds } from '../../state/intent.js';
import type { Health } from '../../state/summary.js';
import { triageHealth } from '../../triage/reduce.js';
import { panes } from '../layout/panes.js';
import { healthSign } from './status-rows.js';

interface TabsState {
  readonly focus: PaneId;
  readonly hasObjects: boolean;
  readonly health: Health;
}

export function selectTabsState({ ui: { focus, hasObjects }, triage }: AppState): TabsState {
  return { focus, hasObjects, health: triageHealth(triage) };
}

/** The tab of Triage has a sign if there are findings. Objects has a tab once a table was opened. */
export function tabsOf({ focus, hasObjects, health }: TabsState): readonly Tab[] {
  const sign = health === 'warning' || health === 'critical' ? healthSign(health) : undefined;
  return paneIds
    .filter((id) => id !== 'objects' || hasObjects)
    .map((id) => ({ name: panes[id].name, active: id === focus, sign: id === 'triage' ? sign : undefined }));
}

/** A tab for each pane, for terminals that have room for one pane only. */
export function PaneTabs({ columns }: { readonly columns: number }): ReactNode {
  const state = useAppState(selectTabsState, areShallowEqual);
  return <Tabs tabs={tabsOf(state)} columns={columns} />;
}
