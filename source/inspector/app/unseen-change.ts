/** Decides which changes of the state are worth no frame on an idle screen. They appear with its next frame. */

import { leaseDirectories } from '../../kubernetes/codec/resources.js';
import type { Finding } from '../../triage/result/finding.js';
import { isProblem } from '../../triage/result/severity.js';
import type { PaneId } from '../state/intent.js';
import { looksSame as tailLooksSame } from '../tail/view/tail-pane.js';
import { looksSame as watchLooksSame } from '../watch/view/watch-pane.js';
import type { AppEvent, AppState } from './reduce.js';
import { describeCluster, selectStatus } from './screen/status-rows.js';

/** These panes show the figures of each probe as their subject. */
const measuringPanes: readonly PaneId[] = ['members', 'triage', 'actions'];

/** The domains that each probe reaches. */
const probedDomains: readonly string[] = ['members', 'overview', 'triage', 'actions', 'time', 'contexts'];

const summarizeFinding = (finding: Finding): readonly unknown[] =>
  isProblem(finding.severity)
    ? [finding.severity, finding.title, finding.evidence]
    : [finding.severity, finding.rule];

/** Has the verdicts and events of a probe, without figures such as the revision. */
function summarizeProbe(state: AppState): string {
  const { findings, chain, gaps, recent, usage } = state.overview;
  return JSON.stringify([
    describeCluster(selectStatus(state)),
    findings.map(summarizeFinding),
    chain.map((link) => link.state),
    gaps.length,
    recent?.events.map(({ text, cause }) => [text, cause]),
    usage.kind,
  ]);
}

/** Lists the domains in which the event has only changed figures. */
function listFigureDomains(before: AppState, after: AppState, { event }: AppEvent): readonly string[] {
  if (event.type === 'cluster-steady') {
    return ['members'];
  }
  if (measuringPanes.includes(after.ui.focus)) {
    return [];
  }
  const isFigure = event.type === 'probed' || event.type === 'usage-changed';
  return isFigure && summarizeProbe(before) === summarizeProbe(after) ? probedDomains : [];
}

/** Every change of a key reaches Keys and Watch, which passes its log on to Overview and the pod tail. */
function listHiddenDomains(before: AppState, after: AppState, event: AppEvent): readonly string[] {
  return [
    // Value previews a directory of Keys.
    ...(after.ui.focus === 'keys' || after.ui.focus === 'value' ? [] : ['keys']),
    ...(after.ui.focus === 'watch' && !watchLooksSame(before.watch, after.watch) ? [] : ['watch']),
    ...(after.ui.focus === 'tail' && !tailLooksSame(before.tail, after.tail) ? [] : ['tail']),
    ...(after.ui.focus !== 'overview' && event.event.type === 'watch-ticked' ? ['overview'] : []),
  ];
}

/**
 * True if the event has changed only hidden panes, or only figures. On Kubernetes that is most of them, because the
 * renewals of leases never stop.
 */
export function isUnseenChange(before: AppState, after: AppState, event: AppEvent): boolean {
  const unseen = [...listHiddenDomains(before, after, event), ...listFigureDomains(before, after, event)];
  return (Object.keys(after) as (keyof AppState)[]).every(
    (id) => after[id] === before[id] || unseen.includes(id),
  );
}

/** True if the screen has no row that the renewal of a Kubernetes lease changes, apart from a directory's mark. */
export function hidesLeases({ ui, keys }: AppState): boolean {
  if (ui.focus === 'keys') {
    const { search, tree } = keys;
    return (
      search === undefined &&
      tree.separator === '/' &&
      !leaseDirectories.some((path) => tree.directories.has(path))
    );
  }
  return ui.focus === 'overview' || ui.focus === 'tail';
}

export function hasProblem({ overview: { findings, kubernetes } }: AppState): boolean {
  const ofKubernetes = kubernetes.kind === 'judged' ? kubernetes.findings : [];
  return [...findings, ...ofKubernetes].some(({ severity }) => isProblem(severity));
}
