import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { replayKeys } from '../../keyspace/history/replay-keys.js';
import { message } from '../../messages/message.js';
import { createKeysCommand } from '../../messages/typed-command.js';
import { selectKey } from '../edit/selection.js';
import { refuseWrite, type WritePlanResult } from '../edit/write-plan.js';
import { listLoggedRuns } from './earlier-runs.js';
import { EndedLeases } from './ended-leases.js';
import { listStandingEvents } from './own-undos.js';
import { countSelected, type KeysPorts } from './read-keys.js';

/**
 * Keeps a plan from restoring an absent key that was created and deleted again, up to the moment of its write.
 * @param deletedAt the deletion that the plan takes back. Without it, only changes after the plan count
 */
export async function checkStillDeleted(
  ports: Parameters<typeof replayKeys>[0] & Pick<KeysPorts, 'readAuditLog'>,
  planned: WritePlanResult,
  key: ByteString,
  deletedAt: number | undefined,
): Promise<WritePlanResult> {
  if (planned.kind !== 'plan') {
    return planned;
  }
  const { plan } = planned;
  const [step] = plan.steps;
  if (step?.kind !== 'write' || step.before !== undefined || plan.undoable === undefined) {
    return planned;
  }
  const { revision } = plan.undoable;
  const replay = async (after: number, newest: number) => {
    const { events, lack } = await replayKeys(ports, { prefixes: [], keys: [key] }, { after, newest });
    return { start: { revision: after, state: undefined }, events: events.get(key) ?? [], lack };
  };
  const trail = await replay(deletedAt ?? revision, revision);
  const ended = await new EndedLeases(ports).select(trail.events.map(({ state }) => state?.lease ?? 0n));
  const runs = listLoggedRuns(await ports.readAuditLog(), plan.clusterId);
  if (listStandingEvents(trail, runs, ended).length > 0) {
    return refuseWrite(
      message`the key was created and deleted again since that deletion, so it is left as it is; see ${createKeysCommand('history', [key])}`,
    );
  }
  const explainDoubt = (lack: string) =>
    `another client may have created and deleted the key again, because ${lack}`;
  if (trail.lack !== undefined) {
    return refuseWrite(
      message`${explainDoubt(trail.lack)}; ${createKeysCommand('undelete', [key])} restores it regardless`,
    );
  }
  const findDeletion = async () => {
    const newest = (await countSelected(ports.client, selectKey(key), ports.signal)).revision;
    const { events, lack } = await replay(revision, newest);
    if (lack !== undefined) {
      throw new ExpectedError(`${explainDoubt(lack)}; nothing was written, so plan again`);
    }
    const last = events.at(-1);
    return last?.state === undefined ? last?.revision : undefined;
  };
  return { ...planned, plan: { ...plan, steps: [{ ...step, findDeletion }] } };
}
