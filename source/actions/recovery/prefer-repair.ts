/** If `repair` can do the work, a recovery guide prints its remedy or its choices, and no steps of its own. */

import { message } from '../../messages/message.js';
import { comment, fileLine } from '../../messages/script.js';
import { onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import { findMemberOnHost, hasSeveralLocal } from '../../triage/evidence/host/own-member.js';
import { startSentence } from '../../triage/result/finding.js';
import { isKubernetesLink } from '../../triage/result/links.js';
import { findChoiceFlag, type RepairAdvice } from '../../triage/result/repair-advice.js';
import type { RecoveryGuide } from './outline.js';

export const offersChoice = (advice: RepairAdvice | undefined, flag: string): boolean =>
  advice !== undefined && 'options' in advice && advice.options.some((each) => findChoiceFlag(each) === flag);

/** A guide with several procedures keeps them, because the choice between two clusters concerns all hosts. */
export function preferRepair(
  guide: RecoveryGuide,
  advice: RepairAdvice | undefined,
  evidence: ClusterEvidence,
): RecoveryGuide {
  const preferred = preferRemedy(mentionUnfinished(guide, advice), advice, evidence);
  const correction = advice?.finding.change?.correction;
  const [procedure, ...others] = preferred.ways;
  if (advice === undefined || correction === undefined || others.length > 0) {
    return preferred;
  }
  // The lines are comments, so that a pasted guide does not run them.
  const lines = correction.pastes.flatMap(({ place, lines: pasted }) => [
    comment(`${place}, without the #:`),
    ...pasted.map((line) => fileLine(`#${line}`)),
  ]);
  const steps = [{ text: `Here: ${correction.text}`, lines }];
  const second = procedure?.steps ?? [
    {
      text: 'Here: this shows how to take the whole edit out',
      lines: [onExamined('repair')],
    },
  ];
  const title = 'Keep the edit with step 1. Continue only if that does not help';
  return {
    ...preferred,
    first: [...preferred.first, `${startSentence(advice.finding.title)}.`],
    ways: [{ title, steps: [...steps, ...second] }],
  };
}

/** A guide without a procedure is about an etcd that works, and so has not examined what else a repair may concern. */
function mentionUnfinished(guide: RecoveryGuide, advice: RepairAdvice | undefined): RecoveryGuide {
  if (advice?.note === undefined || guide.ways.length === 0) {
    return guide;
  }
  const command = onExamined('repair', ...(advice.flags ?? []));
  const way = 'steps' in advice ? message` For its plan, run ${command}.` : '';
  return { ...guide, first: [message`${advice.note}.${way}`, ...guide.first] };
}

function preferRemedy(
  guide: RecoveryGuide,
  advice: RepairAdvice | undefined,
  evidence: ClusterEvidence,
): RecoveryGuide {
  if (
    advice?.finding.link === undefined ||
    isKubernetesLink(advice.finding.link) ||
    guide.ways.length !== 1 ||
    // The other procedures may lose less than the choice of an unfinished repair.
    advice.flags?.length
  ) {
    return guide;
  }
  if ('steps' in advice) {
    const lines = [...advice.steps.map(({ text }) => comment(`- ${text}`)), onExamined('repair')];
    const text = hasSeveralLocal(evidence)
      ? 'Here: this shows its plan, and asks first'
      : 'Here: this shows its plan, asks first, and says what is left to do on other hosts';
    return { ...guide, ways: [{ title: advice.title, steps: [{ text, lines }] }] };
  }
  const own = findMemberOnHost(evidence);
  const hasNewestData = guide.best === undefined || (own !== undefined && guide.best === memberLabel(own));
  // The procedure for several local members has made the choice already.
  if (!hasNewestData || !offersChoice(advice, '--from') || hasSeveralLocal(evidence)) {
    return guide;
  }
  // The choices are comments, so that a pasted guide gives up no write.
  const steps = advice.options.map((option) => ({
    text: option.text,
    lines: option.commands.map((each) => (findChoiceFlag(option) === undefined ? each : comment(each))),
  }));
  return { ...guide, ways: [{ title: 'Take the first of these choices that is possible', steps }] };
}
