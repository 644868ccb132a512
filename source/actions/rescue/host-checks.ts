/** The checks of this host that a rescue and a rejoin share. */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { walSegmentBytes } from '../../../node-core/formats/wal/segment-size.js';
import { readFreeSpace } from '../../base/files/free-space.js';
import { byteSize } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { checkFileWrite } from '../../etcd/files/write-guard.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../plans/plan-checks.js';
import { isStartedByKubelet } from '../recovery/steps.js';
import type { LocalMember } from './local-member.js';
import { canGiveOwnership } from './ownership.js';
import { isRunning } from './probe-members.js';
import type { Situation } from './situation.js';
import { listVolumeCautions } from './volume-cautions.js';

/** @param isDryRun a dry run only warns, so that it can decide whether etcd is stopped at all */
export function checkStopped({ own, isInUse, member }: Situation, isDryRun: boolean): PlanCheck {
  if (isInUse) {
    const how = isRunning(own) ? '' : ', or is started again and again';
    return {
      ...(isDryRun ? cautionCheck : failCheck)(`${own.label} runs on this host${how}: stop it first`),
      asksForStop: true,
    };
  }
  return isStartedByKubelet(member.etcd)
    ? {
        ...cautionCheck(
          `${own.label} is stopped, but its manifest is in place: if the kubelet starts it meanwhile, nothing is swapped`,
        ),
        asksForStop: true,
      }
    : passCheck(`${own.label} is stopped`);
}

/** @param dataBytes the space that the new data needs while it is built, without its WAL */
export async function checkDisk(
  { directories: { data, wal }, ownership }: LocalMember,
  dataBytes: number,
): Promise<readonly PlanCheck[]> {
  const needs =
    wal === undefined
      ? [[data, dataBytes + walSegmentBytes] as const]
      : ([
          [data, dataBytes],
          [wal, walSegmentBytes],
        ] as const);
  const room = await Promise.all(needs.map(([directory, bytes]) => checkRoom(directory, bytes)));
  const checks = [...room, ...(await listVolumeCautions({ data, wal }))];
  return canGiveOwnership(ownership)
    ? checks
    : [...checks, failCheck(`the data belongs to ${ownership.user}: run etcdscope as root, or as that user`)];
}

async function checkRoom(directory: string, bytes: number): Promise<PlanCheck> {
  let existing = directory;
  while (!existsSync(existing)) {
    existing = dirname(existing);
  }
  const { freeBytes } = await readFreeSpace(existing);
  const text = `${safeText(directory)} has ${byteSize(freeBytes)} free`;
  // Another member may run on the same disk.
  const refusal = await checkFileWrite(directory, bytes, {
    memberData: 'in-place',
    advice: 'enlarge the disk',
  });
  if (refusal !== undefined && freeBytes >= bytes) {
    return failCheck(refusal);
  }
  return freeBytes >= bytes
    ? passCheck(text)
    : failCheck(`${text}, and ${byteSize(bytes)} are needed: free some space there`);
}

/** True when each start of this member removes all others from its cluster. */
export const forcesNewCluster = ({ etcd }: LocalMember): boolean => etcd?.forceNewClusterIn !== undefined;
