/** Reads which of the programs that a repair stops are running on this host. */

import type { Journal, Programs } from '../../../actions/repair/journal.js';
import { isEtcdLeftStopped } from '../../../actions/repair/resume.js';
import { listBegunSteps } from '../../../actions/repair/start-again.js';
import { filterAsync } from '../../../base/collections.js';
import { findMember } from '../../../etcd/connect/discovery/discover.js';
import { formatUnits, listStoppedUnits } from '../../../etcd/distributions/steps/units.js';
import { openHost } from '../../../host/host-files.js';
import { readUnitActivity } from '../../../host/units.js';
import type { RepairSession } from './session.js';

async function isInactive({ invocation }: RepairSession, unit: string): Promise<boolean> {
  return (await readUnitActivity(openHost(invocation.io.env), unit))?.isActive === false;
}

/** A unit whose state is unknown counts as running. */
export async function readRunningPrograms(session: RepairSession, { remedy }: Journal): Promise<Programs> {
  return {
    hasEtcd: await session.holds({ kind: 'etcd-runs' }),
    units: await filterAsync(
      listStoppedUnits(remedy.steps),
      async (unit) => !(await isInactive(session, unit)),
    ),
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
  const units = await filterAsync(listStoppedUnits(listBegunSteps(journal)), (unit) =>
    isInactive(session, unit),
  );
  const etcd = await describeEtcd(session, !isStartedAgain && isEtcdLeftStopped(journal));
  const clauses = [
    ...(etcd === undefined ? [] : [etcd]),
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
  if (await session.holds({ kind: 'etcd-stopped' })) {
    return 'etcd is stopped on this host';
  }
  if (!(await session.holds({ kind: 'etcd-runs' }))) {
    return 'it is unknown whether etcd runs on this host';
  }
  if (mayBeStopping) {
    return 'etcd still runs on this host, but may be stopping';
  }
  // After Ctrl-C, no request is sent any more.
  if (signal.aborted) {
    return 'etcd runs on this host';
  }
  return (await session.holds({ kind: 'member-serves' }))
    ? 'etcd runs on this host, and serves reads'
    : 'etcd runs on this host, but has not served a read';
}
