/** A supervisor restarts a failing member between any two commands of the operator, however short their pause is. */

import type { Referee } from '../checks/referee.js';
import type { Machine } from '../cluster.js';
import { waitUntil } from '../limits.js';
import type { Transcript } from '../transcript.js';

/** A start that fails does so within this time. A member without a quorum never gets ready. */
const startMs = 2_000;

/** If the member then serves, its data is checked before the next command. */
export async function restartFailing(
  { referee, transcript }: { readonly referee: Referee; readonly transcript: Transcript },
  machine: Machine,
): Promise<void> {
  const { host, supervisor } = machine;
  const failed = supervisor.process;
  if (failed === undefined || !failed.hasExited || failed.isReady || !supervisor.endBackOff()) {
    return;
  }
  transcript.note(`the supervisor on ${host.name} restarts its failing member`);
  transcript.count('a restart between two commands', supervisor.retriesForever ? 'kubelet' : 'systemd');
  await waitUntil(startMs, () => {
    const { process } = supervisor;
    return process !== failed && (process?.hasExited === true || process?.isReady === true);
  });
  if (supervisor.process?.isReady === true) {
    await referee.findWorking();
  }
}
