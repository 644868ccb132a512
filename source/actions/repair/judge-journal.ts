/** The only judge of an unfinished repair. `repair` acts on its result, and triage prints what `repair` will do. */

import { safeText } from '../../base/text/safe-text.js';
import { findOperation } from '../../etcd/distributions/steps/operations.js';
import { controlPlane } from '../../etcd/distributions/steps/pods.js';
import { listStepEffects } from '../../etcd/distributions/steps/remedy-step.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { dropIfUnread } from '../../host/failed-reads.js';
import { readDataVersion } from '../../host/last-write.js';
import { readIds } from '../../host/member-data/stored-ids.js';
import { findValue } from '../../host/probe-result.js';
import { findProcessStart, startSlackMs } from '../../host/process-start.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isInState } from '../../triage/evidence/cluster/member-state.js';
import { findLoginRefusal, hasQuorum, isQuorumLost } from '../../triage/evidence/cluster/quorum.js';
import { findDownMember } from '../../triage/evidence/host/down-member.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  findViewByKey,
  listLocalViews,
} from '../../triage/evidence/host/own-member.js';
import { hasRivalQuorum } from '../../triage/evidence/split-brain/rival-quorum.js';
import { formatChoices, hasChoice } from './choices.js';
import { listBreaks } from './choose-remedy.js';
import { checkFiles } from './file-conditions.js';
import type { Journal } from './journal.js';
import { beginSequel } from './journal.js';
import { findLaterEdit } from './kept-files.js';
import { focusOn, onMember } from './local-members.js';
import { isLastingCause } from './remedies/data-steps.js';
import type { Condition, RemedyContext, RemedyStep } from './remedy.js';
import {
  actsOnOtherMember,
  changesContent,
  changesMembers,
  changesState,
  createsCluster,
  explainStale,
  hasReplacedData,
  listRemainingSteps,
  replacesData,
} from './resume.js';

/** Each reason is a clause that follows "because". */
export type Judgement = {
  readonly journal: Journal;
  readonly remaining: readonly RemedyStep[];
  /** True if a remaining step discards writes, and etcd may have written to its data since the interruption. */
  readonly losesLaterWrites: boolean;
} & (
  | { readonly kind: 'continues' }
  /** The goal of the repair stands, but its next step cannot run. */
  | { readonly kind: 'blocked'; readonly reason: string }
  /** The repair was planned for a state that has passed. */
  | { readonly kind: 'stale'; readonly reason: string }
);

/** @param context has the flags with which `repair` is run now */
export async function judgeJournal(
  journal: Journal,
  context: RemedyContext,
  nowMs: number,
): Promise<Judgement> {
  const { member } = journal.remedy;
  const judgement = await onMember(member, () => judgeSteps(journal, focusOn(context, member), nowMs));
  const sequel = judgement.remaining.length === 0 ? beginSequel(journal) : undefined;
  return sequel === undefined || judgement.kind !== 'continues'
    ? judgement
    : judgeJournal(sequel, context, nowMs);
}

async function judgeSteps(journal: Journal, context: RemedyContext, nowMs: number): Promise<Judgement> {
  const { etcd, choices, findings } = context;
  const holds = async (condition: Condition) => (await checkCondition(condition, context)) === true;
  const undone = await listRemainingSteps(journal, { holds });
  const remaining = await omitNeedlessRestarts(journal, undone, context, nowMs);
  const hasWritten = remaining.some(discardsWrites) && (await mayHaveWritten(journal, context));
  const losesLaterWrites = hasWritten || (await hasSequelWritten(journal, context));
  const common = { journal, remaining, losesLaterWrites };
  // Without the flags, only the data that the operator has given up may be replaced.
  const isUnconfirmed = losesLaterWrites && hasChoice(journal.choices) && !hasChoice(choices);
  const stale =
    explainOtherMember(journal, context) ??
    explainStale(journal, remaining, {
      choices,
      // A member can be down without a finding, if the reason is unknown.
      isHealthy: listBreaks(findings).length === 0 && !hasDownMember(etcd),
      isServing: isServing(etcd),
      hasRival: hasRivalQuorum(etcd),
      nowMs,
    }) ??
    (isUnconfirmed ? 'a member has run on its old data since' : undefined) ??
    (await explainOtherState(journal, remaining, context));
  if (stale !== undefined) {
    return { ...common, kind: 'stale', reason: stale };
  }
  const obstacle = await explainObstacle(journal, remaining, context);
  return obstacle === undefined
    ? { ...common, kind: 'continues' }
    : { ...common, kind: 'blocked', reason: obstacle };
}

const hasDownMember = (evidence: ClusterEvidence): boolean => listLocalViews(evidence).some(findDownMember);

