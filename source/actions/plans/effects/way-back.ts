/** Checks that the undo of a plan can still restore the keys. */

import { formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { withProbeKey } from '../../../etcd/client/probe-key.js';
import { isCompacted, isDenied, isRevisionGone } from '../../../etcd/client/read-failure.js';
import { message } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { PlanCheck, PlanMember } from '../plan.js';
import { failCheck } from '../plan-checks.js';
import type { PromisedSnapshot } from './effect.js';

interface Ports {
  readonly client: Pick<EtcdClient, 'kv'>;
  readonly signal?: AbortSignal | undefined;
}

/** @param probeKey a key that the user may read @throws EtcdError */
export async function checkHistory(
  { client, signal }: Ports,
  revision: number,
  probeKey?: Uint8Array,
): Promise<readonly PlanCheck[]> {
  const read = (key: Uint8Array) => client.kv.range({ key, revision, countOnly: true }, { signal });
  try {
    await (probeKey === undefined ? withProbeKey(read) : read(probeKey));
    return [];
  } catch (error) {
    if (!isRevisionGone(error)) {
      throw error;
    }
    const rev = `rev ${formatNumber(revision)}`;
    return [
      failCheck(
        isCompacted(error)
          ? `${rev} was compacted after the plan, so its undo no longer works: plan again`
          : message`the cluster went back before ${rev} after the plan: run ${onExamined('triage')}`,
      ),
    ];
  }
}

/** A member has applied every acknowledged write once it has served a linearizable read. Its status does not show that. */
export async function checkUpToDate(
  { client, signal }: Ports,
  { name, endpoint }: PlanMember,
): Promise<readonly PlanCheck[]> {
  try {
    await client.kv.range({ key: Buffer.from('health'), countOnly: true }, { signal, endpoint });
    return [];
  } catch (error) {
    if (!(error instanceof EtcdError) || isDenied(error)) {
      throw error;
    }
    return [
      failCheck(`${name} serves no linearizable read, so its snapshot may lack the newest keys: plan again`),
    ];
  }
}

export async function checkSnapshotFile({ path, revision }: PromisedSnapshot): Promise<readonly PlanCheck[]> {
  const { readSavedRevision } = await import('../find-snapshot.js');
  const saved = await readSavedRevision(path);
  if (saved !== undefined && saved >= revision) {
    return [];
  }
  const fault =
    saved === undefined
      ? 'can no longer be read'
      : `ends at rev ${formatNumber(saved)}, and lacks writes up to rev ${formatNumber(revision)}`;
  return [failCheck(`the snapshot ${safeText(path)} ${fault}: name a new file`)];
}
