/** The work between the confirmation of a repair and its first step. */

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { takeClusterLock } from '../../../actions/repair/cluster-lock.js';
import type { Choices } from '../../../actions/repair/remedy.js';
import { createClaim, isClusterVisible } from '../../../actions/rescue/cluster-claim.js';
import { listHostMembers, locateMember } from '../../../actions/rescue/situation.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { duration, minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { openHost } from '../../../host/host-files.js';
import { renderForCaller } from '../../../messages/caller.js';
import { onThisHost } from '../../../messages/typed-command.js';
import { hasRivalQuorum } from '../../../triage/evidence/split-brain/rival-quorum.js';
import type { Invocation } from '../../shared/command.js';
import { ProgressLine } from '../../shared/progress.js';
import type { RepairSession } from './session.js';

/** Long enough for the repairs of four other masters. */
const lockWaitMaxMs = 15 * minuteMs;

/** @returns the function that ends the turn @throws ExpectedError */
export async function waitForClusterLock(
  client: EtcdClient,
  { io, flags }: Invocation,
): Promise<(() => Promise<void>) | undefined> {
  const line = new ProgressLine(io);
  const limit = AbortSignal.timeout(lockWaitMaxMs);
  try {
    return await takeClusterLock(client, AbortSignal.any([io.signal, limit]), () =>
      line.announce('waiting until the repair of another master has ended …'),
    );
  } catch (error) {
    io.signal.throwIfAborted();
    if (limit.aborted) {
      throw new ExpectedError(
        `nothing was done: the repair of another master has not ended within ${duration(lockWaitMaxMs)}; look at that master first`,
      );
    }
    const problem = `the lock for repairs cannot be taken: ${dropPeriod(safeText(explainError(error)))}`;
    if (flags.has('yes') && !flags.has('confirm')) {
      throw new ExpectedError(
        `nothing was done: ${problem}; make sure that no other master is being repaired, and run the command without --yes`,
      );
    }
    line.announce(problem);
    return undefined;
  }
}

/** The claim of the new cluster has ended with the interrupted run. @throws ExpectedError if there is another cluster */
export async function claimAgain(session: RepairSession, choices: Choices): Promise<void> {
  const { env: environment, signal } = session.invocation.io;
  const member = await locateMember({ environment }, {});
  const claim = createClaim(member, await listHostMembers(member, { environment }));
  try {
    await claim.hold();
    await claim.listen(signal);
    void claim.send(() => isClusterVisible(member, openHost(environment)), session.end.signal);
  } finally {
    claim.release();
  }
  const { etcd } = await session.diagnose();
  if (hasRivalQuorum(etcd) || (etcd.split?.backupOrigin !== undefined && !choices.allowsOtherCluster)) {
    throw new ExpectedError(
      `nothing was done, because former members run another cluster, and there must never be two; join that cluster with ${renderForCaller(onThisHost('rejoin'))}, or stop it and run the command again`,
    );
  }
}
