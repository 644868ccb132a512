import { formatAge, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import { addDropIn } from '../../../etcd/distributions/supervisors/unit.js';
import type { UnitLimit } from '../../../host/logs/run-end.js';
import { findValue } from '../../../host/probe-result.js';
import { markRestart, message } from '../../../messages/message.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findRestartCost } from '../../evidence/cluster/restart-cost.js';
import { findLocal, findServingOnHost } from '../../evidence/host/own-member.js';
import type { RecordedUnit } from '../../evidence/logs/runs.js';
import { findEndedRun, findEndingLimit } from '../../evidence/logs/unit-limit.js';
import { buildTitle } from '../../evidence/title.js';
import { buildStep, joinAdvice } from '../advice.js';
import { defineRule, type Verdict } from '../rule.js';

export const unitLimitRule = defineRule({
  id: 'unit-limit',
  link: 'host',
  scope: 'local-member',
  subject: 'processes',
  section: 'host',
  traits: ['about-unit-limit', 'blames-no-file'],
  codes: {
    'unit-ends-member': {
      severities: ['warning'],
      when: 'etcd serves requests now, but systemd will end it at a limit of its unit.',
      threshold:
        '`TimeoutStartSec`: the unit is still starting, although etcd has served for 5 seconds, or served before the last timeout. `WatchdogSec` and `RuntimeMaxSec`: the limit is below an hour and has ended the last run, the present run has not outlasted it, and systemd counts 2 restarts.',
    },
  },
  judge: judgeUnitLimit,
});

const settings = {
  'start-timeout': 'TimeoutStartSec',
  watchdog: 'WatchdogSec',
  'time-limit': 'RuntimeMaxSec',
};

function judgeUnitLimit(evidence: ClusterEvidence): readonly Verdict<'unit-ends-member'>[] {
  const [limit, member] = [findEndingLimit(evidence), findServingOnHost(evidence)];
  const record = findValue(findLocal(evidence)?.runs);
  if (limit === undefined || member === undefined || record?.unit === undefined) {
    return [];
  }
  const { unit, restarts } = record;
  const { cause, facts = [], lines } = explainLimit(limit, unit);
  const [last, cost] = [findEndedRun(record), findRestartCost(evidence)];
  const lastEnd =
    last?.end?.reason === limit
      ? `, and ended the last run ${formatAge(Math.max(0, evidence.probedAtMs - last.toMs))} ago`
      : '';
  return [
    {
      severity: 'warning',
      code: 'unit-ends-member',
      subject: memberLabel(member),
      ...buildTitle(
        `${memberLabel(member)} serves, but systemd will end it`,
        `${safeText(unit.name)}.service ${cause}`,
      ),
      why: 'each end breaks the connections of its clients, and may cause an election',
      evidence: [
        ...facts,
        `${settings[limit]} is ${unit.limits[limit]}${lastEnd}`,
        ...(restarts ? [`systemd counts ${formatCount(restarts, 'restart')}`] : []),
      ],
      ...joinAdvice(
        buildStep(`set ${lines.join(' and ')} in the unit`, ...addDropIn(unit.name, `no-${limit}`, lines)),
        cost.kind === 'outage'
          ? `restart the unit later. For now, ${cost.reason}`
          : buildStep(
              message`restart the unit, on one host at a time${markRestart()}`,
              controlUnits('restart', [unit.name]),
            ),
      ),
    },
  ];
}

/** `TimeoutStartSec=0` also applies to the start that is under way, so the restart can wait. */
function explainLimit(limit: UnitLimit, { type, hasIgnoredNotification }: RecordedUnit) {
  if (limit === 'watchdog') {
    return {
      cause: 'has a watchdog',
      facts: ['etcd sends no watchdog notifications'],
      lines: ['WatchdogSec=0'],
    };
  }
  if (limit === 'time-limit') {
    return { cause: 'has a time limit', lines: ['RuntimeMaxSec=infinity'] };
  }
  const [fact, line] = hasIgnoredNotification
    ? [
        'systemd ignores the “ready” notification, because it does not come from the unit’s main process',
        'NotifyAccess=all',
      ]
    : [`with Type=${type}, systemd has not noticed that etcd is ready`, 'Type=simple'];
  return { cause: 'is still starting', facts: [fact], lines: [line, 'TimeoutStartSec=0'] };
}
