import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { Json } from '../../base/text/json-output.js';
import type { HostEffect } from '../../etcd/distributions/steps/host-effect.js';
import type { ClusterIdentity } from '../../etcd/identity/compare-clusters.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import type { SalvageSection } from '../../local/salvage/text.js';
import { message, type Text } from '../../messages/message.js';
import type { Script } from '../../messages/script.js';
import type { TypedCommand } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { AccessAction, AccessStep, LeasesStep } from './access-step.js';
import type { CheckBatch, ClusterEffect, Effects, KeysEffect, PromisedSnapshot } from './effects/effect.js';
import type { PlanHost } from './effects/host/context.js';
import type { FileEdit } from './file-edit.js';
import type { SpaceEstimate } from './space-estimate.js';
import type { StepReport } from './step-report.js';
import type { UndoableChange } from './undoable.js';

/** A plan that the runner accepts. A draft with a step that changes this host becomes one only with `planAgain`. */
export type MaintenancePlan = ClusterPlan | HostPlan;

export interface ClusterPlan extends PlanDraft {
  readonly steps: readonly ClusterStep[];
  readonly planAgain?: undefined;
}

/** The steps and their checks follow from the host's state, so only a new plan can show that they still hold. */
export interface HostPlan extends PlanDraft {
  /** Makes the plan again from the present state. The runner calls it after the confirmation. */
  readonly planAgain: (task: Task) => Promise<PlanResult<PlanDraft>>;
}

/** An action that changes a cluster: its effects, checks and steps. The operator confirms it before anything is done. */
export interface PlanDraft {
  readonly action:
    | 'compact'
    | 'defragment'
    | 'disarm'
    | 'reclaim'
    | 'snapshot'
    | 'remove-member'
    | 'promote-member'
    | 'add-member'
    | 'check-perf'
    | 'update-member'
    | 'replace-member'
    | 'move-leader'
    | AccessAction
    | 'put'
    | 'delete'
    | 'delete-keys'
    | 'copy-keys'
    | 'move-keys'
    | 'import'
    | 'undo'
    | 'undelete'
    | 'copy'
    | RequestAction
    | 'rescue'
    | 'rejoin'
    | 'repair';
  /** A short text such as `Defragment 3 members`. */
  readonly title: string;
  /** The facts about the cluster that make the action useful. */
  readonly found?: readonly Text[];
  /** The texts of `found` that are only evidence, and say nothing about a loss. A dialog shows them on request. */
  readonly background?: readonly Text[];
  readonly edits?: readonly FileEdit[] | undefined;
  /** A better way than the plan, which only the operator can take. */
  readonly instead?: Text | undefined;
  /** The damage of the data that is rescued, and what comes back. Missing for sound data. */
  readonly salvage?: {
    readonly sections: readonly SalvageSection[];
    readonly json: Json;
    /** The keys that are known to be lost or doubtful. Undefined if no write is missing. */
    readonly keysAtRisk?: number | undefined;
  };
  /** The sentence of `found` that takes the place of a salvage. The result repeats it in JSON. */
  readonly noDamage?: string;
  /** The effects, one sentence each: the order, the pause, the cost. */
  readonly happens: readonly Text[];
  /** Set for a plan that defragments. */
  readonly space?: SpaceEstimate | undefined;
  /** The data that stays after `reclaim`. `usage` has sentences about the keys and leases. */
  readonly remaining?: {
    readonly usage: readonly Text[];
    readonly currentBytes: number | undefined;
    readonly revisions: number;
  };
  /** Commands that do the same by hand. Empty when there are none. */
  readonly sameAs: readonly TypedCommand[];
  /** The checks of this action alone. `checkPlan` adds the checks that follow from the effects of the steps. */
  readonly checks: readonly PlanCheck[];
  /** Says whether the action can be undone, or what is lost. It names no shortcut. */
  readonly undo: Text;
  /** They are shown only for a run, with its proof: see `settleUndo`. */
  readonly undoCommands?: readonly TypedCommand[];
  /** Set if the undo planner can revert the change. */
  readonly undoable?: UndoableChange | undefined;
  /**
   * The age of the last backup, and the command that saves a new backup first. Missing when no directory of
   * backups is known.
   */
  readonly backup?: { readonly text: string; readonly command: TypedCommand } | undefined;
  /** The text that the operator types to confirm. */
  readonly confirmation: string;
  /** True if the operator has insisted on the change, whether or not Kubernetes manages its keys. */
  readonly isBypass?: boolean;
  /** True if it deletes marked rows other than the selected row, which the operator may have forgotten. */
  readonly hasUnselectedMarks?: boolean;
  /** The cluster that the plan is for. No step runs on another cluster. */
  readonly clusterId: bigint;
  /** The probe that the plan rests on. Undefined for work on files, which needs no cluster. */
  readonly evidence: ClusterEvidence | undefined;
  /** The host that its steps change. `checkPlan` derives their checks from it. */
  readonly host?: PlanHost | undefined;
  /** Wall time at which the checks of `host` were made, in milliseconds. */
  readonly checkedAtMs?: number;
  /** The cluster's history when the operator was asked. */
  readonly identity?: ClusterIdentity | undefined;
  readonly steps: readonly PlanStep[];
  /**
   * The commands for other hosts, such as the start of a new member, to be copied unchanged. The operator types
   * them while the plan waits, or after it. Missing when nothing has to be started.
   */
  readonly start?: Script;
  /** The commands to type after the plan is done, or instead of the plan if a check fails. */
  readonly next?: Script | undefined;
  /** The member that is replaced. The audit log keeps it, so that an interrupted replacement can continue. */
  readonly replacement?: Replacement;
  /** The change of a value. Missing when no value changes. */
  readonly preview?: PlanPreview;
}

