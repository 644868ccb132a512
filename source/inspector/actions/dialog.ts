import type { MaintenancePlan } from '../../actions/plans/plan.js';
import type { RunResult, StepResult } from '../../actions/plans/run.js';
import type { StepReport } from '../../actions/plans/step-report.js';
import type { JudgedLoad } from '../../actions/prepare/measure-load.js';
import type { RecoveryGuide } from '../../actions/recovery/outline.js';
import type { RepairOutcome } from '../../actions/repair/screen.js';
import type { RepairWay } from '../../actions/repair/ways.js';
import type { Text } from '../../messages/message.js';
import type { KeysForm, KeysRequest } from './keys-form.js';
import type { ActionId, PlannedId } from './list.js';

/** The dialog of an action that is being prepared, confirmed or run, or that has ended. It is plain data. */
export type ActionsDialog =
  /** The operator types up to which revision to compact. */
  | { readonly kind: 'target'; readonly text: string; readonly problem: string | undefined }
  /** The operator types the file for the snapshot that the action saves. */
  | {
      readonly kind: 'snapshot';
      readonly action: ActionId;
      readonly text: string;
      readonly problem?: string | undefined;
    }
  /** The operator types the load and the time of a load test. */
  | { readonly kind: 'load'; readonly text: string; readonly problem: string | undefined }
  /** The operator types the file for a report. */
  | { readonly kind: 'report-file'; readonly text: string; readonly problem: string | undefined }
  | { readonly kind: 'report-writing'; readonly file: string }
  /** `texts` say where the report is and what it holds. */
  | { readonly kind: 'report-written'; readonly texts: readonly string[] }
  /** The operator types the name and the peer URL of a new member, or the new URL of an existing member. */
  | MemberDialog
  | KeysForm
  /** The guide for a lost quorum. */
  | {
      readonly kind: 'recovery';
      readonly guide: RecoveryGuide;
      /** The number of steps that were copied, over all procedures. */
      readonly copied: number;
    }
  /** Evidence for the plan is being collected. */
  | {
      readonly kind: 'planning';
      readonly action: PlannedId;
      /** The typed file name, which the operator can correct if the plan refuses it. */
      readonly text?: string;
      readonly note?: string;
    }
  | {
      readonly kind: 'refused';
      readonly action: PlannedId;
      readonly reason: Text;
      /** True when the cluster is in the wanted state already. */
      readonly isNeedless?: boolean;
    }
  | {
      readonly kind: 'confirm';
      readonly plan: MaintenancePlan;
      readonly typed: string;
      /** True after return was pressed with a text other than the name. */
      readonly isMistyped?: boolean;
      /** True while the plan is made again. It cannot be confirmed then. */
      readonly isStale?: boolean;
      /** True if the changes of a secret are shown. */
      readonly showsSecrets: boolean;
      readonly showsDetails?: boolean;
      /** Set for the plan of a `KeysForm`. */
      readonly request?: KeysRequest | undefined;
    }
  /** The plan with this title was dropped, or could not be made again. */
  | {
      readonly kind: 'outdated';
      readonly title: string;
      readonly reason: Text;
      readonly isNeedless: boolean;
      /** The command whose action makes a new plan. */
      readonly command?: string;
    }
  | WaysDialog
  | WayFieldDialog
  | RunningDialog
  /** `steps` is empty if the repair has ended without a confirmed plan. */
  | {
      readonly kind: 'repaired';
      readonly outcome: RepairOutcome;
      readonly steps: MaintenancePlan['steps'];
      readonly copied?: number;
    }
  | {
      readonly kind: 'ended';
      readonly plan: MaintenancePlan;
      readonly result: RunResult;
      readonly request?: KeysRequest | undefined;
      readonly showsDetails?: boolean;
      /** The result of a load test that was done. */
      readonly load?: JudgedLoad | undefined;
    };

export interface MemberDialog {
  readonly kind: 'member';
  readonly change: 'add' | 'replace' | 'update';
  /** The selected member. Undefined to add one. */
  readonly id: bigint | undefined;
  /** The name of the selected member. */
  readonly name: string;
  readonly text: string;
  readonly problem: string | undefined;
}

/** The operator chooses among the ways that can lose writes. */
export interface WaysDialog {
  readonly kind: 'ways';
  /** The clause that says why `repair` does not choose. */
  readonly reason: string;
  /** Advice to read before choosing a way. */
  readonly advice: RepairOutcome['next'];
  readonly ways: readonly RepairWay[];
  /** Undefined until the operator moves, so that no habit of pressing return chooses a way. */
  readonly cursor: number | undefined;
}

/** The operator types the value that a way needs. */
export interface WayFieldDialog {
  readonly kind: 'way-field';
  readonly list: WaysDialog;
  readonly way: RepairWay;
  readonly field: NonNullable<RepairWay['field']>;
  readonly text: string;
  readonly problem?: undefined;
}

export interface RunningDialog {
  readonly kind: 'running';
  readonly plan: MaintenancePlan;
  readonly steps: readonly StepProgress[];
  /** True after the operator pressed esc: the run ends after the current step. */
  readonly isStopping: boolean;
  /** True while the runner makes the plan again, before the first step. */
  readonly isCheckingPlan?: boolean;
  /** Wall time at which the first step began, in milliseconds. */
  readonly startedAtMs?: number;
  /** True if the history was reset during the run. */
  readonly isOfLostHistory?: boolean;
  /** The latest line of progress that belongs to no step. */
  readonly note?: string | undefined;
  readonly request?: KeysRequest | undefined;
}

export type StepProgress =
  | { readonly kind: 'waiting' }
  /** The cluster is checked again before the step. `obstacle` says what the step waits for. */
  | { readonly kind: 'checking'; readonly obstacle: string | undefined }
  /** `sinceMs` is wall time in milliseconds. `report` is undefined when the step does not report anything. */
  | { readonly kind: 'working'; readonly sinceMs: number; readonly report?: StepReport }
  | { readonly kind: 'over'; readonly result: StepResult };

export function createConfirmation(plan: MaintenancePlan): Extract<ActionsDialog, { kind: 'confirm' }> {
  return { kind: 'confirm', plan, typed: '', showsSecrets: false };
}

export function createRunningDialog(plan: MaintenancePlan): RunningDialog {
  return { kind: 'running', plan, steps: plan.steps.map(() => ({ kind: 'waiting' })), isStopping: false };
}
