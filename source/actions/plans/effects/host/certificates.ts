import { formatList } from '../../../../base/text/format-list.js';
import { calendarDay } from '../../../../base/text/quantities.js';
import type { IssuedCertificate } from '../../../../etcd/distributions/steps/host-effect.js';
import { describeClock } from '../../../../host/clock/judge-clock.js';
import { findValue } from '../../../../host/probe-result.js';
import { findClockProblem } from '../../../../triage/evidence/host/clock.js';
import type { PlanCheck } from '../../plan.js';
import { cautionCheck, doubtCheck, failCheck, passCheck, unreadCheck } from '../../plan-checks.js';
import type { HostContext } from './context.js';

/** The owner of certificates that lasted this many times as long plans no renewal in time. */
const clearlyLonger = 1.5;

/** Judges the certificates of all steps together, so that files with the same result share a line. */
export function checkCertificates(context: HostContext): readonly PlanCheck[] {
  const { effects, nowMs } = context;
  const issued = effects.flatMap((effect) => (effect.kind === 'writes-certificates' ? effect.files : []));
  const groups = Map.groupBy(issued, ({ before, after }) => JSON.stringify([before, after]));
  const checks = [...groups.values()].flatMap((group) => {
    const files = groups.size === 1 ? 'the new certificates' : formatList(group.map(({ path }) => path));
    return group.slice(0, 1).map((first) => checkProfile(files, first, nowMs));
  });
  return [checkClock(context), ...checks];
}

function checkClock({ cluster, kubernetes, nowMs }: HostContext): PlanCheck {
  const problem = findClockProblem(cluster, kubernetes);
  if (problem === undefined) {
    const date = `this host's clock says ${calendarDay(nowMs)}`;
    return findValue(cluster?.host?.clock) === undefined
      ? unreadCheck('clock', `${date}, and the files that could confirm it were not read in time`)
      : passCheck(`${date}, and nothing on the host contradicts it`);
  }
  const text = `${describeClock(problem, nowMs)}. If the date is wrong, correct it first: the new certificates would be invalid`;
  return problem.state === 'doubtful' ? doubtCheck('clock', text) : failCheck(text);
}

function checkProfile(files: string, { before, after }: IssuedCertificate, nowMs: number): PlanCheck {
  const result = `${files} will have ${after.keyType} keys, and expire on ${calendarDay(nowMs + after.lifetimeMs)}`;
  const losses = [
    ...(before.keyType === after.keyType ? [] : [`the key type ${before.keyType}`]),
    ...(before.lifetimeMs === after.lifetimeMs
      ? []
      : [`the lifetime, which would end on ${calendarDay(nowMs + before.lifetimeMs)}`]),
  ];
  if (losses.length === 0) {
    return passCheck(result);
  }
  const text = `${result}: the installed kubeadm cannot keep ${losses.join(' and ')}`;
  return before.lifetimeMs > clearlyLonger * after.lifetimeMs
    ? doubtCheck('shorter-lifetime', text)
    : cautionCheck(text);
}
