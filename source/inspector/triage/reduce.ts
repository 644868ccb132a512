/** State of the Triage pane: findings, the selection, and the comparison of all data. */

import { clampIndex } from '../../base/text/list-window.js';
import type { RecentTimeline } from '../../keyspace/history/recent/recent-timeline.js';
import { type CommandFlags, noCommandFlags } from '../../messages/command-flags.js';
import type { ClusterEvidence, DataCheck } from '../../triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../triage/evidence/facts.js';
import type { ProbedObservations } from '../../triage/judge.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import type { Finding } from '../../triage/result/finding.js';
import type { KubernetesCheck } from '../../triage/result/kubernetes-check.js';
import type { RecentPast } from '../../triage/result/recent/recent-past.js';
import type { RepairAdvice } from '../../triage/result/repair-advice.js';
import { isProblem, worseSeverity, worstSeverity } from '../../triage/result/severity.js';
import { chooseRepair, listAdvisedCommands } from '../components/finding-shortcuts.js';
import { followRow, isChoosingMove, moveInList } from '../components/list-cursor.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent, ShownFile } from '../state/session.js';
import { type Reduce, type Step, step } from '../state/step.js';
import type { Health } from '../state/summary.js';
import { type AdviceState, renewAdvice, selectAdvice, selectContext } from './advice.js';
import { itemKey, type Judgements, listItems, selectDiagnosis, type TriageItem } from './diagnosis.js';

export interface TriageState extends Judgements {
  /** Undefined unless `repair` was asked about the headline. */
  readonly advice: AdviceState | undefined;
  readonly commandFlags: CommandFlags;
  readonly ignoredFindings: readonly string[];
  /** Index of the selected item in `listItems`. */
  readonly cursor: number;
  /** The selected item and its `itemKey`, if `listItems` no longer has it. */
  readonly gone?: { readonly key: string; readonly item: TriageItem } | undefined;
  /** The last hour, and its sources other than the evidence. */
  readonly recent?: RecentPast | undefined;
  readonly timeline?: RecentTimeline | undefined;
  readonly probed?: ProbedObservations | undefined;
  /** If false, the cursor follows the headline, whichever that is. */
  readonly isCursorMoved: boolean;
  /** Lines by which a finding that is longer than the pane is scrolled. */
  readonly scrolled: number;
  /** Cells inside the pane's border. */
  readonly room: { readonly columns: number; readonly rows: number };
  /** Keys (`itemKey`) of the items that the operator opened or closed. */
  readonly toggled: ReadonlySet<string>;
  /** The comparison of all members' data. Its cost is shown before it starts. */
  readonly comparison: Comparison;
}

type Comparison =
  | { readonly kind: 'none' }
  | { readonly kind: 'offered' }
  /** `at` names the member that is hashing its data. */
  | { readonly kind: 'running'; readonly at: string };

export type TriageEvent =
  | SessionEvent
  | Extract<
      Intent,
      { type: 'cluster-judged' | 'probe-skipped' | 'select-finding' | 'check-again' | 'recent-timeline-read' }
    >
  | { readonly type: 'cursor-moved'; readonly by: number }
  | { readonly type: 'finding-scrolled'; readonly by: number }
  | { readonly type: 'triage-resized'; readonly columns: number; readonly rows: number }
  | { readonly type: 'finding-toggled' }
  | { readonly type: 'show-actions' }
  | {
      readonly type: 'advice-found';
      readonly found: RepairAdvice | undefined;
      readonly changes?: AdviceState['changes'];
      readonly nowMs: number;
    }
  | { readonly type: 'store-check-toggled' }
  /** `problem` says why the choice could not be remembered. */
  | { readonly type: 'store-check-saved'; readonly isOn: boolean; readonly problem?: string }
  /** Show the cost of a comparison, or start it if the cost is already shown. */
  | { readonly type: 'comparison-wanted' }
  | { readonly type: 'comparison-left' }
  | { readonly type: 'member-asked'; readonly at: string }
  /** `dataCheck` is undefined if the comparison was stopped. */
  | { readonly type: 'comparison-ended'; readonly dataCheck: DataCheck | undefined }
  | { readonly type: 'kubernetes-checked'; readonly check: KubernetesCheck };

