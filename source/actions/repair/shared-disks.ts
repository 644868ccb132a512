/** Each member keeps its old data next to its new data, so a plan that replaces the data of several members needs the sum. */

import { walSegmentBytes } from '../../../node-core/formats/wal/segment-size.js';
import { listGroups, sumOf } from '../../base/collections.js';
import { byteSize } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { findFailure, findValue } from '../../host/probe-result.js';
import type { ClusterEvidence, DiskEvidence } from '../../triage/evidence/cluster/evidence.js';
import { usableBytes } from '../../triage/evidence/disk/disk-space.js';
import { findLocal, findViewByKey } from '../../triage/evidence/host/own-member.js';
import { nameLocal, nameLocals } from '../../triage/evidence/host/shared-host.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../plans/plan-checks.js';
import type { Remedy } from './remedy.js';
import { replacesData } from './resume.js';

/**
 * Empty without a sequel that replaces data, because the plan of `rescue` or `rejoin` checks its own member.
 * @param databaseBytes the size of the database that each member gets
 */
export function checkSharedDisks(
  { member = '', steps, sequels = [] }: Pick<Remedy, 'member' | 'steps' | 'sequels'>,
  evidence: ClusterEvidence,
  databaseBytes = 0,
): readonly PlanCheck[] {
  if (!sequels.some((each) => each.steps.some(replacesData))) {
    return [];
  }
  const views = [{ member, steps }, ...sequels]
    .filter((each) => each.steps.some(replacesData))
    .flatMap((each) => findViewByKey(evidence, each.member) ?? []);
  const measureNeed = ({ holds }: DiskEvidence): number =>
    (holds === 'log' ? 0 : databaseBytes) + (holds === 'database' ? 0 : walSegmentBytes);
  const disks = views.flatMap((view) =>
    (findValue(findLocal(view)?.disks) ?? []).map((disk) => ({ view, disk })),
  );
  const unread = views.flatMap((view) => {
    const failure = findFailure(findLocal(view)?.disks);
    return failure === undefined
      ? []
      : cautionCheck(`the free space of ${nameLocal(view)} is not known: ${failure}`);
  });
  const measured = listGroups(disks, ({ disk }) => disk.device).map((group) => {
    const [{ disk }] = group;
    const subject = `the new data of ${nameLocals(group.map(({ view }) => view))}`;
    const neededBytes = sumOf(group, (each) => measureNeed(each.disk));
    return usableBytes(disk) >= neededBytes
      ? passCheck(`space for ${subject}`)
      : failCheck(
          `${subject} needs ${byteSize(neededBytes)}, and ${safeText(disk.directory)} has ${byteSize(usableBytes(disk))} free: free some space there`,
        );
  });
  return [...measured, ...unread];
}
