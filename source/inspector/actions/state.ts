import type { CompactTarget } from '../../actions/plans/compact-target.js';
import type { ChosenMembers } from '../../actions/plans/defragment-plan.js';
import type { AlarmKind } from '../../actions/plans/disarm-plan.js';
import type { LoadOptions } from '../../actions/plans/load/load-options.js';
import type { MemberChange } from '../../actions/plans/member-change.js';
import type { MaintenancePlan, PlanResult } from '../../actions/plans/plan.js';
import type { RunEvent, RunResult } from '../../actions/plans/run.js';
import type { UndoableChange } from '../../actions/plans/undoable.js';
import type { JudgedLoad } from '../../actions/prepare/measure-load.js';
import type { RecoveryGuide } from '../../actions/recovery/outline.js';
import type { RepairOutcome } from '../../actions/repair/screen.js';
import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import type { SeenWrite } from '../../etcd/client/continuity/seen-history.js';
import type { RevisionClock } from '../../keyspace/history/revision-clock.js';
import { type CommandFlags, noCommandFlags } from '../../messages/command-flags.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { Finding } from '../../triage/result/finding.js';
import type { RepairAdvice } from '../../triage/result/repair-advice.js';
import type { CurrentKeys } from '../state/current-keys.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent, SessionFacts } from '../state/session.js';
import type { Step } from '../state/step.js';
import type { ActionsDialog, WaysDialog } from './dialog.js';
import type { KeysField, KeysForm } from './keys-form.js';
import type { PlannedId } from './list.js';
import { type Forecast, initialSpace, type SpaceState } from './space-state.js';

export interface LoggedChange
  extends Pick<MaintenancePlan, 'title' | 'undo' | 'undoCommands' | 'undoable'>,
    Pick<RunResult, 'message' | 'auditPath'> {
  readonly outcome: RunResult['outcome'] | 'partial';
  /** Wall time at which its first step began, in milliseconds. */
  readonly atMs: number;
  readonly cluster: Pick<ActionsState, 'contextName' | 'commandFlags' | 'connection'> & {
    readonly id: bigint;
  };
  /** Set if the undo depends on the history: the revision of the last write, or Infinity if it is unknown. */
  readonly lastRevision?: number | undefined;
  /** Set once the operator has left the cluster, if the undo depends on the history. */
  readonly proof?: HistoryProof | undefined;
}

export interface HistoryProof {
  /** The last writes that were seen on the connection of the change. All its changes share this array. */
  readonly writes: readonly SeenWrite[];
  readonly status: 'due' | 'checking' | 'proven' | 'unproven';
}

export interface ActionsState {
  /** The name of the cluster, which the operator types to confirm an action. */
  readonly contextName: string;
  readonly commandFlags: CommandFlags;
  /** If false, plans that change the cluster are shown, but cannot be started. */
  readonly isWritable: boolean;
  readonly forbidsWrites: boolean;
  /** True if this program can start a new member. */
  readonly canGrow: boolean;
  /** True if a file is shown, which cannot be changed. */
  readonly isFile: boolean;
  /** True while the screen shows the past. No action can be started then. */
  readonly isPast: boolean;
  /** The last probe of the cluster. Undefined before the first. */
  readonly evidence: ClusterEvidence | undefined;
  readonly findings: readonly Finding[];
  /** For the support report. */
  readonly kubernetesFindings: readonly Finding[] | undefined;
  readonly advice: RepairAdvice | undefined;
  readonly connection: Pick<SessionFacts, 'source' | 'endpoints'>;
  readonly space: SpaceState;
  /** An index into the actions, followed by `past`. */
  readonly cursor: number;
  readonly dialog: ActionsDialog | undefined;
  /** The operator's choice for the latest run of `repair`, and the list that it was made in. */
  readonly repairChoice?: { readonly flags: readonly string[]; readonly list?: WaysDialog } | undefined;
  /** Finished runs in all clusters, newest first. */
  readonly past: readonly LoggedChange[];
}

export type RepairEvent =
  | { readonly type: 'repair-planned'; readonly plan: MaintenancePlan }
  | { readonly type: 'ways-listed'; readonly list: WaysDialog }
  | { readonly type: 'repair-noted'; readonly note: string }
  | { readonly type: 'repair-ended'; readonly outcome: RepairOutcome };

export type RepairEffect =
  /** Starts the command `repair`, as a dry run in a read-only session. */
  | { readonly type: 'plan-repair'; readonly flags: readonly string[]; readonly evidence: ClusterEvidence }
  | { readonly type: 'confirm-repair'; readonly typed: string }
  /** Does what Ctrl-C does to the command. */
  | { readonly type: 'stop-repair'; readonly isHangup?: boolean };

/** The operands of `:defrag` and `:disarm`. Without them, the action chooses its target. */
export interface ActionTarget {
  readonly members?: ChosenMembers;
  readonly alarm?: AlarmKind | undefined;
}