function explainOtherMember(
  { remedy: { member }, choices }: Journal,
  context: RemedyContext,
): string | undefined {
  const { dataDirectory } = context.choices;
  if (member !== undefined && findViewByKey(context.etcd, member) === undefined) {
    return `${safeText(member)} is gone`;
  }
  const own = [undefined, choices.dataDirectory, findLocal(context.etcd)?.etcd?.dataDirectory];
  return own.includes(dataDirectory) ? undefined : 'it was started for another member';
}

/** Lists the plans that may run. The first plan whose checks pass is the repair. */
export function orderPlans(
  judgement: Judgement | undefined,
  { choices }: RemedyContext,
): readonly ('new' | 'resumed')[] {
  if (judgement?.kind !== 'continues') {
    return ['new'];
  }
  // After a failure, the host may have another fault than before. The same choice must not be carried out twice.
  const prefersNew = judgement.journal.hasFailed && judgement.remaining.length > 0 && !hasChoice(choices);
  return prefersNew ? ['new', 'resumed'] : ['resumed', 'new'];
}

/** Without a new plan, a journal stays as long as it may be needed to bring the cluster back. */
export const canDropJournal = ({ etcd, findings, choices }: RemedyContext): boolean =>
  formatChoices(choices).length === 0 &&
  !hasDownMember(etcd) &&
  !listBreaks(findings).some(({ severity }) => severity === 'critical');

/** Undefined if it is unknown. A step checks its conditions again when it runs. */
async function checkCondition(
  condition: Condition,
  { etcd, host }: RemedyContext,
): Promise<boolean | undefined> {
  switch (condition.kind) {
    case 'file-exists':
    case 'file-missing':
    case 'data-replaced':
      return dropIfUnread(() => checkFiles(condition, host)).catch(() => undefined);
    case 'etcd-runs':
    case 'etcd-stopped':
      return (findDownMember(etcd)?.isRunning !== false) === (condition.kind === 'etcd-runs');
    case 'member-responds':
      return isResponding(etcd);
    case 'member-serves':
      return isServing(etcd);
    case 'admin-accepted':
    case 'api-server-ready':
      return undefined;
  }
}

function isResponding(evidence: ClusterEvidence): boolean {
  return isInState(findMemberOnHost(evidence), 'responding', 'not-permitted');
}

/** etcd checks a login only after a quorum has responded. */
const mayHaveQuorum = (evidence: ClusterEvidence): boolean =>
  hasQuorum(evidence) || findLoginRefusal(evidence) !== undefined;

function isServing(evidence: ClusterEvidence): boolean {
  const member = findMemberOnHost(evidence);
  const status = findValue(member?.status);
  const isCutOff = status !== undefined && status.leader === undefined;
  return isResponding(evidence) && mayHaveQuorum(evidence) && !member?.isLearner && !isCutOff;
}

const discardsWrites = (step: RemedyStep): boolean =>
  listStepEffects(step).some(({ kind }) => kind === 'starts-on-data') || replacesData(step);

/** Also true if the journal does not know the state of the data. */
async function mayHaveWritten(
  { dataVersion }: Pick<Journal, 'dataVersion'>,
  { etcd, host }: RemedyContext,
): Promise<boolean> {
  const current = await readDataVersion(host, findHostEtcd(etcd));
  return current === undefined ? findDownMember(etcd)?.data !== 'empty' : current !== dataVersion;
}

async function hasSequelWritten({ remedy }: Journal, context: RemedyContext): Promise<boolean> {
  const written = (remedy.sequels ?? [])
    .filter(({ steps }) => steps.some(discardsWrites))
    .map(({ member, dataVersion }) => mayHaveWritten({ dataVersion }, focusOn(context, member)));
  return (await Promise.all(written)).includes(true);
}

/** Says what has changed on this host or in its cluster, so that the steps would not do what their plan has shown. */
async function explainOtherState(
  journal: Journal,
  remaining: readonly RemedyStep[],
  context: RemedyContext,
): Promise<string | undefined> {
  const { etcd, host } = context;
  const { remedy, choices } = journal;
  if (remaining.some(createsCluster) && hasQuorum(etcd)) {
    return 'the other members have a quorum';
  }
  const backup = remaining.some(createsCluster) ? choices.backup : undefined;
  if (backup !== undefined && !isS3Url(backup) && (await dropIfUnread(() => host.exists(backup))) === false) {
    return `${safeText(backup)} is gone`;
  }
  if (await isBuiltDataGone(journal, remaining, context)) {
    return 'the data that it has built is no longer in place';
  }
  if (
    journal.step === 0 &&
    journal.earlierSteps === undefined &&
    remaining.length === remedy.steps.length &&
    isProblemGone(journal, context)
  ) {
    return 'its problem is gone';
  }
  const edited = await findLaterEdit(journal, remaining, host);
  return edited && `${safeText(edited)} was changed since`;
}