export type TriageEffect =
  | { readonly type: 'compare-data'; readonly evidence: ClusterEvidence }
  | { readonly type: 'stop-comparing' }
  /** Asks `repair` for its steps. It replaces an earlier request. */
  | { readonly type: 'find-advice'; readonly examined: Examined }
  | { readonly type: 'save-store-check'; readonly isOn: boolean }
  /** Judges Kubernetes after a probe of etcd. Only the first probe reads its objects. */
  | { readonly type: 'follow-kubernetes'; readonly examined: Examined; readonly ignored: readonly string[] }
  /** Reads the Kubernetes objects again. */
  | { readonly type: 'check-kubernetes' };

export const initialTriage: TriageState = {
  evidence: undefined,
  findings: [],
  chain: [],
  gaps: [],
  kubernetes: { kind: 'searching' },
  advice: undefined,
  commandFlags: noCommandFlags,
  ignoredFindings: [],
  isFile: false,
  salvage: [],
  cursor: 0,
  isCursorMoved: false,
  scrolled: 0,
  room: { columns: 80, rows: 24 },
  toggled: new Set(),
  comparison: { kind: 'none' },
};

export const reduceTriage: Reduce<TriageState, TriageEvent, TriageEffect> = (state, event) => {
  switch (event.type) {
    case 'cluster-judged': {
      const { judge, evidence, findings, chain, gaps } = event;
      const probed = judge?.addProbe(state.probed, evidence);
      const next = askRepair(
        keepView(state, renewPast({ ...state, judge, evidence, findings, chain, gaps, probed })),
      );
      return step(
        next.state,
        [...followKubernetes(next.state), ...next.effects],
        [...shareAdvice(state, next.state), ...sharePast(next.state)],
      );
    }
    case 'probe-skipped':
      return step(state, followKubernetes(state));
    case 'recent-timeline-read': {
      const next = renewPast({ ...state, timeline: event.timeline });
      return step(next, [], sharePast(next));
    }
    case 'cursor-moved': {
      const { cursor } = moveInList(state, event.by, listItems(state).length);
      return step({
        ...moveCursorTo(state, cursor),
        isCursorMoved: isChoosingMove(state.cursor, cursor, event.by),
      });
    }
    case 'select-finding':
      return step(selectFinding(state, event.finding));
    case 'finding-scrolled':
      return step(scrollFinding(state, event.by));
    case 'triage-resized':
      return step({ ...state, room: { columns: event.columns, rows: event.rows }, scrolled: 0 });
    case 'finding-toggled':
      return step({ ...state, toggled: toggleSelected(state), scrolled: 0 });
    case 'check-again':
      return lookAgain(state);
    case 'kubernetes-checked': {
      const next = askRepair(updateKubernetes(state, event.check));
      return step(next.state, next.effects, [
        { type: 'kubernetes-judged', check: next.state.kubernetes },
        ...shareAdvice(state, next.state),
      ]);
    }
    case 'advice-found': {
      const advice = state.advice && {
        ...state.advice,
        found: event.found,
        changes: event.changes,
        respondedAtMs: event.nowMs,
      };
      const next = askRepair({ ...state, advice });
      return step(next.state, next.effects, shareAdvice(state, next.state));
    }
    case 'second-passed':
      return askRepair(state, event.nowMs);
    case 'show-actions':
      return step(
        state,
        [],
        [{ type: 'focus', pane: 'actions' }, suggestAction(state), ...showRecoveryIfLost(state)],
      );
    case 'store-check-toggled':
      return step(state, [{ type: 'save-store-check', isOn: hasUnaskedStore(state) }]);
    case 'store-check-saved':
      return step(state, [], [{ type: 'refresh-members' }, announceStoreCheck(event)]);
    case 'comparison-wanted':
      return requestComparison(state);
    case 'comparison-left':
      return leaveComparison(state);
    case 'member-asked':
      return step({ ...state, comparison: { kind: 'running', at: event.at } });
    case 'comparison-ended':
      return step(
        { ...state, comparison: { kind: 'none' } },
        [],
        event.dataCheck === undefined ? [] : [{ type: 'data-compared', dataCheck: event.dataCheck }],
      );
    case 'session-started':
      return step({
        ...state,
        commandFlags: event.facts.commandFlags ?? noCommandFlags,
        ignoredFindings: event.facts.ignoredFindings ?? [],
        isFile: event.facts.file !== undefined,
        salvage: salvageOf(event.facts.file),
      });
    case 'file-changed':
      return step({ ...state, salvage: salvageOf(event.file) });
    case 'history-reset':
    case 'connection-changed':
    case 'moment-chosen':
      return step(state);
  }
};

const salvageOf = (file: ShownFile | undefined): readonly Finding[] =>
  (file?.kind === 'read' ? file.salvage : undefined) ?? [];

