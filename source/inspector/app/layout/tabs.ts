/** The tab of each pane, with a count of what needs attention there. */

import { memberSeverity } from '../../../triage/result/member-severity.js';
import { isProblem, type Severity } from '../../../triage/result/severity.js';
import type { Tab, TabCount } from '../../components/tabs.js';
import { type PaneId, paneIds } from '../../state/intent.js';
import { listOwnFindings } from '../../triage/diagnosis.js';
import type { AppState } from '../reduce.js';
import { hasKubernetes } from '../registry-root.js';
import { panes } from './panes.js';

/** The number key of a pane. */
export const paneKey = (pane: PaneId): string => `${paneIds.indexOf(pane)}`;

/** The panes that have a tab. Objects has one where there is Kubernetes, or a table. */
export function listTabbedPanes(state: AppState): readonly PaneId[] {
  return paneIds.filter((id) => id !== 'objects' || state.objects.open !== undefined || hasKubernetes(state));
}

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

function countObjects({ triage: { kubernetes } }: AppState): TabCount | undefined {
  const count =
    kubernetes.kind === 'judged' ? (kubernetes.pods?.unhealthy ?? 0) + (kubernetes.nodes?.unhealthy ?? 0) : 0;
  return count === 0 ? undefined : { count, severity: 'warning' };
}

const counters: Partial<Record<PaneId, (state: AppState) => TabCount | undefined>> = {
  members: countMembers,
  triage: countFindings,
  objects: countObjects,
};

export function selectTabs(state: AppState): readonly Tab[] {
  return listTabbedPanes(state).map((id) => ({
    key: paneKey(id),
    name: panes[id].name,
    isActive: id === state.ui.focus,
    ...counters[id]?.(state),
  }));
}
