import { safeText } from '../../base/text/safe-text.js';
import { findVolumeDevice } from '../../host/containers/volume-device.js';
import { machineHostFiles } from '../../host/host-files.js';
import { message } from '../../messages/message.js';
import { adviseUnmount } from '../../triage/advise.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { type DataDirectories, listDirectories } from './swap.js';

export async function listVolumeCautions(directories: DataDirectories): Promise<readonly PlanCheck[]> {
  const host = machineHostFiles('/');
  const volumes = await Promise.all(listDirectories(directories).map((path) => findVolumeDevice(host, path)));
  return [...new Set(volumes)].flatMap((volume) =>
    volume === undefined
      ? []
      : cautionCheck(
          message`if you have mounted ${safeText(volume.place)} by hand, ${adviseUnmount([volume])}`,
        ),
  );
}