/** The other local members give up their data for the new cluster, and would join any cluster that has taken its place. */
async function isBuiltDataGone(
  journal: Journal,
  remaining: readonly RemedyStep[],
  context: RemedyContext,
): Promise<boolean> {
  const { member, steps } = journal.first ?? journal.remedy;
  const built = steps.find(createsCluster)?.doneIf;
  const isBuilt = journal.first !== undefined || hasReplacedData(journal, remaining);
  if (built === undefined || !isBuilt) {
    return false;
  }
  if (member !== undefined && findViewByKey(context.etcd, member) === undefined) {
    return true;
  }
  return (await onMember(member, () => checkCondition(built, context))) === false;
}

/** A program that crashes again and again has another finding in each phase, but its link stays broken. */
const isProblemGone = ({ finding, choices }: Journal, { findings }: RemedyContext): boolean =>
  finding !== undefined &&
  !hasChoice(choices) &&
  !findings.some(({ code, link }) => code === finding.code || (link !== undefined && link === finding.link));

const needsEtcd = ({ etcd, until }: RemedyStep): boolean =>
  etcd === 'starts' || ['etcd-runs', 'member-responds', 'member-serves'].includes(until?.kind ?? '');

/** Says why the next step would fail. */
async function explainObstacle(
  journal: Journal,
  remaining: readonly RemedyStep[],
  { etcd: evidence, host }: RemedyContext,
): Promise<string | undefined> {
  const next = remaining.find((step) => step.etcd !== 'stops' && !actsOnOtherMember(step));
  if (next === undefined) {
    return undefined;
  }
  // With --join, the quorum of another cluster counts, which only the plan of `rejoin` examines.
  const isRejoin = replacesData(next) && !hasChoice(journal.choices);
  if ((changesMembers(next) || isRejoin) && !mayHaveQuorum(evidence)) {
    return 'its next step needs a quorum, and there is none';
  }
  const down = findDownMember(evidence);
  // A new cluster needs no other member, and a member that is still stopped may complete the quorum.
  const awaitsOthers = down?.isRunning !== false && !journal.remedy.steps.some(createsCluster);
  if (next.until?.kind === 'member-serves' && awaitsOthers && isQuorumLost(evidence)) {
    return 'its next step waits for a quorum, which is lost';
  }
  if (down === undefined || remaining.some(changesContent) || !remaining.some(needsEtcd)) {
    return undefined;
  }
  // After `rejoin`, a member has only a WAL.
  const isEmpty = down.data === 'empty' && (await readIds(host, down.etcd)) === undefined;
  if (isEmpty && !remaining.some(({ isFirstStart }) => isFirstStart)) {
    return 'this host’s member has no data to start on';
  }
  if (down.data === 'unlisted' && hasQuorum(evidence)) {
    return 'this host’s member was removed from the cluster';
  }
  // Until a start was tried, the log shows the causes that the repair has removed.
  const cause = down.causes.find(
    (each) => isLastingCause(each) && !['self-repair', 'unknown'].includes(each.concerns),
  );
  return journal.hasFailed && needsEtcd(next) && cause !== undefined
    ? `etcd does not start: ${cause.title}`
    : undefined;
}

const findEndedProgram = ({ command }: RemedyStep): string | undefined =>
  controlPlane.find((program) => program === findOperation(command, 'end-process')?.program);

const endsEtcd = (step: RemedyStep): boolean =>
  step.etcd === 'stops' || findOperation(step.command, 'end-process')?.program === 'etcd';

/**
 * Keeps a resumed repair from ending programs that have recovered since its interruption.
 * Readiness alone does not make a restart needless: a process that is older than the repair's changes still has the old
 * certificates, or a cache of the old data.
 */
export async function omitNeedlessRestarts(
  { remedy, step: first, updatedAtMs }: Journal,
  remaining: readonly RemedyStep[],
  { kubernetes, etcd, host }: RemedyContext,
  nowMs: number,
): Promise<readonly RemedyStep[]> {
  if (kubernetes?.hostApiServer?.readiness.kind !== 'ready' || remaining.some(changesState)) {
    return remaining;
  }
  // The API server may be ready with the members of other hosts.
  const isMemberUp = findDownMember(etcd) === undefined;
  // A step that is done but not recorded may be later than the journal.
  const hasLaterChange = remedy.steps.slice(first).some((step) => changesState(step) || endsEtcd(step));
  const isNeedless = async (step: RemedyStep): Promise<boolean> => {
    const program = findEndedProgram(step);
    if (step.isOnlyForSpeed) {
      return isMemberUp || program !== undefined;
    }
    const startedAtMs =
      program === undefined || hasLaterChange ? undefined : await findProcessStart(host, program, nowMs);
    return startedAtMs !== undefined && startedAtMs > updatedAtMs + startSlackMs;
  };
  const needless = await Promise.all(remaining.map(isNeedless));
  return remaining.filter((_, at) => !needless[at]);
}
