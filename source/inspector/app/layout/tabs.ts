/** The tab of each pane, with a count of what needs attention there. */

import { memberSeverity } from '../../../triage/result/member-severity.js';
import { isProblem, type Severity } from '../../../triage/result/severity.js';
import type { Tab, TabCount } from '../../components/tabs.js';
import { type PaneId, paneIds } from '../../state/intent.js';
import { listOwnFindings } from '../../triage/diagnosis.js';
import type { AppState } from '../reduce.js';
import { hasKubernetes } from '../registry-root.js';
import { panes } from './panes.js';

/** The shortcut that opens a pane. */
export const paneKey = (pane: PaneId): string => (pane === 'tail' ? 'p' : `${paneIds.indexOf(pane)}`);

/** Objects and the pod tail have a tab where there is Kubernetes, or while they have something to show. */
function hasTab(state: AppState, id: PaneId): boolean {
  switch (id) {
    case 'objects':
      return state.objects.open !== undefined || hasKubernetes(state);
    case 'tail':
      return state.ui.focus === id || state.tail.picture !== undefined || hasKubernetes(state);
    default:
      return true;
  }
}

export const listTabbedPanes = (state: AppState): readonly PaneId[] =>
  paneIds.filter((id) => hasTab(state, id));

function countProblems(severities: readonly Severity[]): TabCount | undefined {
  const problems = severities.filter(isProblem);
  const severity = problems.includes('critical') ? 'critical' : 'warning';
  return problems.length === 0 ? undefined : { count: problems.length, severity };
}

function countFindings({ triage }: AppState): TabCount | undefined {
  return countProblems(listOwnFindings(triage).map(({ severity }) => severity));
}

function countMembers({ members: { evidence, findings }, contexts }: AppState): TabCount | undefined {
  const members = (evidence?.sqlStore ?? contexts.replacedBy) === undefined ? (evidence?.members ?? []) : [];
  return countProblems(members.map((member) => memberSeverity(member, findings)));
}

function countUnhealthy(
  { triage: { kubernetes } }: AppState,
  kinds: readonly ('pods' | 'nodes')[],
): TabCount | undefined {
  const counts = kubernetes.kind === 'judged' ? kinds.map((kind) => kubernetes[kind]?.unhealthy ?? 0) : [];
  const count = counts.reduce((sum, each) => sum + each, 0);
  return count === 0 ? undefined : { count, severity: 'warning' };
}

const counters: Partial<Record<PaneId, (state: AppState) => TabCount | undefined>> = {
  members: countMembers,
  triage: countFindings,
  objects: (state) => countUnhealthy(state, ['pods', 'nodes']),
  tail: (state) => countUnhealthy(state, ['pods']),
};

export function selectTabs(state: AppState): readonly Tab[] {
  return listTabbedPanes(state).map((id) => ({
    key: paneKey(id),
    name: panes[id].name,
    isActive: id === state.ui.focus,
    ...counters[id]?.(state),
  }));
}
