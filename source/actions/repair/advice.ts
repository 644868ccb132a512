/** Tells triage and the inspector what `repair` would do, so that they print its steps and no others. */

import { listStepEffects } from '../../etcd/distributions/steps/remedy-step.js';
import { joinTexts, message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { observe } from '../../triage/collect/observe.js';
import { findValue } from '../../triage/etcd/probe-result.js';
import type { Examined } from '../../triage/observations.js';
import { isOfOtherHosts, type RepairAdvice } from '../../triage/repair-advice.js';
import { hasTrait } from '../../triage/traits.js';
import { deriveHostChecks } from '../plans/effects/derive-checks.js';
import { failedChecks, listDoubts } from '../plans/plan.js';
import { noChoices } from './choices.js';
import { chooseRemedy, hasOtherRoot, prepareRepair } from './choose-remedy.js';
import { explainGaps } from './gaps.js';
import { nameRepairDirectory } from './journal.js';
import { explainMissingInput } from './missing-input.js';
import type { RemedyContext, RepairContext } from './remedy.js';
import { describeDiagnosedHost } from './repair-plan.js';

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
  const { headline } = context.examined;
  // An unfinished repair continues with the steps of its journal.
  if (headline?.rule === 'repair' || hasOtherRoot(context.environment)) {
    return undefined;
  }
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
  // Triage skips the check of kubeadm's configuration, because that check runs kubeadm.
  const checked = effects.filter(({ kind }) => kind !== 'configures-kubeadm');
  const signal = AbortSignal.timeout(timeoutMs);
  const check = (some: typeof effects) =>
    deriveHostChecks({ ...describeDiagnosedHost(context), effects: some, signal, nowMs });
  const checks = await check(checked);
  if (failedChecks(checks).length === 0) {
    const doubts = [...listDoubts({ checks }).map(({ text }) => text), explainGaps(context) ?? []].flat();
    return { finding: about, ...proposal, doubts };
  }
  const missing = failedChecks(await check(checked.filter(({ kind }) => kind === 'runs-program')));
  return missing.length < failedChecks(checks).length
    ? undefined
    : {
        finding: about,
        reason: message`repair has the remedy “${proposal.title}”, but ${joinTexts(
          missing.map(({ text }) => text),
          '; ',
        )}`,
        options: [{ text: 'Then run', commands: [onExamined('repair')] }],
      };
}
