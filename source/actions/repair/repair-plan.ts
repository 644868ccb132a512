/** Joins a remedy, and the plan of the command that it runs, into one plan. */

import { hostname } from 'node:os';
import { safeText } from '../../base/text/safe-text.js';
import { capitalize, dropPeriod } from '../../base/text/sentence.js';
import { listStepEffects, toCommand } from '../../etcd/distributions/steps/remedy-step.js';
import { formatForRoot } from '../../messages/command-text.js';
import { editProse, joinTexts, message, type Text } from '../../messages/message.js';
import { comment } from '../../messages/script.js';
import { hostCommand, onExamined, shellCommand } from '../../messages/typed-command.js';
import { formatFacts } from '../../triage/evidence/facts.js';
import { findHostEtcd, findLocal } from '../../triage/evidence/host/own-member.js';
import type { PlanHost } from '../plans/effects/host/context.js';
import {
  type HostStep,
  listAcceptingFlags,
  listNewDoubts,
  type PlanCheck,
  type PlanDraft,
  type PlanResult,
} from '../plans/plan.js';
import { adoptOrder } from '../plans/plan-change.js';
import { cautionCheck, failCheck, passCheck } from '../plans/plan-checks.js';
import { formatArguments, hasChoice } from './choices.js';
import { clusterLockName, needsClusterLock } from './cluster-lock.js';
import type { Journal } from './journal.js';
import { beginSequel, countSteps } from './journal.js';
import { listSequelSteps, nameOwnData, onMember, toOtherMember } from './local-members.js';
import type { Remedy, RemedyContext, RemedyStep } from './remedy.js';
import { hasReplacedData, replacesData } from './resume.js';
import { describeCondition, type RepairPorts, runStep, type StepTask } from './run-step.js';
import { checkSharedDisks } from './shared-disks.js';
import { findUndo, isRestart, predictProgress } from './undo.js';

export interface Repair {
  readonly journal: Journal;
  readonly isResumed: boolean;
  /** The steps that are left. */
  readonly steps: readonly RemedyStep[];
  /** The step of `findPreviewedStep`, with the plan of its command. */
  readonly preview: { readonly step: RemedyStep; readonly planned: PlanResult } | undefined;
}

/**
 * Returns the first step that runs etcdscope, if its own plan can be made now. After a step that starts etcd or waits
 * for it, a plan would depend on the result of that step.
 */
export function findPreviewedStep(steps: readonly RemedyStep[]): RemedyStep | undefined {
  const isRescue = steps.some(({ command }) => command.words[0] === 'rescue');
  const first = steps.find(
    ({ command, etcd, until }) =>
      // A restore removes the other members first, but the plan of `rescue` is the plan that shows the backup and the
      // losses.
      (command.program === 'etcdscope' && !(isRescue && command.words[0] === 'member')) ||
      etcd === 'starts' ||
      until?.kind.startsWith('member-'),
  );
  return first?.command.program === 'etcdscope' ? first : undefined;
}

/** Adds the place of the old data, which only the plan of `rescue` or `rejoin` knows. */
export function addKeptData(journal: Journal, preview: Repair['preview']): Journal {
  const steps = preview?.planned.kind === 'plan' ? preview.planned.plan.steps : [];
  return {
    ...journal,
    keptData: steps.find((step) => step.kind === 'replace-data')?.kept ?? journal.keptData,
  };
}

/**
 * A nested command makes its plan again when its step runs. Returns the risk in that plan that the operator has not
 * confirmed.
 */
export function explainUnconfirmed(plan: PlanDraft, previewed: PlanResult | undefined): Text | undefined {
  const confirmed = previewed?.kind === 'plan' ? previewed.plan : undefined;
  if ((plan.salvage?.keysAtRisk ?? -1) > (confirmed?.salvage?.keysAtRisk ?? -1)) {
    return 'the data has more damage than the confirmed plan has shown, and writes would be lost';
  }
  const [unconfirmed] = listNewDoubts(plan, confirmed);
  if (unconfirmed !== undefined) {
    return message`the confirmed plan did not show this: ${unconfirmed.text}`;
  }
  return confirmed?.clusterId && confirmed.clusterId !== plan.clusterId
    ? 'the cluster is not the cluster of the confirmed plan'
    : undefined;
}

export const describeDiagnosedHost = ({
  etcd,
  kubernetes,
  host,
  environment,
  choices,
}: RemedyContext): PlanHost => ({
  files: host,
  environment,
  etcd: findHostEtcd(etcd),
  cluster: etcd,
  kubernetes,
  hasChoice: hasChoice(choices),
});

