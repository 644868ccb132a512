import type { VolumeMount } from '../../../../host/launch.js';
import { isWithin, resolveLinks } from '../../../../host/resolve-links.js';
import type { Member } from '../member.js';

/** The innermost volume that holds a path of the container. */
export function findVolume({ launch }: Member, inside: string): VolumeMount | undefined {
  const holding = launch?.mounts?.filter((mount) => isWithin(inside, mount.inside));
  return holding?.toSorted((one, other) => other.inside.length - one.inside.length)[0];
}

/** True for a path that a pod with volumes does not get from any of them. */
export const lacksVolume = (member: Member, inside: string): boolean =>
  inside.startsWith('/') &&
  (member.launch?.mounts?.length ?? 0) > 0 &&
  findVolume(member, inside) === undefined;

/** Resolves the symbolic links in each path of the host that is known. */
export const resolvePaths = (
  { host }: Member,
  paths: readonly (string | undefined)[],
): Promise<readonly string[]> =>
  Promise.all(paths.flatMap((path) => (path === undefined ? [] : resolveLinks(host, path))));