export type ActionsEvent =
  | RepairEvent
  | SessionEvent
  | Extract<
      Intent,
      {
        type:
          | 'cluster-judged'
          | 'kubernetes-judged'
          | 'change-keys'
          | 'confirm-plan'
          | 'change-member'
          | 'repair-advised'
          | 'show-recovery'
          | 'snapshot-wanted'
          | 'write-wanted'
          | 'write-allowed'
          | 'write-revoked'
          | 'suggest-action';
      }
    >
  | { readonly type: 'cursor-moved'; readonly by: number }
  | ({ readonly type: 'action-chosen' } & ActionTarget)
  /** Open the action that does the same as this command of etcdscope, such as `repair`. */
  | { readonly type: 'repair-wanted'; readonly command: string }
  /** The arguments of `:repair`. */
  | { readonly type: 'repair-typed'; readonly flags: readonly string[] }
  | { readonly type: 'way-moved'; readonly by: number }
  /** The text in the dialog's field after a key press. */
  | { readonly type: 'text-typed'; readonly text: string }
  | { readonly type: 'text-entered' }
  | { readonly type: 'secrets-toggled' }
  | { readonly type: 'details-toggled' }
  | { readonly type: 'undo-wanted' }
  | { readonly type: 'change-undo-wanted' }
  /** `provenRevision` is undefined if the reads failed. */
  | {
      readonly type: 'history-checked';
      readonly writes: readonly SeenWrite[];
      readonly provenRevision: number | undefined;
    }
  | { readonly type: 'space-shown'; readonly isShown: boolean; readonly currentKeys: CurrentKeys }
  | { readonly type: 'space-measured'; readonly forecast: Forecast }
  /** Copy the commands of the dialog. */
  | { readonly type: 'commands-copied' }
  | { readonly type: 'recovery-described'; readonly guide: RecoveryGuide }
  | { readonly type: 'planned'; readonly action: PlannedId; readonly planned: PlanResult }
  | { readonly type: 'plan-renewed'; readonly planned: PlanResult }
  | { readonly type: 'keys-progressed'; readonly text: string }
  /** The reading has raised another question. `text` is the suggested answer. */
  | { readonly type: 'keys-asked'; readonly field: KeysField; readonly note: string; readonly text: string }
  | { readonly type: 'keys-planned'; readonly plan: MaintenancePlan }
  | { readonly type: 'keys-refused'; readonly problem: string }
  /** An action on keys has ended without a plan. */
  | { readonly type: 'keys-finished'; readonly text: string }
  | { readonly type: 'run-progressed'; readonly event: RunEvent }
  /** `load` has the result of a load test that was done. */
  | { readonly type: 'run-ended'; readonly result: RunResult; readonly load?: JudgedLoad | undefined }
  /** `texts` say where the report is and what it holds. A `problem` says why there is none. */
  | { readonly type: 'report-written'; readonly texts: readonly string[] }
  | { readonly type: 'report-failed'; readonly problem: string }
  /** The operator pressed esc, which closes the dialog, or stops a run after the current step. */
  | { readonly type: 'dialog-left' }
  /** The terminal is gone, which stops a run after the current step. */
  | { readonly type: 'hung-up' };

export type ActionsEffect =
  | RepairEffect
  /** `clock` has the times of revisions that this session saw. */
  | {
      readonly type: 'plan-compact';
      readonly target: CompactTarget;
      readonly contextName: string;
      readonly clock: RevisionClock;
    }
  /** `snapshotFile` is undefined when no snapshot is wanted. */
  | {
      readonly type: 'plan-reclaim';
      readonly snapshotFile: string | undefined;
      readonly contextName: string;
    }
  | { readonly type: 'plan-snapshot'; readonly file: string; readonly contextName: string }
  | {
      readonly type: 'plan-keys';
      readonly form: KeysForm;
      readonly contextName: string;
    }
  | {
      readonly type: 'describe-recovery';
      readonly advice: RepairAdvice | undefined;
      readonly evidence: ClusterEvidence;
    }
  /** Cancels `plan-keys` or `write-report`. */
  | { readonly type: 'stop-reading' }
  | { readonly type: 'plan-defragment'; readonly members: ChosenMembers; readonly contextName: string }
  | { readonly type: 'plan-rescue' }
  | { readonly type: 'check-history'; readonly writes: readonly SeenWrite[] }
  | {
      readonly type: 'plan-undo';
      readonly change: UndoableChange;
      readonly title: string;
      readonly contextName: string;
    }
  | { readonly type: 'measure-space'; readonly evidence: ClusterEvidence; readonly currentKeys: CurrentKeys }
  | { readonly type: 'plan-disarm'; readonly alarm: AlarmKind; readonly contextName: string }
  | {
      readonly type: 'plan-member-change';
      /** `add-own` chooses the name and the port of a member that this program starts. */
      readonly change: MemberChange | 'add-own';
      readonly contextName: string;
    }
  | { readonly type: 'plan-load'; readonly options: LoadOptions; readonly contextName: string }
  | {
      readonly type: 'write-report';
      readonly file: string;
      readonly subject: Pick<
        ActionsState,
        'findings' | 'kubernetesFindings' | 'commandFlags' | 'connection'
      > & {
        readonly evidence: ClusterEvidence;
      };
    }
  | { readonly type: 'renew-plan'; readonly plan: MaintenancePlan }
  | { readonly type: 'run-plan'; readonly plan: MaintenancePlan }
  /** Ends the run after its current step. */
  | {
      readonly type: 'stop-run';
      readonly found?: Discontinuity;
      readonly isHangup?: boolean;
    };

export const initialActions: ActionsState = {
  contextName: '',
  commandFlags: noCommandFlags,
  isWritable: false,
  forbidsWrites: false,
  canGrow: false,
  isFile: false,
  isPast: false,
  evidence: undefined,
  findings: [],
  kubernetesFindings: undefined,
  advice: undefined,
  connection: { source: '', endpoints: [] },
  space: initialSpace,
  // On Free space, until there is something to repair.
  cursor: 0,
  dialog: undefined,
  past: [],
};

export type ActionsStep = Step<ActionsState, ActionsEffect>;
