import { safeText } from '../../../base/text/safe-text.js';
import { findCgroupUnit } from '../../../host/cgroups.js';
import type { HostFiles } from '../../../host/host-files.js';
import type { LimitSource } from '../../../host/load/cgroup-limits.js';
import { findUnitSetting } from '../../../host/systemd/find-setting.js';
import type { LimitOrigin } from '../../evidence/load/evidence.js';

/** Finds the file of a unit that sets a limit. Other limits, such as a pod's, are known by the file of their cgroup. */
export async function findLimitOrigin(
  host: HostFiles,
  { directory, file, setting }: LimitSource,
): Promise<LimitOrigin> {
  const unit = findCgroupUnit(directory);
  const assignment = unit && (await findUnitSetting(host, unit, [setting]));
  return assignment
    ? { text: safeText(`the limit is ${assignment}`), property: { unit, name: setting } }
    : { text: safeText(`the limit is in ${directory}/${file}`) };
}
