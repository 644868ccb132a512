/** Reads which of the programs that a repair stops are running on this host. */

import type { Journal, RunningPrograms } from '../../../actions/repair/journal.js';
import { isEtcdLeftStopped } from '../../../actions/repair/resume.js';
import { listBegunSteps } from '../../../actions/repair/start-again.js';
import { filterAsync } from '../../../base/collections.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findChosenKey } from '../../../etcd/connect/discovery/chosen-member.js';
import { findMember } from '../../../etcd/connect/discovery/discover.js';
import { formatUnits, listStoppedUnits } from '../../../etcd/distributions/steps/units.js';
import { openHost } from '../../../host/host-files.js';
import { readUnitActivity } from '../../../host/units.js';
import type { RepairSession } from './session.js';

/** Groups the units by whether they are active. The key is undefined if that is unknown. */
async function readUnitStates(
  { invocation }: RepairSession,
  units: readonly string[],
): Promise<ReadonlyMap<boolean | undefined, readonly string[]>> {
  const host = openHost(invocation.io.env);
  const activities = await Promise.all(units.map((unit) => readUnitActivity(host, unit)));
  return Map.groupBy(units, (_, index) => activities[index]?.isActive);
}

export async function readRunningPrograms(
  session: RepairSession,
  { remedy }: Journal,
): Promise<RunningPrograms> {
  const hasEtcd = await session.check({ kind: 'etcd-runs' });
  const states = await readUnitStates(session, listStoppedUnits(remedy.steps));
  return {
    hasEtcd: hasEtcd === true,
    units: states.get(true) ?? [],
    unknown: { hasEtcd: hasEtcd === undefined, units: states.get(undefined) ?? [] },
  };
}

/**
 * Returns clauses that each begin with "; ", for the message of a repair that has ended early.
 * @param isStartedAgain true if the repair has started the programs again that it had stopped
 */
export async function describeRunningPrograms(
  session: RepairSession,
  journal: Journal,
  isStartedAgain = false,
): Promise<string> {
  const units = (await readUnitStates(session, listStoppedUnits(listBegunSteps(journal)))).get(false) ?? [];
  const etcd = await describeEtcd(session, !isStartedAgain && isEtcdLeftStopped(journal));
  const others = await filterAsync(journal.remedy.sequels ?? [], ({ member }) =>
    session.holds({ kind: 'etcd-stopped', member }),
  );
  const clauses = [
    ...(etcd === undefined ? [] : [etcd]),
    ...others.map(({ member }) => `${safeText(member)} is stopped`),
    ...(units.length === 0 ? [] : [`${formatUnits(units)} ${units.length === 1 ? 'is' : 'are'} stopped`]),
  ];
  return clauses.map((clause) => `; ${clause}`).join('');
}

/** Undefined on a master whose etcd is external. */
async function describeEtcd(session: RepairSession, mayBeStopping: boolean): Promise<string | undefined> {
  const { env, signal } = session.invocation.io;
  if ((await findMember(openHost(env)).catch(() => null)) === undefined) {
    return undefined;
  }
  const key = findChosenKey();
  const describe = (state: string) =>
    key === undefined ? `etcd ${state} on this host` : `${safeText(key)} ${state}`;
  if (await session.holds({ kind: 'etcd-stopped' })) {
    return describe('is stopped');
  }
  if (!(await session.holds({ kind: 'etcd-runs' }))) {
    return `it is unknown whether ${describe('runs')}`;
  }
  if (mayBeStopping) {
    return `${describe('still runs')}, but may be stopping`;
  }
  // After Ctrl-C, no request is sent any more.
  if (signal.aborted) {
    return describe('runs');
  }
  return (await session.holds({ kind: 'member-serves' }))
    ? `${describe('runs')}, and serves reads`
    : `${describe('runs')}, but has not served a read`;
}