/** @param checks further checks: whether this process can repair, and what happens to an earlier repair */
export function planRepair(
  repair: Repair,
  context: RemedyContext,
  checks: readonly PlanCheck[],
  ports: RepairPorts,
): PlanDraft {
  const { journal, isResumed, preview } = repair;
  const { remedy, directory } = journal;
  const steps = [...repair.steps, ...listSequelSteps(remedy)];
  const { etcd } = context;
  const nested = preview?.planned.kind === 'plan' ? preview.planned.plan : undefined;
  const [dataStep] = nested?.steps.flatMap((step) => (step.kind === 'replace-data' ? [step] : [])) ?? [];
  const usesDirectory = steps.some(({ command }) => command.words.some((word) => word.includes(directory)));
  const planSteps = repair.steps.map((step) =>
    createStep(step, journal, ports, step === preview?.step ? nested : undefined),
  );
  return {
    action: 'repair',
    title: isResumed ? `Continue the repair: ${remedy.title}` : remedy.title,
    ...describeFindings(repair, context, nested),
    ...(nested?.salvage && { salvage: nested.salvage }),
    edits: remedy.edits,
    instead: describeCorrection(repair),
    happens: [
      ...(needsClusterLock(steps, context)
        ? [`First it takes the lock ${clusterLockName} in etcd, so that one master is repaired at a time.`]
        : []),
      ...steps.flatMap((step, index) => [
        `${index + 1}. ${dropPeriod(step.text)}.`,
        ...(step === preview?.step ? (nested?.happens ?? []).map((text) => message`- ${text}`) : []),
      ]),
      'Then triage runs again, and checks the result.',
      ...(repair.steps.some(replacesData) && journal.earlierSteps === undefined
        ? [
            'If the repair fails before the data is replaced, it starts again what it has stopped, if that is safe.',
          ]
        : []),
    ],
    sameAs: [
      ...(usesDirectory ? [hostCommand('mkdir', '-p', '-m', '700', directory)] : []),
      ...steps.flatMap((step) => [
        ...(step.writes === undefined ? [] : [step.writes.sameAs]),
        toCommand(step),
        ...(step.until === undefined ? [] : [shellCommand(`# wait until ${describeCondition(step.until)}`)]),
      ]),
    ],
    ...(remedy.afterwards?.length && {
      start: remedy.afterwards.flatMap(({ text, commands }) => [
        comment(message`Afterwards. ${editProse(text, -1, dropPeriod)}`),
        ...commands,
      ]),
    }),
    ...describeAcceptance(journal, nested),
    checks: [
      ...checks,
      ...checkPreview(repair),
      ...checkSharedDisks({ ...remedy, steps: repair.steps }, etcd, dataStep?.databaseBytes),
      ...(remedy.cautions ?? []).map(cautionCheck),
    ],
    ...describeUndo(journal, nested),
    confirmation: safeText(findLocal(etcd)?.etcd?.name?.replace(/^default$/u, '') || hostname()),
    clusterId: etcd.clusterId ?? nested?.clusterId ?? 0n,
    evidence: undefined,
    host: describeDiagnosedHost({ ...context, choices: journal.choices }),
    steps: [...planSteps, ...createSequelSteps(journal, ports)],
  };
}

function createSequelSteps(journal: Journal, ports: RepairPorts): readonly HostStep[] {
  const sequel = beginSequel(journal);
  if (sequel === undefined) {
    return [];
  }
  const { steps, member = '' } = sequel.remedy;
  const own = steps.map((step) => ({
    ...createStep(step, sequel, ports, undefined),
    effects: listStepEffects(toOtherMember(step, member)),
  }));
  return [...own, ...createSequelSteps(sequel, ports)];
}

function describeAcceptance(
  { choices }: Journal,
  nested: PlanDraft | undefined,
): Pick<PlanDraft, 'next'> | undefined {
  const flags = listAcceptingFlags(nested?.checks ?? []);
  const command = onExamined('repair', ...formatArguments(choices), ...flags);
  return flags.length === 0 ? undefined : { next: [comment('Only if you accept that loss:'), command] };
}

function describeFindings(
  { journal, isResumed, steps }: Repair,
  { findings: [first], etcd }: RemedyContext,
  nested: PlanDraft | undefined,
): Pick<PlanDraft, 'found' | 'background'> {
  const { remedy, finding } = journal;
  const isDataReplaced = hasReplacedData(journal, steps);
  const problems = [
    ...(isResumed || first === undefined || first.code === finding?.code
      ? []
      : [`${dropPeriod(first.title)}. [${first.code}]`]),
    ...(finding === undefined
      ? []
      : [`${isResumed ? 'Before the repair: ' : ''}${dropPeriod(finding.title)}. [${finding.code}]`]),
  ];
  const progress = countSteps(journal, steps.length);
  const facts = formatFacts(finding?.evidence);
  const evidence = nested?.found ?? (facts && !isResumed ? [facts] : []);
  // A diff shows the problem better than its title does.
  const background = [
    ...(remedy.edits?.length ? problems : []),
    ...(nested?.found === undefined ? evidence : (nested.background ?? [])),
  ];
  return {
    found: [
      ...problems,
      ...evidence,
      ...(isResumed ? [`Steps done: ${progress.doneSteps} of ${progress.steps}.`] : []),
      ...(isDataReplaced ? [`${capitalize(nameOwnData(etcd))} is already replaced.`] : []),
    ],
    background: remedy.steps.some(replacesData) ? [] : background,
  };
}

