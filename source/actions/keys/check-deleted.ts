import type { ByteString } from '../../base/bytes/byte-string.js';
import { replayKeys } from '../../keyspace/history/replay-keys.js';
import { message } from '../../messages/message.js';
import { createKeysCommand } from '../../messages/typed-command.js';
import { selectKey } from '../edit/selection.js';
import { refuseWrite, type WritePlanResult } from '../edit/write-plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { listLoggedRuns } from './earlier-runs.js';
import { EndedLeases } from './former-leases.js';
import { describeContentCheck } from './later-changes.js';
import { findLastChange } from './own-undos.js';
import { countSelected, type KeysPorts } from './read-keys.js';

/**
 * Keeps a plan from restoring an absent key that was created and deleted again, up to the moment of its write.
 * @param deletedAt the deletion that the plan takes back. Without it, only changes after the plan count
 */
export async function checkStillDeleted(
  ports: Pick<KeysPorts, 'client' | 'signal' | 'readAuditLog'>,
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
    return { start: { revision: after, state: undefined }, events: events?.get(key) ?? [], lack };
  };
  const trail = await replay(deletedAt ?? revision, revision);
  const ended = await new EndedLeases(ports).select(trail.events.map(({ state }) => state?.lease ?? 0n));
  if (findLastChange(trail, listLoggedRuns(await ports.readAuditLog(), plan.clusterId), ended) >= 0) {
    return refuseWrite(
      message`the key was created and deleted again since that deletion, so it is left as it is; see ${createKeysCommand('history', [key])}`,
    );
  }
  const findDeletion = async () => {
    const newest = (await countSelected(ports.client, selectKey(key), ports.signal)).revision;
    const last = (await replay(revision, newest)).events.at(-1);
    return last?.state === undefined ? last?.revision : undefined;
  };
  const warnings = trail.lack === undefined ? [] : [cautionCheck(describeContentCheck(trail.lack))];
  return {
    ...planned,
    plan: { ...plan, checks: [...plan.checks, ...warnings], steps: [{ ...step, findDeletion }] },
  };
}
