import { confirmationFor } from '../../actions/plans/confirmation.js';
import type { ChosenMembers } from '../../actions/plans/defragment-plan.js';
import type { AlarmKind } from '../../actions/plans/disarm-plan.js';
import { defaultLoadOptions } from '../../actions/plans/load/load-options.js';
import type { MemberChange } from '../../actions/plans/member-change.js';
import { calendarDay, clockTime, formatNumber } from '../../base/text/quantities.js';
import { revisionsToKeep } from '../../triage/evidence/cluster/default-arguments.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isLost } from '../../triage/evidence/cluster/member-state.js';
import { memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import { alarmsOf } from '../../triage/evidence/cluster/storage.js';
import type { Intent, MemberAction } from '../state/intent.js';
import { replacedText } from '../state/session.js';
import { step } from '../state/step.js';
import type { ActionsDialog } from './dialog.js';
import { type ActionId, actionItems } from './list.js';
import { planRepair } from './repair.js';
import { findCompaction } from './space-state.js';
import type { ActionsEffect, ActionsState, ActionsStep, ActionTarget } from './state.js';

const keptByDefault = 10_000;

/** Suggests as many revisions as Free space or else triage keeps, so that there is something to drop from a short history, too. */
export function suggestRevisionsToKeep({ evidence, space }: ActionsState): number {
  const kept = evidence === undefined ? 0 : revisionsToKeep(evidence);
  return findCompaction(space)?.keptRevisions ?? (kept === 0 ? keptByDefault : kept);
}

const suggestTarget = (state: ActionsState): ActionsDialog => ({
  kind: 'target',
  text: `keep ${formatNumber(suggestRevisionsToKeep(state))}`,
  problem: undefined,
});

const usualLoad = `${defaultLoadOptions.load} ${defaultLoadOptions.durationMs / 1_000}s`;

/** The operator types this instead of a file name to skip the snapshot. */
export const noSnapshot = 'none';

/** Returns the name of the cluster and the day, for the name of a file. */
function nameFile({ contextName }: ActionsState, evidence: ClusterEvidence): string {
  const name = confirmationFor(contextName, evidence).replaceAll(/[^\w.-]+/g, '-');
  return `${name}-${calendarDay(evidence.probedAtMs).replaceAll('-', '')}`;
}

/**
 * Suggests a file that names the cluster and the hour. After an interruption the same name is suggested, so
 * that the snapshot is not saved twice.
 */
function suggestReclaimFile(state: ActionsState): ActionsDialog {
  const { evidence } = state;
  const text =
    evidence === undefined
      ? 'etcd.db'
      : `${nameFile(state, evidence)}-${clockTime(evidence.probedAtMs).slice(0, 2)}h.db`;
  return { kind: 'snapshot', action: 'reclaim', text };
}

/** Suggests a file name with the cluster and the second, because an existing file is never replaced. */
export function askForNewFile(state: ActionsState, action: 'snapshot' | 'report'): ActionsStep {
  const { evidence } = state;
  if (state.dialog !== undefined || (evidence === undefined && action === 'report')) {
    return step(state);
  }
  const name =
    evidence === undefined
      ? 'etcd'
      : `${nameFile(state, evidence)}-${clockTime(evidence.probedAtMs).replaceAll(':', '')}`;
  const dialog: ActionsDialog =
    action === 'report'
      ? { kind: 'report-file', text: `report-${name}`, problem: undefined }
      : { kind: 'snapshot', action, text: `${name}.db` };
  return step({ ...state, dialog });
}

export function chooseAction(
  state: ActionsState,
  { members = 'all', alarm }: ActionTarget = {},
): ActionsStep {
  const chosen = actionItems[state.cursor];
  if (
    chosen === undefined ||
    state.dialog !== undefined ||
    (chosen.isChange && (state.isPast || state.isFile))
  ) {
    return step(state);
  }
  switch (chosen.id) {
    case 'repair':
      return planRepair(state);
    case 'recover':
      return showRecovery(state);
    case 'snapshot':
    case 'report':
      return askForNewFile(state, chosen.id);
    case 'members':
      return step(state, [], [{ type: 'focus', pane: 'members' }, ...selectLostMember(state)]);
    case 'reclaim':
      return step({ ...state, dialog: suggestReclaimFile(state) });
    case 'compact':
      return step({ ...state, dialog: suggestTarget(state) });
    case 'check-perf':
      return step({ ...state, dialog: { kind: 'load', text: usualLoad, problem: undefined } });
    case 'rescue':
      return beginPlanning(state, 'rescue', { type: 'plan-rescue' });
    case 'defragment':
      return beginDefragment(state, members);
    case 'disarm':
      return beginPlanning(state, 'disarm', {
        type: 'plan-disarm',
        alarm: alarm ?? alarmToDisarm(state.evidence),
        contextName: state.contextName,
      });
  }
}

/** A member that does not respond is the most likely member to change. */
function selectLostMember({ evidence }: ActionsState): readonly Intent[] {
  const lost = evidence?.members.find(isLost);
  return lost?.id === undefined ? [] : [{ type: 'select-member', id: lost.id }];
}

export function showRecovery(state: ActionsState): ActionsStep {
  const { dialog, evidence, advice } = state;
  if (dialog !== undefined || evidence === undefined) {
    return step(state);
  }
  return evidence.replacedBy === undefined
    ? step(state, [{ type: 'describe-recovery', evidence, advice }])
    : step(state, [], [{ type: 'notify', tone: 'warning', text: replacedText }]);
}

/** Asks for the name and the URL of a new member first. Other changes can be planned at once. */
export function beginMemberChange(
  state: ActionsState,
  change: MemberAction,
  id: bigint | undefined,
): ActionsStep {
  if (state.isFile || state.isPast || state.dialog !== undefined) {
    return step(state);
  }
  if (change === 'add' || change === 'replace' || change === 'update') {
    const member = change === 'add' ? undefined : state.evidence?.members.find((each) => each.id === id);
    const [url = ''] = member?.peerUrls ?? [];
    const name = member === undefined ? '' : memberLabel(member);
    const text = change === 'replace' ? `${member?.name ?? ''} ${url}`.trim() : url;
    return step({ ...state, dialog: { kind: 'member', change, id, name, text, problem: undefined } });
  }
  if (id === undefined) {
    return step(state);
  }
  return change === 'defragment'
    ? beginDefragment(state, new Set([id]))
    : planMember(state, { kind: change, id });
}

const beginDefragment = (state: ActionsState, members: ChosenMembers): ActionsStep =>
  beginPlanning(state, 'defragment', { type: 'plan-defragment', members, contextName: state.contextName });

export const planMember = (state: ActionsState, change: MemberChange | 'add-own'): ActionsStep =>
  beginPlanning(state, 'members', {
    type: 'plan-member-change',
    change,
    contextName: state.contextName,
  });

/** Chooses CORRUPT first, because nothing can be compacted while it is raised. */
function alarmToDisarm(evidence: ClusterEvidence | undefined): AlarmKind {
  const raised = evidence === undefined ? [] : alarmsOf(evidence);
  return raised.some(({ alarm }) => alarm === 'CORRUPT') ? 'CORRUPT' : 'NOSPACE';
}

export function beginPlanning(state: ActionsState, action: ActionId, effect: ActionsEffect): ActionsStep {
  return step({ ...state, dialog: { kind: 'planning', action } }, [effect]);
}
