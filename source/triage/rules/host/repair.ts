import { safeText } from '../../../base/text/safe-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { isHostOfCluster } from '../../evidence/host/own-member.js';
import { buildTitle } from '../../evidence/title.js';
import { defineRule, reportUnknown, type Verdict } from '../rule.js';

export const repairRule = defineRule({
  id: 'repair',
  link: 'host',
  subject: 'processes',
  section: 'host',
  traits: ['blames-no-file'],
  codes: {
    'repair-unfinished': {
      severities: ['warning', 'critical'],
      when: "A `repair` that you ran on this host was interrupted, has failed, or still runs. It is critical if this host's member is down, or if a linearizable read fails.",
    },
  },
  judge: judgeRepair,
});

function judgeRepair(evidence: ClusterEvidence): readonly Verdict<'repair-unfinished'>[] {
  const journal = evidence.host?.repair;
  if (journal === undefined || !isHostOfCluster(evidence)) {
    return [];
  }
  if (!journal.known) {
    return [reportUnknown('whether a repair is unfinished', safeText(journal.why.message))];
  }
  const repair = journal.value;
  if (repair === undefined) {
    return [];
  }
  if ('unreadableJournal' in repair) {
    return [
      reportUnknown(
        'whether a repair is unfinished',
        `${safeText(repair.unreadableJournal)} is damaged, of a later version, or writable by another user`,
        'look up the last repair in the audit log. Then remove the file; a new repair starts from the present state',
      ),
    ];
  }
  const { title, doneSteps, steps, nextStep, processId } = repair;
  const isDown = findDownMember(evidence) !== undefined || !evidence.quorumRead.known;
  return [
    {
      code: 'repair-unfinished',
      severity: isDown ? 'critical' : 'warning',
      subject: 'this host',
      ...buildTitle(`a repair ${processId === undefined ? 'is unfinished' : 'is running'}`, title),
      why: 'other findings may only show the state between two of its steps',
      evidence: [`steps done: ${doneSteps} of ${steps}`, `next: ${nextStep ?? 'the check of the result'}`],
      ...(processId === undefined
        ? {
            // Only `repair` can judge its journal. Without flags, it loses no write in any state.
            next: 'see whether it can continue. This command asks before it runs a step',
            commands: [onExamined('repair')],
          }
        : { next: `wait until process ${processId} has exited` }),
    },
  ];
}
