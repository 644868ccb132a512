/** Keeps new data out of the bare mount point of a container's volume. The paths are as this process sees them. */

import { resolve } from 'node:path';
import { safeText } from '../../base/text/safe-text.js';
import { findAbsentVolumes } from '../../host/absent-mounts.js';
import { locateOnDevice } from '../../host/containers/volume-device.js';
import { machineHostFiles } from '../../host/host-files.js';
import { resolveLinks } from '../../host/resolve-links.js';
import { message } from '../../messages/message.js';
import { RescueError } from './errors.js';
import { type DataDirectories, listDirectories } from './swap.js';

/** @throws RescueError if the container would not see what is written to the directories */
export async function requireMountedVolumes(directories: DataDirectories): Promise<void> {
  const host = machineHostFiles('/');
  for (const directory of listDirectories(directories)) {
    const path = await resolveLinks(host, resolve(directory));
    const [absent] = await findAbsentVolumes(host, [path]);
    if (absent === undefined) {
      continue;
    }
    const unseen = `the container would not see data in ${safeText(path)}`;
    const onDevice = locateOnDevice(absent, path);
    if (onDevice !== undefined) {
      throw new RescueError(
        safeText(`${unseen}, because ${absent.place} is a bind mount: use ${onDevice} instead`),
      );
    }
    const { explainAbsentMounts } = await import('../../triage/advise.js');
    throw new RescueError(
      absent.volume?.type === 'tmpfs'
        ? safeText(`${unseen}, because ${absent.place} is a tmpfs: give the container a volume on a disk`)
        : message`${unseen}: ${explainAbsentMounts([absent])}`,
    );
  }
}