/** The keys and values that change, as the lines of a diff. */
export type PlanPreview = readonly PreviewPart[];

export interface PreviewPart {
  /** The text is bounded, and has no Secrets or credentials. */
  readonly lines: readonly string[];
  /** True if the lines show a value, which the inspector can hide. */
  readonly isValue?: true;
  /** The lines without their masks, for `--show-secrets`. Missing if nothing is masked. */
  readonly revealed?: readonly string[];
}

/** `caution` lets the plan run, but the operator should know about it. `failed` keeps the plan from running. */
export interface PlanCheck {
  readonly result: 'passed' | 'caution' | 'failed';
  readonly text: Text;
  /** Names a caution that `--yes` does not pass: the operator has to type the confirmation, or give it with `--confirm`. */
  readonly doubt?: string;
  /** True for a doubt that rests on a timeout or a failed read, and so shows no change since an earlier plan. */
  readonly isInconclusive?: boolean;
  /** True for a failure that waiting does not fix. Only the checks between the steps of a run set it. */
  readonly isFinal?: boolean;
  /** True if it only asks to stop this host's etcd, which a repair does by itself. */
  readonly asksForStop?: boolean;
  /** For a failure that is only a loss: the flag with which the operator accepts it. */
  readonly acceptedBy?: string;
}

export const listAcceptingFlags = (checks: readonly PlanCheck[]): readonly string[] =>
  checks.flatMap(({ acceptedBy }) => acceptedBy ?? []);

export type PlanStep = ClusterStep | DataStep | HostStep | RequestStep<HostEffect>;

