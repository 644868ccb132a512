import { locateWal } from '../../node-core/shared/wal-location.js';
import { filterAsync } from '../base/collections.js';
import { findVolumeDevice } from './containers/volume-device.js';
import type { HostFiles } from './host-files.js';
import { readHostView } from './host-view.js';
import { listMounts, listPlannedMounts, type PlannedMount } from './mount-tables.js';
import { isWithin, resolveLinks } from './resolve-links.js';

export interface MemberDirectories {
  readonly dataDirectory?: string | undefined;
  readonly walDirectory?: string | undefined;
}

/** Finds the volumes that are planned for a member's database or WAL, and that are not mounted. The outermost comes first. */
export async function findAbsentMounts(
  host: HostFiles,
  member: MemberDirectories,
): Promise<readonly PlannedMount[]> {
  const paths = [member.dataDirectory ?? [], member.walDirectory ?? []].flat();
  return [...(await findAbsentDisks(host, member)), ...(await findAbsentVolumes(host, paths))];
}

/** Finds the mounts that a container runtime plans for the paths, and has not made. */
export async function findAbsentVolumes(
  host: HostFiles,
  paths: readonly string[],
): Promise<readonly PlannedMount[]> {
  const planned = await Promise.all(paths.map((path) => findVolumeDevice(host, path)));
  return filterAsync(
    [...new Set(planned)].filter((each) => each !== undefined),
    async (volume) => {
      const point = await resolveLinks(host, volume.point);
      return !(await listMounts(await readHostView(host, point))).some((mount) => mount.point === point);
    },
  );
}

/** Reads the plans of fstab and the mount units. Empty if this process sees only some files of the host. */
async function findAbsentDisks(
  host: HostFiles,
  { dataDirectory, walDirectory }: MemberDirectories,
): Promise<readonly PlannedMount[]> {
  const planned = await listPlannedMounts(host);
  if (dataDirectory === undefined || planned.length === 0) {
    return [];
  }
  const view = await readHostView(host, dataDirectory);
  if (!view.hasAllFiles) {
    return [];
  }
  const resolve = (path: string) => resolveLinks(host, path).catch(() => path);
  const points = await Promise.all(planned.map(({ point }) => resolve(point)));
  const mounts = await listMounts(view);
  const absent = new Map<string, PlannedMount>();
  const paths = new Set([`${dataDirectory}/member/snap`, locateWal(dataDirectory, walDirectory)]);
  for (const path of paths) {
    paths.add(await resolve(path));
    for (const [index, each] of planned.entries()) {
      const point = points[index] ?? each.point;
      if (isWithin(path, point) && !mounts.some((mount) => mount.point === point)) {
        absent.set(point, each);
      }
      // The source of a bind mount may be on another volume.
      if (isWithin(path, point) && each.device.startsWith('/') && !each.device.startsWith('/dev/')) {
        paths.add(each.device);
      }
    }
  }
  // A source is mounted before its bind mount.
  const rank = ({ device }: PlannedMount): number =>
    Number([...absent.keys()].some((point) => isWithin(device, point)));
  return [...absent.values()].toSorted(
    (one, other) => rank(one) - rank(other) || one.point.length - other.point.length,
  );
}
