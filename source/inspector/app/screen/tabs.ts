import type { Tab } from '../../components/tabs.js';
import type { AppState } from '../../state/app.js';
import { paneIds } from '../../state/intent.js';
import { triageHealth } from '../../triage/reduce.js';
import { panes } from '../layout/panes.js';
import { healthSign } from './status-line.js';

/**
 * Returns a tab for each pane. The tab of Triage has a sign if there are findings. Objects is the last one, once a
 * table was opened.
 */
export function tabsOf(state: AppState): readonly Tab[] {
  const health = triageHealth(state.triage);
  const sign = health === 'warning' || health === 'critical' ? healthSign(health) : undefined;
  const shown = paneIds.filter((id) => id !== 'objects' || state.ui.hasObjects);
  return shown.map((id) => ({
    name: panes[id].name,
    active: id === state.ui.focus,
    sign: id === 'triage' ? sign : undefined,
  }));
}