/** A step whose checks the runner can repeat with a probe of the cluster. */
export type ClusterStep =
  /** Saves a snapshot of the member in a file on this host, and checks it. */
  | {
      readonly kind: 'save-snapshot';
      readonly path: string;
      readonly bytes: number;
      readonly member: PlanMember;
    }
  | {
      readonly kind: 'compact';
      readonly revision: number;
      /** The file that keeps the dropped history. */
      readonly snapshot?: PromisedSnapshot | undefined;
      /** Members whose file sizes are read before and after. */
      readonly members: readonly PlanMember[];
    }
  | {
      readonly kind: 'defragment';
      readonly member: PlanMember;
      /** The estimated time in which the member serves no request, in milliseconds. */
      readonly pauseMs: number;
    }
  | { readonly kind: 'move-leader'; readonly from: PlanMember; readonly to: PlanMember }
  /**
   * The member may have been removed. `noMemberId` stands for an alarm that names no member. Without a member, the
   * alarms of this kind are cleared that are raised when the step begins.
   */
  | {
      readonly kind: 'disarm';
      readonly alarm: 'NOSPACE' | 'CORRUPT';
      readonly member: PlanMember | undefined;
    }
  /** Writes a new key and removes it again, which shows that the cluster accepts writes. */
  | { readonly kind: 'test-write'; readonly members: readonly PlanMember[] }
  /** Each member hashes all its data up to the revision. The run ends if the hashes differ. */
  | {
      readonly kind: 'compare-data';
      readonly revision: number;
      readonly members: readonly PlanMember[];
    }
  | {
      readonly kind: 'remove-member';
      readonly member: PlanMember;
      /** The member to ask. A member that removes itself may stop before it responds. */
      readonly through?: PlanMember | undefined;
    }
  /** A new member has no id before it is added. Its peer URL stands for it. */
  | { readonly kind: 'promote-member'; readonly member: PlanMember | NewMember }
  /** Changes the URL at which the other members reach this one. */
  | { readonly kind: 'update-member'; readonly member: PlanMember; readonly peerUrls: readonly string[] }
  /** Adds a learner. */
  | { readonly kind: 'add-member'; readonly member: NewMember; readonly isStartedByPlan?: true }
  /** Waits until the new member runs and has caught up. The operator starts it meanwhile. */
  | {
      readonly kind: 'await-member';
      readonly member: NewMember;
      /** False when the tool that sets up the new host adds the member. */
      readonly isAdded: boolean;
    }
  | AccessStep
  | LeasesStep
  | CopyStep
  | KeysStep
  | LoadStep
  | RequestStep
  | WriteStep;

export type StepOf<Kind> = Extract<PlanStep, { readonly kind: Kind }>;

/**
 * Copies keys from another cluster, and compares both at the end. The plan brings the work along, because a run knows
 * only the cluster that is changed.
 */
export interface CopyStep {
  readonly kind: 'copy-keys';
  /** The copied keys, for the audit log. */
  readonly details: Readonly<Record<string, string | number>>;
  readonly effect: KeysEffect;
  /** @param stop ends the copy, with the comparison */
  readonly perform: (
    stop: AbortSignal,
    onProgress: (text: string) => void,
    checkBatch: CheckBatch,
  ) => Promise<{
    readonly outcome: 'done' | 'failed';
    readonly mayBeApplied?: boolean;
    readonly message: Text;
  }>;
}

/**
 * Replaces the data directory of this host's stopped member. There may be no cluster that responds, so the step
 * probes the members itself before the swap.
 */
export interface DataStep {
  readonly kind: 'replace-data';
  /** Undefined if the step only finishes an earlier swap. */
  readonly kept?: KeptData | undefined;
  /** The size of the database that the member has once it serves. */
  readonly databaseBytes?: number | undefined;
  /** Identifies the directory and the source of its new data, so that two plans can be compared. */
  readonly signature: string;
  readonly effects: Effects<HostEffect>;
  /** For the audit log. */
  readonly details: Readonly<Record<string, string | number>>;
  /** @param stop ends the step, unless the directories are being swapped */
  readonly perform: (
    stop: AbortSignal,
    onProgress: (text: string) => void,
  ) => ReturnType<CopyStep['perform']>;
}

/** The place of a member's old data: the directory `name` in `data`, and in `wal` if the WAL is apart. */
export interface KeptData {
  readonly data: string;
  readonly wal: string | undefined;
  readonly name: string;
  /** False if there is no old data, or the cluster has replaced its member. */
  readonly canReturn: boolean;
  /** True if the old data has the id file of Bitnami's start script, which is replaced and kept too. */
  readonly hasIdFile?: boolean;
}

/** A step of a repair: it runs a command on this host, and waits for the result. */
export interface HostStep {
  readonly kind: 'host-command';
  readonly effects: Effects<HostEffect>;
  readonly text: string;
  readonly command: string;
  /**
   * Identifies what the step does, so that two plans can be compared. It may hold a secret. Undefined for a step that
   * only starts or restarts a program, because a plan has other such steps in each phase of a crash loop.
   */
  readonly signature: string | undefined;
  /** True if its place among the other such steps follows from passing state. They run in the order of the newest plan. */
  readonly isUnordered?: boolean;
  /** @param stop ends a wait, but not the command */
  readonly perform: (stop: AbortSignal, onWait: (text: string) => void) => ReturnType<CopyStep['perform']>;
}

