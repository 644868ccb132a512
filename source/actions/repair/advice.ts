/** Tells triage and the inspector what `repair` would do, so that they print its steps and no others. */

import { formatCount } from '../../base/text/quantities.js';
import { listStepEffects } from '../../etcd/distributions/steps/remedy-step.js';
import { observe } from '../../host/observe.js';
import { findValue } from '../../host/probe-result.js';
import { joinTexts, message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import type { Finding } from '../../triage/result/finding.js';
import { isOfOtherHosts, type RepairAdvice } from '../../triage/result/repair-advice.js';
import { hasTrait } from '../../triage/result/traits.js';
import { deriveHostChecks } from '../plans/effects/derive-checks.js';
import { failedChecks, listDoubts } from '../plans/plan.js';
import { formatArguments, formatChoices, noChoices } from './choices.js';
import { chooseRemedy, hasOtherRoot, prepareRepair } from './choose-remedy.js';
import { explainGaps } from './gaps.js';
import { type Journal, nameRepairDirectory, readJournal } from './journal.js';
import { canDropJournal, type Judgement, judgeJournal, orderPlans } from './judge-journal.js';
import { focusOn, listLocalEtcds, listSequelSteps } from './local-members.js';
import { explainMissingInput } from './missing-input.js';
import { type Remedy, type RemedyContext, type RepairContext, refuse } from './remedy.js';
import { describeDiagnosedHost } from './repair-plan.js';
import { needsChoices } from './resume.js';

/** This is enough for a host that is short of CPU. The limit keeps a hung disk from blocking the output of the findings. */
const timeoutMs = 15_000;

/** Undefined without root, because `repair` would refuse. The findings then keep their own advice. */
export const adviseCaller: typeof findRepairAdvice = async (examined, given, nowMs) =>
  process.geteuid?.() === 0 ? findRepairAdvice(examined, given, nowMs) : undefined;

/** Undefined if `repair` has nothing to offer, or its plan would be refused for more than a missing program. Never rejects. */
export function findRepairAdvice(
  examined: Examined,
  given: Pick<RemedyContext, 'host' | 'environment'>,
  nowMs: number,
): Promise<RepairAdvice | undefined> {
  const context = prepareRepair(examined, {
    ...given,
    choices: noChoices,
    directory: nameRepairDirectory(given.environment, nowMs),
  });
  return observe('the choice of a remedy', advise(context, nowMs), timeoutMs).then(findValue);
}

async function advise(context: RepairContext, nowMs: number): Promise<RepairAdvice | undefined> {
  if (hasOtherRoot(context.environment)) {
    return undefined;
  }
  const unfinished = findValue(context.etcd.host?.repair);
  if (unfinished === undefined || 'unreadableJournal' in unfinished) {
    return adviseRemedy(context, nowMs);
  }
  const journal =
    unfinished.processId === undefined
      ? await readJournal(context.environment, listLocalEtcds(context.etcd))
      : undefined;
  return journal && adviseOnJournal(journal, context, nowMs);
}

/** Advises the flags of the journal only if they give up no more than the operator has agreed to. */
async function adviseOnJournal(
  journal: Journal,
  context: RepairContext,
  nowMs: number,
): Promise<RepairAdvice | undefined> {
  const { headline, findings } = context.examined;
  const finding = findings.find(({ code }) => code === 'repair-unfinished') ?? headline;
  if (finding === undefined) {
    return undefined;
  }
  const repeated = { ...context, choices: journal.choices };
  const ofFlags = await judgeJournal(journal, repeated, nowMs);
  const needsFlags = formatChoices(journal.choices).length > 0 && needsChoices(journal, ofFlags.remaining);
  if (!needsFlags) {
    const judgement = await judgeJournal(journal, context, nowMs);
    return (
      (await advisePlan(judgement, finding, context, nowMs)) ?? adviseWithoutPlan(judgement, finding, context)
    );
  }
  const mayRepeat = ofFlags.kind !== 'stale' && !ofFlags.losesLaterWrites;
  const advice = mayRepeat ? await advisePlan(ofFlags, finding, repeated, nowMs) : undefined;
  if (advice !== undefined && 'steps' in advice) {
    return { ...advice, flags: formatArguments(journal.choices) };
  }
  // Without the flags, the journal is stale.
  const abandoned = { ...ofFlags, kind: 'stale', reason: explainAbandonment(ofFlags) } as const;
  return (
    (await advisePlan(abandoned, finding, context, nowMs)) ?? adviseWithoutPlan(abandoned, finding, context)
  );
}

function explainAbandonment(judgement: Judgement): string {
  if (judgement.kind === 'stale' || (judgement.kind === 'blocked' && !judgement.losesLaterWrites)) {
    return judgement.reason;
  }
  return judgement.losesLaterWrites ? 'etcd may have taken writes since' : 'a check of its steps fails';
}

function describeJudgement(judgement: Judgement): string {
  return judgement.kind === 'continues'
    ? 'A new plan replaces the unfinished repair, because it cannot continue as it was planned'
    : `The unfinished repair does not continue, because ${judgement.reason}`;
}

/** Returns the first plan whose checks pass, as `repair` chooses it, or else the refusal of a new plan. */
async function advisePlan(
  judgement: Judgement,
  unfinished: Finding,
  context: RepairContext,
  nowMs: number,
): Promise<RepairAdvice | undefined> {
  const { journal, remaining } = judgement;
  let refusal: RepairAdvice | undefined;
  for (const kind of orderPlans(judgement, context)) {
    if (kind === 'resumed' && remaining.length === 0) {
      const text = 'Here: check the result, and end the repair';
      return { finding: unfinished, ...refuse('the unfinished repair needs no further step', text) };
    }
    if (kind === 'resumed') {
      const rest = {
        ...journal.remedy,
        title: `Continue the repair: ${journal.remedy.title}`,
        steps: remaining,
      };
      const advice = await checkRemedy(rest, unfinished, { ...context, choices: journal.choices }, nowMs);
      if (advice !== undefined && 'steps' in advice) {
        const left = formatCount(advice.steps.length, 'step');
        return { ...advice, note: `The unfinished repair can continue, with ${left}` };
      }
      refusal ??= advice;
      continue;
    }
    const fresh = await adviseRemedy(context, nowMs);
    const finding = context.examined.headline === unfinished ? unfinished : fresh?.finding;
    const advice = fresh && finding && { ...fresh, finding, note: describeJudgement(judgement) };
    if (advice !== undefined && 'steps' in advice) {
      return advice;
    }
    refusal ??= judgement.kind === 'continues' || canDropJournal(context) ? undefined : advice;
  }
  return refusal;
}

function adviseWithoutPlan(
  judgement: Judgement,
  finding: Finding,
  context: RepairContext,
): RepairAdvice | undefined {
  if (judgement.kind === 'continues') {
    return undefined;
  }
  const text = canDropJournal(context)
    ? 'Here: drop it. This changes neither etcd nor its data'
    : 'Here: see the problem that is left, and its steps';
  return { finding, ...refuse(describeJudgement(judgement), text) };
}

async function adviseRemedy(context: RepairContext, nowMs: number): Promise<RepairAdvice | undefined> {
  const { headline } = context.examined;
  const { finding, proposal } = await explainMissingInput(await chooseRemedy(context), context);
  if (finding === undefined || proposal === undefined || isOfOtherHosts(finding, context.etcd)) {
    return undefined;
  }
  const effects = 'steps' in proposal ? proposal.steps.flatMap(listStepEffects) : [];
  const isOfHeadline =
    finding === headline ||
    // One remedy replaces all certificates that are due, whichever of them breaks the first link.
    (hasTrait(headline, 'about-expiry') && effects.some(({ kind }) => kind === 'writes-certificates')) ||
    (finding.link === headline?.link && finding.severity === 'critical' && !finding.change) ||
    (finding.cause !== undefined && finding.cause === headline?.cause);
  const about = isOfHeadline && headline !== undefined ? headline : finding;
  if ('reason' in proposal) {
    return proposal.options.length === 0 ? undefined : { finding: about, ...proposal };
  }
  return checkRemedy(proposal, about, context, nowMs);
}

async function checkRemedy(
  remedy: Remedy,
  finding: Finding,
  context: RepairContext,
  nowMs: number,
): Promise<RepairAdvice | undefined> {
  const steps = [...remedy.steps, ...listSequelSteps(remedy)];
  // Triage skips the check of kubeadm's configuration, because that check runs kubeadm.
  const checked = steps.flatMap(listStepEffects).filter(({ kind }) => kind !== 'configures-kubeadm');
  const signal = AbortSignal.timeout(timeoutMs);
  const check = (some: typeof checked) =>
    deriveHostChecks({
      ...describeDiagnosedHost(focusOn(context, remedy.member)),
      effects: some,
      signal,
      nowMs,
    });
  const checks = await check(checked);
  if (failedChecks(checks).length === 0) {
    const doubts = [...listDoubts({ checks }).map(({ text }) => text), explainGaps(context) ?? []].flat();
    return { finding, ...remedy, steps, doubts };
  }
  const missing = failedChecks(await check(checked.filter(({ kind }) => kind === 'runs-program')));
  return missing.length < failedChecks(checks).length
    ? undefined
    : {
        finding,
        reason: message`repair has the remedy “${remedy.title}”, but ${joinTexts(
          missing.map(({ text }) => text),
          '; ',
        )}`,
        options: [{ text: 'Then run', commands: [onExamined('repair')] }],
      };
}
