/** Passes on what the journal of an unfinished repair knows, when a new plan takes its place. */

import { safeText } from '../../base/text/safe-text.js';
import { listStoppedUnits } from '../../etcd/distributions/steps/units.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, doubtCheck } from '../plans/plan-checks.js';
import { formatArguments, formatChoices, hasChoice, isSameChoice } from './choices.js';
import type { EarlierRepair, Journal } from './journal.js';
import type { Judgement } from './judge-journal.js';
import {
  changesContent,
  changesMembers,
  createsCluster,
  hasReplacedData,
  isEtcdLeftStopped,
  replacesData,
} from './resume.js';
import { listBegunSteps } from './start-again.js';
import { findUndo, nameKeptData, predictProgress } from './undo.js';

/** Lists this repair, unless it has left no trace, and the repairs that it had replaced. */
export function listEarlierRepairs({ journal, remaining }: Judgement): readonly EarlierRepair[] {
  const { remedy, directory, earlier = [] } = journal;
  const isReplaced = hasReplacedData(journal, remaining);
  const begun = isReplaced ? remedy.steps : listBegunSteps(journal).filter((step) => !replacesData(step));
  const hasEdits = begun.some(changesContent);
  if (!hasEdits && !begun.some(changesMembers)) {
    return earlier;
  }
  const progress = predictProgress({ ...journal, remedy: { ...remedy, steps: begun } });
  const kept = isReplaced ? `data in ${nameKeptData(journal)}` : `files in ${safeText(directory)}`;
  const own = {
    title: remedy.title,
    keeps: hasEdits ? `The earlier repair “${remedy.title}” keeps the old ${kept}` : undefined,
    undoCommands: (hasEdits && findUndo(journal, progress)?.commands) || [],
    removedMembers: remedy.removedMembers,
    afterwards: isReplaced ? (remedy.afterwards ?? []) : [],
  };
  return [own, ...earlier];
}

export function replaceJournal(fresh: Journal, judgement: Judgement): Journal {
  const { journal, remaining, kind } = judgement;
  // The other hosts must join only the cluster that the earlier repair has built.
  const keepsCluster = kind !== 'stale' && !fresh.remedy.steps.some(replacesData);
  const earlier = listEarlierRepairs(judgement).map((each) =>
    keepsCluster ? each : { ...each, afterwards: [] },
  );
  // If the new plan fails too, it starts again what both have stopped.
  const hasStopped = isEtcdLeftStopped(journal) || listStoppedUnits(listBegunSteps(journal)).length > 0;
  const isSameMember = fresh.remedy.member === journal.remedy.member;
  const isStillStopped = isSameMember && hasStopped && !hasReplacedData(journal, remaining);
  return {
    ...fresh,
    owner: journal.owner,
    earlier,
    ranBefore: isStillStopped ? journal.ranBefore : undefined,
  };
}

/** Returns the warnings that a plan needs because of the unfinished repair, which it continues or replaces. */
export function checkUnfinished(planned: Journal, judgement: Judgement): readonly PlanCheck[] {
  const { journal, remaining, losesLaterWrites } = judgement;
  const isRepeated =
    formatChoices(planned.choices).length > 0 && isSameChoice(planned.choices, journal.choices);
  const laterWrites =
    isRepeated && losesLaterWrites
      ? [
          cautionCheck(
            'etcd may have taken writes since the repair was interrupted, which the earlier plan did not know of',
          ),
        ]
      : [];
  if (planned === journal) {
    return laterWrites;
  }
  const command = onExamined('repair', ...formatArguments(journal.choices));
  const reason = judgement.kind === 'continues' ? '' : `: ${judgement.reason}`;
  const replaces = cautionCheck(
    message`this replaces the unfinished repair “${journal.remedy.title}” (${command})${reason}`,
  );
  const isReplaced =
    journal.earlierSteps === undefined
      ? hasReplacedData(journal, remaining)
      : planned.remedy.steps.some(createsCluster);
  if (isRepeated && hasChoice(planned.choices) && isReplaced) {
    const text =
      'the unfinished repair has already replaced the data of this host. This plan replaces it a second time, and gives up the writes since then';
    return [replaces, doubtCheck('data-replaced-twice', text)];
  }
  return [replaces, ...laterWrites];
}