/** Deletes or writes many keys, in paced transactions. Each key is changed completely or not at all. */
export interface KeysStep {
  readonly kind: 'change-keys';
  readonly change: 'delete' | 'copy' | 'move' | 'import' | 'restore';
  /** Lets an undo recognize the run's transactions. Undefined for a change that has no undo command. */
  readonly seal: string | undefined;
  /** True if the changes need more than one transaction. */
  readonly isBatched: boolean;
  /** For the audit log. */
  readonly details: Readonly<Record<string, string | number>>;
  readonly effect: KeysEffect;
  readonly perform: (run: KeysRun) => Promise<KeysOutcome>;
}

export interface KeysRun {
  /** Ends the step after the current transaction. */
  readonly stop: AbortSignal;
  readonly onProgress: (progress: StepReport) => void;
  readonly checkBatch: CheckBatch;
  /** Writes an audit line for one transaction of the step. @throws AuditError */
  readonly recordBatch: (batch: LoggedBatch) => Promise<void>;
}

export type LoggedBatch =
  | { readonly kind: 'unsealed'; readonly revision: number }
  /** Without a revision, etcd has not responded, and may have created the keys. */
  | {
      readonly kind: 'restored';
      readonly keys: readonly Uint8Array[];
      readonly revision: number | undefined;
      readonly durationMs: number;
    };

export interface KeysOutcome {
  readonly outcome: 'done' | 'failed';
  readonly mayBeApplied?: boolean;
  readonly message: Text;
  readonly keys: {
    readonly changed: number;
    /** Keys that were left as they are, because somebody wrote them after the plan. */
    readonly skipped: number;
    /** True if all planned changes were made, so that nothing is left to resume. */
    readonly isComplete: boolean;
    /** True if the step counts as failed only because its plan has left keys out. */
    readonly isPartial?: boolean;
    /** The changes that had an effect, and the revision of the last transaction. Undefined if a response was lost. */
    readonly end: { readonly applied: number; readonly revision: number } | undefined;
    /** The revisions that responses have shown to be the run's. An undo can also recognize a sealed revision by itself. */
    readonly writes: readonly { readonly revision: number; readonly isSealed: boolean }[];
    /** Empty unless the plan asks for them. */
    readonly deleted: readonly KeyValue[];
  };
}

export type RequestAction = 'txn' | 'lock' | 'elect' | 'downgrade' | 'check-datascale' | 'defragment-file';

/** A step that carries the function that performs it. */
export interface RequestStep<Each = ClusterEffect> {
  readonly kind: 'request';
  readonly action: RequestAction;
  readonly effects: Effects<Each>;
  /** @throws EtcdError, ArchiveError */
  readonly perform: () => Promise<{
    readonly outcome: 'done' | 'failed';
    /** The audit log gets this text, too. */
    readonly message: Text;
  }>;
}

/** Writes keys at a constant rate for a while, measures that, and removes the keys. */
export interface LoadStep {
  readonly kind: 'load-test';
  /** The name by which etcdctl knows the load. */
  readonly load: 's' | 'm' | 'l' | 'xl';
  readonly perSecond: number;
  /** The writes that may be under way at the same time. */
  readonly writers: number;
  readonly durationMs: number;
  /** All keys are below it. */
  readonly prefix: string;
  readonly members: readonly PlanMember[];
}

export interface NewMember {
  /** The `--name` of the new member, which etcd learns only when the member starts. */
  readonly name: string;
  /** At least one. */
  readonly peerUrls: readonly string[];
}

/** A member that is replaced by a new one. */
export interface Replacement {
  readonly old: { readonly id: bigint; readonly name: string };
  readonly member: NewMember;
  /** The client URLs that the new member advertises. */
  readonly clientUrls: readonly string[];
}