export const hasUnaskedStore = ({ evidence }: TriageState): boolean =>
  evidence?.stores?.some(({ state }) => state.kind === 'not-asked') === true;

function announceStoreCheck({ isOn, problem }: Extract<TriageEvent, { type: 'store-check-saved' }>): Intent {
  const text = `The backup store is ${isOn ? 'asked from now on' : 'no longer asked'}, also by later runs.`;
  return problem === undefined
    ? { type: 'notify', tone: 'ok', text }
    : { type: 'notify', tone: 'warning', text: problem };
}

/** Selects the action that the selected finding advises. */
function suggestAction(state: TriageState): Intent {
  const finding = findSelected(state);
  const commands =
    chooseRepair(selectContext(state), finding) === 'repair' &&
    (selectAdvice(state) !== undefined || listAdvisedCommands(finding).length === 0)
      ? ['repair']
      : listAdvisedCommands(finding);
  return { type: 'suggest-action', commands };
}

/** Opens the guide for a lost quorum if that is the selected finding. */
function showRecoveryIfLost(state: TriageState): readonly Intent[] {
  const selected = findSelected(state);
  const isLost = selected?.rule === 'quorum' && selected.severity === 'critical';
  return isLost ? [{ type: 'show-recovery' }] : [];
}

type TriageStep = Step<TriageState, TriageEffect>;

function askRepair(state: TriageState, nowMs?: number): TriageStep {
  const { advice, request } = renewAdvice(state, nowMs);
  return step(
    advice === state.advice ? state : { ...state, advice },
    request === undefined ? [] : [{ type: 'find-advice', examined: request }],
  );
}

/** The advice names its finding by identity, so the other panes get it again after each check. */
const shareAdvice = (before: TriageState, next: TriageState): readonly Intent[] =>
  (before.advice ?? next.advice) === undefined
    ? []
    : [{ type: 'repair-advised', advice: selectAdvice(next), explained: selectDiagnosis(next).explained }];

function renewPast(state: TriageState): TriageState {
  const { judge, evidence, timeline, probed, kubernetes, isFile } = state;
  if (judge === undefined || evidence === undefined) {
    return state;
  }
  if (isFile) {
    return { ...state, recent: timeline && judge.judgeFilePast(timeline, evidence.probedAtMs) };
  }
  const mirrorPods = kubernetes.kind === 'judged' ? kubernetes.evidence.controlPlanePods : undefined;
  return { ...state, recent: judge.judgePast({ evidence, probed, timeline, mirrorPods }) };
}

const sharePast = ({ recent }: TriageState): readonly Intent[] =>
  recent === undefined ? [] : [{ type: 'past-judged', past: recent }];

function followKubernetes(state: TriageState): readonly TriageEffect[] {
  const examined = selectDiagnosis(state);
  return examined.observations === undefined
    ? []
    : [{ type: 'follow-kubernetes', examined, ignored: state.ignoredFindings }];
}

function requestComparison(state: TriageState): TriageStep {
  const { evidence, comparison } = state;
  if (evidence === undefined || comparison.kind === 'running') {
    return step(state);
  }
  return comparison.kind === 'none'
    ? step({ ...state, comparison: { kind: 'offered' } })
    : step({ ...state, comparison: { kind: 'running', at: '' } }, [{ type: 'compare-data', evidence }]);
}

function leaveComparison(state: TriageState): TriageStep {
  const { kind } = state.comparison;
  if (kind === 'none') {
    return step(state);
  }
  return step(
    { ...state, comparison: { kind: 'none' } },
    kind === 'running' ? [{ type: 'stop-comparing' }] : [],
  );
}

function lookAgain(state: TriageState): TriageStep {
  const { kubernetes } = state;
  const intents = [{ type: 'refresh-members' }] as const;
  const isJudged = kubernetes.kind === 'judged';
  if (isJudged ? kubernetes.isReading : kubernetes.kind === 'searching' || kubernetes.kind === 'reading') {
    return step(state, [], intents);
  }
  const next: KubernetesCheck = isJudged ? { ...kubernetes, isReading: true } : kubernetes;
  return step({ ...state, kubernetes: next }, [{ type: 'check-kubernetes' }], intents);
}

/** The finding under the cursor. */
export function findSelected(state: TriageState): Finding | undefined {
  const item = state.gone?.item ?? listItems(state)[state.cursor];
  return item === 'passed' ? undefined : item;
}

function startsOpen(state: TriageState, item: TriageItem): boolean {
  const { headline, consequences } = selectDiagnosis(state);
  return (
    item !== 'passed' && (item === headline || (isProblem(item.severity) && !consequences.includes(item)))
  );
}

