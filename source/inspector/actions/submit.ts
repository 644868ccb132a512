import { parseCompactTarget } from '../../actions/plans/compact-target.js';
import { findHostAlias } from '../../actions/plans/confirmation.js';
import { parseLoadOptions } from '../../actions/plans/load/load-options.js';
import { parseNewMember, parsePeerUrls } from '../../actions/plans/new-member.js';
import { canRun, changesCluster, type MaintenancePlan } from '../../actions/plans/plan.js';
import { acceptsShortConfirmation, shortConfirmation } from '../../actions/plans/short-confirmation.js';
import { step } from '../state/step.js';
import { beginPlanning, noSnapshot, planMember } from './choose.js';
import { type ActionsDialog, createRunningDialog, type MemberDialog } from './dialog.js';
import { submitKeysForm } from './reduce-keys.js';
import type { ActionsState, ActionsStep } from './state.js';
import { chooseWay, submitWayField } from './ways.js';

export function setDialogText(dialog: ActionsDialog | undefined, text: string): ActionsDialog | undefined {
  switch (dialog?.kind) {
    case 'target':
    case 'snapshot':
    case 'member':
    case 'load':
    case 'keys-form':
    case 'report-file':
    case 'way-field':
      return { ...dialog, text, problem: undefined };
    case 'confirm':
      return { ...dialog, typed: text, isMistyped: false };
    default:
      return dialog;
  }
}

/** Handles return in the open text field. */
export function submitText(state: ActionsState): ActionsStep {
  const { dialog, contextName } = state;
  switch (dialog?.kind) {
    case 'target': {
      const parsed = parseCompactTarget(dialog.text);
      return parsed.kind === 'refused'
        ? step({ ...state, dialog: { ...dialog, problem: parsed.reason } })
        : beginPlanning(state, 'compact', {
            type: 'plan-compact',
            target: parsed.target,
            contextName,
            clock: state.evidence?.history.samples ?? [],
          });
    }
    case 'snapshot': {
      const file = dialog.text.trim();
      const snapshotFile = file === noSnapshot ? undefined : file;
      const { action } = dialog;
      return file === ''
        ? step(state)
        : step({ ...state, dialog: { kind: 'planning', action, text: file } }, [
            action === 'snapshot'
              ? { type: 'plan-snapshot', file, contextName }
              : { type: 'plan-reclaim', snapshotFile, contextName },
          ]);
    }
    case 'keys-form':
      return submitKeysForm(state, dialog);
    case 'member':
      return submitMember(state, dialog);
    case 'load': {
      const options = parseLoadOptions(dialog.text);
      return options === undefined
        ? step({ ...state, dialog: { ...dialog, problem: loadProblem } })
        : beginPlanning(state, 'check-perf', { type: 'plan-load', options, contextName });
    }
    case 'report-file':
      return beginReport(state, dialog.text.trim());
    case 'ways':
      return chooseWay(state, dialog);
    case 'way-field':
      return submitWayField(state, dialog);
    case 'confirm':
      return confirmPlan(state, dialog);
    default:
      return step(state);
  }
}

const loadProblem = 'Type s, m, l or xl, and a time from 1s to 5m, such as m 30s';

function beginReport(state: ActionsState, file: string): ActionsStep {
  const { evidence, findings, kubernetesFindings, commandFlags, connection } = state;
  if (evidence === undefined || file === '') {
    return step(state);
  }
  return step({ ...state, dialog: { kind: 'report-writing', file } }, [
    {
      type: 'write-report',
      file,
      subject: { evidence, findings, kubernetesFindings, commandFlags, connection },
    },
  ]);
}

/** True if the dialog of the plan asks for the name of the cluster. */
export const asksForName = ({ isWritable }: ActionsState, plan: MaintenancePlan): boolean =>
  isWritable && changesCluster(plan) && canRun(plan);

/** A plan that changes the cluster starts only if the operator typed the whole name exactly, or an accepted `y`. */
function confirmPlan(state: ActionsState, dialog: Extract<ActionsDialog, { kind: 'confirm' }>): ActionsStep {
  const { plan, typed, request } = dialog;
  const isChange = changesCluster(plan);
  if (dialog.isStale === true || !canRun(plan) || (isChange && (!state.isWritable || state.isPast))) {
    return step(state);
  }
  const accepted = [
    plan.confirmation,
    findHostAlias(state.contextName, state.evidence),
    ...(acceptsShortConfirmation(plan) ? [shortConfirmation] : []),
  ];
  return !isChange || accepted.includes(typed.trim())
    ? step({ ...state, dialog: { ...createRunningDialog(plan), request } }, [
        plan.action === 'repair'
          ? { type: 'confirm-repair', typed: plan.confirmation }
          : { type: 'run-plan', plan },
      ])
    : step({ ...state, dialog: { ...dialog, isMistyped: true } });
}

const newMemberProblem = 'Type a name and a peer URL, such as m4 https://10.0.0.4:2380';

function submitMember(state: ActionsState, dialog: MemberDialog): ActionsStep {
  const refuse = (problem: string): ActionsStep => step({ ...state, dialog: { ...dialog, problem } });
  const { change, id = 0n, text } = dialog;
  if (change === 'update') {
    const peerUrls = parsePeerUrls(text.trim());
    return peerUrls === undefined
      ? refuse('Type a peer URL, such as https://10.0.0.4:2380')
      : planMember(state, { kind: 'update', id, peerUrls });
  }
  if (change === 'add' && state.canGrow && text.trim() === '') {
    return planMember(state, 'add-own');
  }
  const member = parseNewMember(text);
  if (member === undefined) {
    return refuse(newMemberProblem);
  }
  return planMember(state, change === 'add' ? { kind: 'add', member } : { kind: 'replace', id, by: member });
}