/** Writes or deletes one key, unless it has changed since the plan was made. */
export interface WriteStep {
  readonly kind: 'write';
  /** The fields by which `undo` finds the write in the audit log. */
  readonly details?: KeysStep['details'];
  readonly effect: KeysEffect;
  readonly key: Uint8Array;
  /** The new value. Undefined to delete the key. */
  readonly value: Uint8Array | undefined;
  /** The key as it is now. Undefined when it does not exist. */
  readonly before: StoredBefore | undefined;
  /** Returns the revision of a deletion after the plan. The transaction cannot see that an absent key has existed. */
  readonly findDeletion?: () => Promise<number | undefined>;
  /** `keep` keeps the key's lease. A number sets another lease, and 0 removes it. */
  readonly lease: 'keep' | bigint;
  /** Grants a new lease with this TTL, which the key gets in place of `lease`. */
  readonly ttlSeconds?: number;
}

export interface StoredBefore {
  readonly modRevision: number;
  readonly value: Uint8Array;
  /** 0 for no lease. */
  readonly lease: bigint;
}

/** etcd gives no member this id. It stands for an id that is not known, or not assigned yet. */
export const noMemberId = 0n;

/** Stands for the endpoint of a member that this host cannot reach, or that the step does not ask. */
export const noEndpoint = '';

export interface PlanMember {
  readonly id: bigint;
  readonly name: string;
  /** The URL at which the member is asked. */
  readonly endpoint: string;
}

/** A plan, or the reason why there is none, in one sentence. */
export type PlanResult<Plan = MaintenancePlan> =
  | { readonly kind: 'plan'; readonly plan: Plan }
  /** The cluster is already in the wanted state. */
  | { readonly kind: 'needless'; readonly reason: Text }
  | {
      readonly kind: 'refused';
      readonly reason: Text;
      /** True when it helps to name another file for the snapshot. */
      readonly needsOtherFile?: boolean;
      /** True when the operator can insist on changing keys of Kubernetes. */
      readonly mayBypass?: boolean;
    };

export type NoPlan = Exclude<PlanResult, { readonly kind: 'plan' }>;

export type RefusedPlan = Extract<PlanResult, { readonly kind: 'refused' }>;

export function refusePlan(reason: Text): RefusedPlan {
  return { kind: 'refused', reason };
}

/** @param reason says what is wrong with the file of the snapshot */
export function refuseFile(reason: Text): RefusedPlan {
  return { kind: 'refused', reason: message`${reason}: name a new file`, needsOtherFile: true };
}

export const addPlanAgain = (planned: PlanResult<PlanDraft>, planAgain: HostPlan['planAgain']): PlanResult =>
  planned.kind === 'plan' ? { kind: 'plan', plan: { ...planned.plan, planAgain } } : planned;

/** These actions work on this host's member. They ask for its name, and may break the cluster's history on purpose. */
export const isMemberRecovery = ({ action }: Pick<PlanDraft, 'action'>): boolean =>
  action === 'repair' || action === 'rescue' || action === 'rejoin';

export const findStep = <Kind extends PlanStep['kind']>(
  { steps }: Pick<PlanDraft, 'steps'>,
  kind: Kind,
): StepOf<Kind> | undefined => steps.find((step): step is StepOf<Kind> => step.kind === kind);

export function failedChecks(checks: readonly PlanCheck[]): readonly PlanCheck[] {
  return checks.filter(({ result }) => result === 'failed');
}

export const listDoubts = ({ checks }: Pick<PlanDraft, 'checks'>): readonly PlanCheck[] =>
  checks.filter(({ doubt }) => doubt !== undefined);

/** Lists the doubts of a plan that the confirmed plan did not have. */
export function listNewDoubts(plan: PlanDraft, confirmed: PlanDraft | undefined): readonly PlanCheck[] {
  const known = listDoubts(confirmed ?? { checks: [] }).map(({ doubt }) => doubt);
  return listDoubts(plan).filter(({ doubt }) => !known.includes(doubt));
}

/** Every step counts as a change, except saving a snapshot. */
export const changesCluster = ({ steps }: MaintenancePlan): boolean =>
  steps.some(({ kind }) => kind !== 'save-snapshot');

export function canRun(plan: PlanDraft): boolean {
  return plan.steps.length > 0 && failedChecks(plan.checks).length === 0;
}