export const isOpen = (state: TriageState, item: TriageItem): boolean =>
  state.toggled.has(itemKey(state, item)) !== startsOpen(state, item);

/** Moves the cursor. Back on the headline, it follows the headline again. */
function moveCursorTo(state: TriageState, wanted: number): TriageState {
  const cursor = clampIndex(wanted, listItems(state).length);
  return { ...state, cursor, gone: undefined, isCursorMoved: cursor > 0, scrolled: 0 };
}

/** An unknown finding may have been joined with others, whose evidence it shares. */
function selectFinding(state: TriageState, finding: Finding | undefined): TriageState {
  const items = listItems(state);
  const isJoined = (item: TriageItem): boolean =>
    item !== 'passed' &&
    item.severity === finding?.severity &&
    formatFacts(item.evidence) === formatFacts(finding.evidence);
  const wanted =
    items.find((item) => item === finding) ??
    (finding?.severity === 'unknown' ? items.find(isJoined) : undefined);
  const moved = moveCursorTo(state, items.indexOf(wanted ?? 'passed'));
  const selected = findSelected(moved);
  return selected === undefined || isOpen(moved, selected)
    ? moved
    : { ...moved, toggled: toggleSelected(moved) };
}

/** Scrolls the selected finding. The cursor then stays on it, whatever else is found. */
function scrollFinding(state: TriageState, by: number): TriageState {
  const scrolled = Math.max(0, state.scrolled + by);
  return { ...state, scrolled, isCursorMoved: scrolled > 0 || state.cursor > 0 };
}

/** While the objects and this host are read again, the earlier verdict and counts stay. */
function updateKubernetes(state: TriageState, check: KubernetesCheck): TriageState {
  const before = state.kubernetes.kind === 'judged' ? state.kubernetes : undefined;
  const isEmpty =
    (check.kind === 'reading' && check.dropsVerdict !== true) ||
    (check.kind === 'judged' && (check.findings.length === 0 || check.evidence.isHostPending === true));
  if (isEmpty && before !== undefined && before.findings.length > 0 && !before.evidence.isHostPending) {
    return state;
  }
  const kubernetes =
    check.kind === 'judged'
      ? {
          ...check,
          nodes: check.nodes ?? before?.nodes,
          pods: check.pods ?? before?.pods,
          workloads: check.workloads ?? before?.workloads,
        }
      : check;
  return keepView(state, { ...state, kubernetes });
}

/** A cursor that the operator moved stays on its finding, wherever that is now. */
function keepView(state: TriageState, judged: TriageState): TriageState {
  const next = { ...judged, toggled: keepToggled(state, judged) };
  if (!state.isCursorMoved) {
    return { ...next, cursor: 0, gone: undefined };
  }
  const listKeyed = (of: TriageState) => listItems(of).map((item) => ({ key: itemKey(of, item), item }));
  const selected = state.gone ?? listKeyed(state)[state.cursor];
  const place = followRow(selected, state.cursor, listKeyed(judged), ({ key }) => key);
  return { ...next, ...place, scrolled: place.gone === undefined ? next.scrolled : 0 };
}

const findItem = (state: TriageState, key: string): TriageItem | undefined =>
  listItems(state).find((item) => itemKey(state, item) === key);

/** A finding is shown as at first when it returns, gets worse, becomes the headline, or changes its role. */
function keepToggled(state: TriageState, next: TriageState): ReadonlySet<string> {
  const isKept = (key: string): boolean => {
    const [before, now] = [state, next].map((each) => findItem(each, key));
    if (typeof before !== 'object' || typeof now !== 'object') {
      return key === 'passed';
    }
    return (
      worseSeverity(before.severity, now.severity) === before.severity &&
      startsOpen(state, before) === startsOpen(next, now) &&
      (now !== selectDiagnosis(next).headline || before === selectDiagnosis(state).headline)
    );
  };
  return new Set([...state.toggled].filter(isKept));
}

function toggleSelected(state: TriageState): ReadonlySet<string> {
  const selected = listItems(state)[state.cursor];
  const { toggled } = state;
  if (selected === undefined || state.gone !== undefined) {
    return toggled;
  }
  const key = itemKey(state, selected);
  const others = [...toggled].filter((each) => each !== key);
  return new Set(toggled.has(key) ? others : [...others, key]);
}

/** The worst finding about etcd so far. It is `unknown` until the checks ran once. */
export function triageHealth({ findings }: TriageState): Health {
  return worstSeverity(findings);
}
