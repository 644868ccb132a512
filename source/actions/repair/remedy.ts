import type { Condition, RemedyStep } from '../../etcd/distributions/steps/remedy-step.js';
import type { Rescue } from '../../etcd/identity/compare-clusters.js';
import type { HostFiles } from '../../host/host-files.js';
import type { Gap } from '../../host/probe-budget.js';
import type { Text } from '../../messages/message.js';
import { onExamined, type TypedCommand } from '../../messages/typed-command.js';
import type { Change } from '../../triage/evidence/changes/evidence.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { KubernetesEvidence } from '../../triage/evidence/kubernetes/evidence.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import type { Finding } from '../../triage/result/finding.js';
import type { AdviceItem } from '../../triage/result/repair-advice.js';
import type { FileEdit } from '../plans/file-edit.js';

export type { Condition, RemedyStep };

/** The steps that fix one finding on this host. It is plain data, so that an interrupted repair can continue. */
export interface Remedy {
  /** Such as `Join m1 to the cluster again`. */
  readonly title: string;
  /** The key of the member that the steps work on. Undefined for the only member that this host's files describe. */
  readonly member?: string | undefined;
  readonly steps: readonly RemedyStep[];
  /** The steps for further local members, which follow in the same repair. */
  readonly sequels?: readonly Sequel[];
  /** The manifests whose lines it changes. */
  readonly edits?: readonly FileEdit[];
  /** Warnings that the operator must read before confirming, such as the writes that are lost. */
  readonly cautions?: readonly string[];
  /** The working members that a restore removes. Triage reminds the operator until they have joined again. */
  readonly removedMembers?: Rescue['removed'];
  /** The steps that are left afterwards, such as the command for the next host. */
  readonly afterwards?: readonly Omit<AdviceItem, 'label'>[];
}

export interface Sequel extends Pick<Remedy, 'steps'> {
  readonly member: string;
  /** The result of `readDataVersion` for that member when the journal was written. */
  readonly dataVersion?: string | undefined;
}

/** The operator's decisions that can lose writes. `repair` makes none of them without a flag. */
export interface Choices {
  /** `--new-cluster`: continue from this host's data alone. */
  readonly isNewCluster: boolean;
  /** `--from BACKUP` */
  readonly backup: string | undefined;
  /** `--identity FILE`, for the backups of the two choices above. */
  readonly identity?: string | undefined;
  /** Further flags of these two choices, such as `--bump-revision 0`, which `rescue` gets. */
  readonly rescueArguments?: readonly string[];
  /** `--allow-other-cluster`, for a backup or a cluster that is unrelated to this host's data. */
  readonly allowsOtherCluster?: boolean;
  /** `--join PEER_URL`: give up this host's data, and join the cluster at this URL. */
  readonly joinUrl: string | undefined;
  /** `--revert` or `--finish-change`, for a changed manifest. They replace no data, so `hasChoice` leaves them out. */
  readonly change?: 'revert' | 'finish-change' | undefined;
  /** `--data-dir`, as the files of that local member have it. It loses nothing, so `formatChoices` leaves it out. */
  readonly dataDirectory?: string | undefined;
}

export interface RemedyContext {
  readonly etcd: ClusterEvidence;
  /** Undefined without Kubernetes on this host. While etcd is down, it has no objects. */
  readonly kubernetes: KubernetesEvidence | undefined;
  /** The problems in the order of the diagnosis, without an unfinished repair. */
  readonly findings: readonly Finding[];
  /** The changes that these findings name. */
  readonly changes?: readonly Change[] | undefined;
  readonly choices: Choices;
  readonly host: HostFiles;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** A new directory for files that this repair moves away or saves. It exists before the first step. */
  readonly directory: string;
  /** The keys of the local members that earlier steps of the same repair start. */
  readonly startedMembers?: readonly string[];
}

/** A `RemedyContext` with the full diagnosis that it was made from. */
export interface RepairContext extends RemedyContext {
  readonly examined: Examined;
  /** The gaps that the operator has confirmed with the plan. They stop neither the steps nor the verification. */
  readonly confirmedGaps?: readonly Gap[];
}

/** The operator must choose, or do something first. Each option is a sentence with its commands. */
export interface Refusal {
  readonly reason: string;
  readonly options: NonNullable<Remedy['afterwards']>;
  /** True if the operator has made the choice on another host, so that triage may print its flag. */
  readonly isDecided?: boolean;
}

/** Builds a refusal with a single option. The default command runs `repair` on this host again. */
export const refuse = (
  reason: string,
  text: Text,
  commands: readonly TypedCommand[] = [onExamined('repair')],
): Refusal => ({ reason, options: [{ text, commands }] });

/**
 * Returns undefined if this function has no remedy for the finding.
 * @param finding a problem to repair; undefined to ask only about a flag such as `--from`
 */
export type FindRemedy = (
  finding: Finding | undefined,
  context: RemedyContext,
) => Promise<Remedy | Refusal | undefined> | Remedy | Refusal | undefined;

export interface ChosenRemedy {
  /** Undefined if there is no problem to repair. */
  readonly finding: Finding | undefined;
  readonly proposal: Remedy | Refusal | undefined;
  /** The key of the local member that the proposal is about. */
  readonly member?: string | undefined;
}