function describeCorrection({ journal: { remedy, finding }, isResumed }: Repair): Text | undefined {
  const correction = isResumed ? undefined : remedy.edits && finding?.change?.correction;
  const where = correction?.pastes.length
    ? message`. For the lines to paste, run ${onExamined('triage')}`
    : '';
  return correction && message`To keep your edit, ${correction.text}${where}`;
}

function describeUndo(
  journal: Journal,
  nested: PlanDraft | undefined,
): Pick<PlanDraft, 'undo' | 'undoCommands'> {
  if (listSequelSteps(journal.remedy).some(replacesData)) {
    return {
      undo: 'Each member keeps its old data in a directory before-* in its data directory. There is no way back once a member has joined.',
      undoCommands: [],
    };
  }
  const { text, commands = [] } = findUndo(journal, predictProgress(journal)) ?? {};
  const sentences = [
    !journal.remedy.steps.some(replacesData) && nested?.undo,
    journal.kept.length > 0 && 'Each file is copied before it is changed.',
    ...(journal.earlier ?? []).map(({ keeps }) => keeps && `${keeps}.`),
    text && `${text}${commands.length > 0 ? ':' : '.'}`,
  ];
  return {
    undo:
      joinTexts(
        sentences.flatMap((sentence) => sentence || []),
        ' ',
      ) || 'No file is edited, moved or removed.',
    undoCommands: commands,
  };
}

function checkPreview({ journal, steps, preview }: Repair): readonly PlanCheck[] {
  const planned = preview?.planned;
  if (planned?.kind !== 'plan') {
    return planned === undefined
      ? []
      : [(planned.kind === 'refused' ? failCheck : passCheck)(planned.reason)];
  }
  const isStopped = steps.some(({ etcd }) => etcd === 'stops');
  const needsChoice = planned.plan.salvage?.keysAtRisk !== undefined && !hasChoice(journal.choices);
  return [
    ...planned.plan.checks.filter(({ asksForStop }) => !(asksForStop && isStopped)),
    ...(needsChoice
      ? [
          failCheck(
            'the damaged data lacks writes: add --new-cluster to continue without them, or --from BACKUP',
          ),
        ]
      : []),
  ];
}

/** The flags of `rejoin` follow from the member's log, which differs between two crashes. Its plan does not. */
function signStep(step: RemedyStep, nested: PlanDraft | undefined): string | undefined {
  if (isRestart(step)) {
    return undefined;
  }
  const data = nested?.steps.find((each) => each.kind === 'replace-data');
  return JSON.stringify(
    replacesData(step) ? [step.text, data?.signature] : [step.command.words, step.writes?.text],
  );
}

/** @param nested the plan of the step's command, if it could be made */
function createStep(
  step: RemedyStep,
  journal: Journal,
  ports: RepairPorts,
  nested: PlanDraft | undefined,
): HostStep {
  // A resumed repair may stop etcd again, with an earlier step. That must not move the journal back.
  const next = Math.max(journal.step, journal.remedy.steps.indexOf(step) + 1);
  return toHostStep(step, signStep(step, nested), async (task) => {
    const result = await onMember(journal.remedy.member, () => runStep(step, ports, task));
    const done = { ...journal, step: next, hasFailed: false, updatedAtMs: ports.nowMs() };
    await ports.record((next === journal.remedy.steps.length && beginSequel(done)) || done);
    return result;
  });
}

/** Members that are down are removed first, so the order of the removals changes when a member flaps. */
const isRemoval = ({ command: { words } }: RemedyStep): boolean =>
  words[0] === 'member' && words[1] === 'remove';

/** The runner removes the members in the order of the newest plan, and the journal must record what runs. */
export function adoptRemovals(journal: Journal, latest: Remedy): Journal {
  const steps = adoptOrder(journal.remedy.steps, latest.steps, isRemoval);
  const { removedMembers } = latest;
  return { ...journal, remedy: { ...journal.remedy, steps, ...(removedMembers && { removedMembers }) } };
}

/** @param run returns a sentence about the result */
export const toHostStep = (
  step: RemedyStep,
  signature: HostStep['signature'],
  run: (task: StepTask) => Promise<string>,
): HostStep => ({
  kind: 'host-command',
  effects: listStepEffects(step),
  text: capitalize(step.text),
  command: formatForRoot(step.command),
  signature,
  isUnordered: isRemoval(step),
  perform: async (stop, onWait) => ({ outcome: 'done', message: await run({ stop, onWait }) }),
});
